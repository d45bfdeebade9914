package io.lockstep.http.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.node.Timing;
import org.junit.jupiter.api.Test;

/** The time at which holders should renew their leases. */
class LeaseFieldsTest {
  private static final long MILLI = 1_000_000;

  private static int leaderLoad(long queueMillis, long replicateMillis, long applyMillis) {
    return LeaseFields.leaderLoadOf(
        new Timing(queueMillis * MILLI, 0, replicateMillis * MILLI, applyMillis * MILLI));
  }

  @Test
  void fastCommitMeansNoLoad() {
    assertEquals(0, leaderLoad(50, 5, 1), "a renewal waits for others to share its entry");
    assertEquals(0, leaderLoad(60, 30, 10));
  }

  @Test
  void loadGrowsWithTheCommitTimeUpToAMaximum() {
    assertEquals(500, leaderLoad(250, 250, 50));
    assertEquals(1_000, leaderLoad(0, 1_000, 0));
    assertEquals(1_000, leaderLoad(9_000, 9_000, 9_000));
  }

  @Test
  void renewalIsDueAfterAThirdOrLaterUnderLoad() {
    assertEquals(4_500, LeaseFields.renewAfter(15_000, 0, 0));
    assertEquals(5_235, LeaseFields.renewAfter(15_000, 0, 49));
    assertEquals(6_375, LeaseFields.renewAfter(15_000, 500, 0));
    assertEquals(8_985, LeaseFields.renewAfter(15_000, 1_000, 49));
    assertEquals(0, LeaseFields.renewAfter(0, 1_000, 0));
  }
}
