package io.lockstep.system.server.overload;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Derives requests from {@code base-requests.txt}, and sends them to full nodes. No node may end or
 * report a bug, and no request may hold a shared thread for long. The two parts run at the same
 * time, because each sends one request after the other.
 *
 * <p>Three properties select a part of the test, each with a regular expression:
 *
 * <ul>
 *   <li>{@code largest.part}: {@code extremes} for {@link ExtremeRequests}, {@code pairs} for
 *       {@link RequestPairs}
 *   <li>{@code largest.keys}: the {@link KeyShape}s of the pairs, in lower case
 *   <li>{@code largest.only}: lines of {@code base-requests.txt}
 * </ul>
 */
@Isolated("it fills both processors and measures CPU time")
class LargestRequestsIT {
  @Test
  void noRequestStopsOrStallsANode(@TempDir Path directory) throws Exception {
    List<BaseRequest> bases =
        BaseRequest.all().stream()
            .filter(base -> isSelected("only", base.operation() + " " + base))
            .toList();
    List<KeyShape> shapes =
        Stream.of(KeyShape.values()).filter(shape -> isSelected("keys", shape.text())).toList();
    assertFalse(bases.isEmpty(), "largest.only selects no line");
    try (CheckedCluster extremes = new CheckedCluster(directory.resolve("extremes"));
        CheckedCluster pairs = new CheckedCluster(directory.resolve("pairs"));
        ExecutorService threads = Executors.newCachedThreadPool()) {
      extremes.local.startAll();
      FullState state = new FullState(extremes.founder);
      pairs.copyDataOf(extremes);
      List<Callable<Void>> parts = new ArrayList<>();
      if (isSelected("part", "extremes")) {
        parts.add(() -> {
          new ExtremeRequests(extremes, state).sendAll(bases);
          return null;
        });
      }
      if (isSelected("part", "pairs")) {
        parts.add(() -> {
          new RequestPairs(pairs, state).sendAll(bases, shapes);
          return null;
        });
      }
      assertFalse(parts.isEmpty(), "largest.part selects no part");
      assertAll(threads.invokeAll(parts).stream().map(part -> part::get));
    }
  }

  @Test
  void noRequestOfZooKeepersProtocolStallsANode(@TempDir Path directory) throws Exception {
    try (CheckedCluster cluster = new CheckedCluster(directory)) {
      cluster.founder.withZooKeeper().environment("LOCKSTEP_HEAP", "1g");
      cluster.local.startAll();
      new LargestTreeRequests(cluster).sendAll();
    }
  }

  @Test
  void noRouteForALargeTreeStallsANode(@TempDir Path directory) throws Exception {
    try (CheckedCluster cluster = new CheckedCluster(directory)) {
      cluster.founder.withZooKeeper().environment("LOCKSTEP_HEAP", "1g");
      cluster.local.startAll();
      new LargestTreeRoutes(cluster).sendAll();
    }
  }

  @Test
  void noNodeOfTheHighestLimitStallsANode(@TempDir Path directory) throws Exception {
    try (CheckedCluster cluster = new CheckedCluster(directory)) {
      cluster
          .founder
          .withZooKeeper()
          .argument("--zookeeper-request-max", "16MB")
          .environment("LOCKSTEP_HEAP", "1g");
      cluster.local.startAll();
      new LargestTreeRoutes(cluster).sendNodeOf(16 << 20);
    }
  }

  @Test
  void stalledClientsOfZooKeepersProtocolDoNotFillTheHeap(@TempDir Path directory)
      throws Exception {
    try (CheckedCluster cluster = new CheckedCluster(directory)) {
      cluster
          .founder
          .withZooKeeper()
          .environment("LOCKSTEP_HEAP", StalledTreeClients.HEAP_MIB + "m");
      cluster.local.startAll();
      new StalledTreeClients(cluster).sendAll();
    }
  }

  private static boolean isSelected(String property, String text) {
    return Pattern.compile(System.getProperty("largest." + property, "")).matcher(text).find();
  }
}
