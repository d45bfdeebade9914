package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.DiskImage;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Makes disks slow, full or failing. */
public final class DiskFaults {
  private static final String FORCES = "fdatasync,fsync,msync";
  private static final int DELAY_MICROS = 200_000;
  private static final int STOPPED_ITSELF = 70;
  private static final Duration BOUND = Duration.ofSeconds(60);
  private static final String NOT_TRACED = "TracerPid:\t0\n";
  private static final String LARGE = "x".repeat(100_000);

  private DiskFaults() {}

  static Fault slowDisk(FaultyCluster cluster) throws Exception {
    return slow(cluster.leader(), DELAY_MICROS);
  }

  /** Delays each sync of this node. */
  public static Fault slow(TestNodeProcess node, int micros) throws Exception {
    Process strace = strace(node, "inject=" + FORCES + ":delay_exit=" + micros);
    return () -> {
      strace.destroy();
      strace.waitFor();
    };
  }

  /** Delays one in {@code every} syncs of this node. */
  public static Fault stalling(TestNodeProcess node, int micros, int every) throws Exception {
    String when = ":when=" + every + "+" + every;
    return strace(node, "inject=" + FORCES + ":delay_exit=" + micros + when)::destroy;
  }

  /** Delays the first read of the log by each thread of this node. */
  public static Fault slowToReadItsLog(TestNodeProcess node, int micros) throws Exception {
    List<String> options = new ArrayList<>(List.of("-e", "trace=pread64"));
    options.addAll(List.of("-e", "inject=pread64:delay_exit=" + micros + ":when=1"));
    try (Stream<Path> log = Files.walk(node.data.resolve("log"))) {
      log.filter(Files::isRegularFile).forEach(file -> options.addAll(List.of("-P", "" + file)));
    }
    return strace(node, options)::destroy;
  }

  /** Keeps this node from writing a snapshot of its state. Its log stays fast. */
  public static Fault hangingSnapshots(TestNodeProcess node) throws IOException {
    Path file = node.data.resolve("snapshots/saving.new");
    String inject = "inject=openat:delay_enter=" + Duration.ofMinutes(10).toSeconds() + "s";
    Process strace = strace(node, List.of("-e", "trace=openat", "-e", inject, "-P", "" + file));
    return () -> strace.destroyForcibly().waitFor();
  }

  /** Refuses each second attempt of each thread to open a file, as if no descriptor were free. */
  static Fault shortOfDescriptors(TestNodeProcess node) throws IOException {
    String inject = "inject=openat:error=EMFILE:when=1+2";
    return strace(node, List.of("-e", "trace=openat", "-e", inject))::destroy;
  }

  static Fault failingForce(FaultyCluster cluster) throws Exception {
    TestNodeProcess victim = cluster.some(1, cluster.nodes).getFirst();
    Process strace = strace(victim, "inject=" + FORCES + ":error=EIO");
    try {
      assertEquals(STOPPED_ITSELF, victim.awaitExit(BOUND), victim::logTail);
    } finally {
      strace.destroyForcibly();
    }
    return victim::start;
  }

  private static Process strace(TestNodeProcess node, String inject) throws IOException {
    return strace(node, List.of("-e", "trace=" + FORCES, "-e", inject));
  }

  /** Starts strace, and waits until it has attached to the node. */
  private static Process strace(TestNodeProcess node, List<String> options) throws IOException {
    List<String> command = new ArrayList<>(List.of("strace", "-f", "-q", "-o", "/dev/null"));
    command.addAll(options);
    command.addAll(List.of("-p", "" + node.pid()));
    Process strace = new ProcessBuilder(command).inheritIO().start();
    Awaitility.await("strace holds " + node.id)
        .atMost(BOUND)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> isTraced(node.pid()));
    return strace;
  }

  private static boolean isTraced(long pid) {
    try {
      return !Files.readString(Path.of("/proc/" + pid + "/status")).contains(NOT_TRACED);
    } catch (IOException ended) {
      return true; // the injected fault has already ended the process
    }
  }

  /** Writes large values until the node has no space for its next segment. */
  static Fault fullDisk(FaultyCluster cluster) throws Exception {
    TestNodeProcess victim = cluster.some(1, cluster.nodes).getFirst();
    DiskImage disk = cluster.disk(victim);
    disk.fill();
    int[] number = new int[1];
    Awaitility.await(victim.id + " has no room")
        .atMost(BOUND)
        .pollInterval(Duration.ofMillis(5))
        .untilAsserted(() -> {
          TestNodeProcess node = cluster.some(1, cluster.nodes).getFirst();
          Http.send(
              "PUT",
              node.uri("/v1/kv/ballast/" + number[0]++ % 20),
              LARGE,
              ClientContext.SOCKET_TIMEOUT);
          assertTrue(room(victim) > 0);
        });
    return disk::free;
  }

  /** The space for the log: 0 enough, 1 only the reserve, 2 none. */
  public static long room(TestNodeProcess node) {
    return Figures.of(node, "lockstep_log_room");
  }

  static Fault powerCutOfOne(FaultyCluster cluster) throws Exception {
    return powerCut(cluster, cluster.some(1, cluster.nodes));
  }

  static Fault powerCutOfAll(FaultyCluster cluster) throws Exception {
    return powerCut(cluster, cluster.nodes);
  }

  private static Fault powerCut(FaultyCluster cluster, List<TestNodeProcess> victims)
      throws Exception {
    Fault kill = ProcessFaults.kill(victims);
    for (TestNodeProcess victim : victims) {
      cluster.disk(victim).cutPower();
    }
    return kill;
  }
}
