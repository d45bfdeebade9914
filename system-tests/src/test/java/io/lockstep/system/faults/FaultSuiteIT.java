package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.FaultyCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs real nodes with faults, and checks all responses that clients received. One node is an
 * observer. {@link HostFaultsIT} has the faults of links. These tests run a few kinds; {@code
 * bin/lockstep-faults} runs all of them for longer.
 */
class FaultSuiteIT {
  private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("faults.seconds", 3));
  private static final long SEED = Long.getLong("faults.seed", 1);
  private static FaultyCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = FaultyCluster.of(3, directory, SEED);
    FaultRun.start(cluster);
    cluster.observer("o1");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "KILL_LEADER",
        "PAUSE_LEADER",
        "REPLACE_MEMBER",
      })
  void clientsHearOnlyWhatTheContractAllows(FaultKind kind) throws Exception {
    report(new FaultRun(cluster, List.of(kind), LENGTH, SEED).run());
  }

  @ParameterizedTest
  @EnumSource(names = "POWER_CUT_OF_ALL")
  void soTheyDoWhenEveryNodeLosesItsPower(FaultKind kind, @TempDir Path directory)
      throws Exception {
    try (FaultyCluster own = FaultyCluster.of(3, directory, SEED)) {
      kind.prepare(own);
      FaultRun.start(own);
      report(new FaultRun(own, List.of(kind), LENGTH, SEED).run());
    }
  }

  private static void report(FaultReport report) {
    System.out.println(report);
    assertTrue(report.held(), report::toString);
  }
}
