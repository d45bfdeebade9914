package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** Makes the wall clock of a running node jump. Its monotonic clock is not changed. */
public final class ClockFaults {
  private static final List<String> JUMPS = List.of("+1h", "-1h", "+24h", "-24h");
  private static final List<Path> LIBRARIES =
      List.of(
          Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1"),
          Path.of("/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1"));

  private static final Pattern STARTS = Pattern.compile("(?m)^([^ ]+Z) .*starts with the data");
  private static final Duration BOUND = Duration.ofSeconds(60);

  private ClockFaults() {}

  static void prepare(FaultyCluster cluster) throws Exception {
    if (!tryPrepare(cluster)) {
      Tools.skip("needs libfaketime (Debian package libfaketime)");
    }
  }

  /** Prepares the cluster. Returns false if libfaketime is not installed. */
  public static boolean tryPrepare(FaultyCluster cluster) throws Exception {
    Path library = LIBRARIES.stream().filter(Files::exists).findFirst().orElse(null);
    if (library == null) {
      return false;
    }
    cluster.prepareEach(node -> {
      set(node, "+0");
      node.environment("LD_PRELOAD", library.toString())
          .environment("FAKETIME_TIMESTAMP_FILE", file(node).toString())
          .environment("FAKETIME_CACHE_DURATION", "1")
          .environment("FAKETIME_DONT_FAKE_MONOTONIC", "1")
          // Otherwise libfaketime treats a monotonic deadline as a wall-clock deadline.
          .environment("FAKETIME_FORCE_MONOTONIC_FIX", "0");
    });
    return true;
  }

  /** Makes all clocks jump, and restarts one node with a wrong clock. */
  static Fault jump(FaultyCluster cluster) throws Exception {
    for (TestNodeProcess node : cluster.nodes) {
      set(node, JUMPS.get(cluster.random.nextInt(JUMPS.size())));
    }
    TestNodeProcess restarted = cluster.some(1, cluster.nodes).getFirst();
    restarted.kill9();
    restarted.start().awaitReady(BOUND);
    demandJump(restarted);
    return () -> {
      for (TestNodeProcess node : cluster.nodes) {
        set(node, "+0");
      }
    };
  }

  /** Checks that the jump took effect. */
  public static void demandJump(TestNodeProcess node) throws IOException {
    Instant said =
        STARTS.matcher(node.logText()).results().toList().stream()
            .map(match -> Instant.parse(match.group(1)))
            .reduce((before, after) -> after)
            .orElseThrow();
    Duration off = Duration.between(Instant.now(), said).abs();
    assertTrue(off.compareTo(Duration.ofMinutes(50)) > 0, () -> node.id + " is off by " + off);
  }

  private static Path file(TestNodeProcess node) {
    return node.log.resolveSibling(node.id + ".clock");
  }

  /** Sets the offset of the wall clock. The file is replaced atomically. */
  public static void set(TestNodeProcess node, String offset) throws IOException {
    Path next = file(node).resolveSibling(node.id + ".clock.next");
    Files.writeString(next, offset + "\n");
    Files.move(next, file(node), StandardCopyOption.ATOMIC_MOVE);
  }
}
