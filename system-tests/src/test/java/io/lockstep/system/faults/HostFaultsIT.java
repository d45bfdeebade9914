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
 * Faults of the network between hosts, with TLS. Like {@link FaultSuiteIT}, but each node has its
 * own network namespace. {@code bin/lockstep-faults --hosts} runs all kinds for longer.
 */
class HostFaultsIT {
  private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("faults.seconds", 1));
  private static final long SEED = Long.getLong("faults.seed", 1);
  private static FaultyCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = FaultyCluster.onHosts(3, directory, SEED);
    FaultRun.start(cluster);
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
        "SYMMETRIC_SPLIT",
        "LEADER_IN_MINORITY",
        "ONE_WAY_OUT",
        "FLAPPING_LINK",
        "MOVE_MEMBER",
      })
  void clientsHearOnlyWhatTheContractAllows(FaultKind kind) throws Exception {
    FaultReport report = new FaultRun(cluster, List.of(kind), LENGTH, SEED).run();
    System.out.println(report);
    assertTrue(report.held(), report::toString);
  }
}
