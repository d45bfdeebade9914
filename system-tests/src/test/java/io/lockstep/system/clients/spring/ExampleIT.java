package io.lockstep.system.clients.spring;

import static io.lockstep.system.clients.spring.Nodes.until;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.conformance.Cluster;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the application in {@code examples/spring-boot}. */
@ExtendWith(LockstepExtension.class)
@Timeout(600)
class ExampleIT {
  @TempDir Path folder;

  @Test
  void oneInstanceStoresAReportAndAPlan(LockstepNode node, Lockstep client) throws Exception {
    try (Instance instance = new Instance(folder.resolve("log"), node.endpoint())) {
      until("a report", () -> !instance.tokens("Report # stored").isEmpty());
      until("a plan", () -> client.kv().get("example/plan").isPresent());

      long token = storedToken(client, "example/report");
      assertTrue(instance.tokens("Report # computed").contains(token), instance.log());
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void pausedInstanceAndKilledLeaderCauseNoSecondRunAndNoLateWrite() throws Exception {
    try (Cluster cluster = ClientCluster.start(folder, 3);
        Lockstep client =
            Lockstep.builder()
                .endpoints(endpoints(cluster))
                .timeout(Duration.ofMinutes(1))
                .build();
        Instance first = new Instance(folder.resolve("first"), endpoints(cluster));
        Instance second = new Instance(folder.resolve("second"), endpoints(cluster))) {
      until("three runs", () -> first.runs().size() + second.runs().size() >= 3);
      Instance paused = pauseInsideTheJob(first, second);
      Instance other = paused == first ? second : first;
      long lostToken = paused.tokens("Report # started").getLast();

      cluster.kill(cluster.leader());
      until(
          "a later report",
          () -> other.tokens("Report # stored").stream().anyMatch(token -> token > lostToken));
      until("the other's leadership", other::leads);
      paused.resume();

      until("the late write", () -> paused.tokens("Report # (stored|failed)").contains(lostToken));
      assertTrue(paused.tokens("Report # failed: stale-token").contains(lostToken), paused.log());
      assertTrue(storedToken(client, "example/report") > lostToken);

      replaceThePlanner(other, paused, client);
      assertNoTwoRunsInOneInterval(first, second);
    }
  }

  private static Instance pauseInsideTheJob(Instance first, Instance second) {
    AtomicReference<Instance> next = new AtomicReference<>(first);
    until(
        "a pause inside the job",
        () -> next.updateAndGet(last -> last == first ? second : first).pauseIfComputing());
    return next.get();
  }

  private static void replaceThePlanner(Instance leader, Instance successor, Lockstep client)
      throws Exception {
    leader.pause();
    List<Long> granted = leader.tokens("Leadership # granted");
    until(
        "the successor's plan",
        () ->
            client.kv().get("example/plan").isPresent()
                && storedToken(client, "example/plan") > granted.getLast());
    assertTrue(successor.tokens("Leadership # granted").getLast() > granted.getLast());
    leader.resume();

    until(
        "the revocation",
        () -> leader.log().split("Leadership revoked", -1).length > granted.size());
    assertTrue(storedToken(client, "example/plan") > granted.getLast());
  }

  private static void assertNoTwoRunsInOneInterval(Instance first, Instance second)
      throws IOException {
    List<Instance.Run> runs =
        Stream.concat(first.runs().stream(), second.runs().stream())
            .sorted(Comparator.comparingLong(Instance.Run::token))
            .toList();
    assertTrue(runs.size() >= 4, runs::toString);
    for (int i = 1; i < runs.size(); i++) {
      Duration gap = Duration.between(runs.get(i - 1).requested(), runs.get(i).started());
      // The log and the cluster both round to milliseconds.
      assertTrue(gap.plusMillis(10).compareTo(Instance.INTERVAL) >= 0, runs::toString);
    }
  }

  private static long storedToken(Lockstep client, String key) {
    return Long.parseLong(client.kv().get(key).orElseThrow().text().replaceAll("\\D", ""));
  }

  private static String endpoints(Cluster cluster) {
    return cluster.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
  }
}
