package io.lockstep.frontend.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.node.Timing;
import org.junit.jupiter.api.Test;

/** The time at which holders should renew their leases. */
class LeaseFieldsTest {
  private static final long MILLI = 1_000_000;

  @Test
  void commitTimeIncludesTheQueueAndTheStateMachine() {
    assertEquals(
        550, LeaseFields.commitMillisOf(new Timing(250 * MILLI, MILLI, 250 * MILLI, 50 * MILLI)));
  }

  @Test
  void renewalIsDueAfterAThirdIfCommitsAreFast() {
    assertEquals(4_500, LeaseFields.renewAfter(15_000, 0, 0));
    assertEquals(5_235, LeaseFields.renewAfter(15_000, 100, 49));
    assertEquals(0, LeaseFields.renewAfter(0, 1_000, 0));
  }

  @Test
  void longLeaseIsRenewedLaterUnderLoad() {
    assertEquals(63_750, LeaseFields.renewAfter(150_000, 550, 0));
    assertEquals(89_850, LeaseFields.renewAfter(150_000, 1_000, 49));
    assertEquals(89_850, LeaseFields.renewAfter(150_000, 2_000, 49));
  }

  @Test
  void shortLeaseKeepsItsTimeForSlowCommits() {
    assertEquals(4_500, LeaseFields.renewAfter(15_000, 550, 0));
    assertEquals(5_235, LeaseFields.renewAfter(15_000, 2_400, 49));
  }
}
