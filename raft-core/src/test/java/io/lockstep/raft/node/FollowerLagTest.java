package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.StateAgreement;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** When a node counts as fallen behind. */
class FollowerLagTest {
  private static final long MILLI = 1_000_000;
  private static final NodeId SELF = new NodeId("n1");
  private static final NodeId LEADER = new NodeId("n2");
  private static final NodeId THIRD = new NodeId("n3");

  private final FollowerLag lag = new FollowerLag();
  private @Nullable NodeId leader = LEADER;
  private long now;
  private long confirmedAt;

  /** Runs a turn with a message from {@code sender} in each 100 ms. */
  private boolean isBehindAfter(long millis, NodeId sender) {
    for (long passed = 0; passed < millis; passed += 100) {
      now += 100 * MILLI;
      lag.received(sender);
      lag.update(status(), now);
    }
    return lag.isLong();
  }

  @Test
  void followerWhoseStateIsConfirmedEveryFewSecondsIsNeverBehind() {
    for (int i = 0; i < 10; i++) {
      assertFalse(isBehindAfter(4_900, LEADER));
      confirmedAt = now;
    }
  }

  @Test
  void followerIsBehindUntilARecentConfirmation() {
    assertTrue(isBehindAfter(5_200, LEADER));
    confirmedAt = MILLI;
    assertTrue(isBehindAfter(100, LEADER));
    confirmedAt = now;
    assertFalse(isBehindAfter(100, LEADER));
  }

  @Test
  void followerThatDoesNotCatchUpAfterItsStartIsBehind() {
    confirmedAt = RaftStatus.NEVER;
    assertFalse(isBehindAfter(4_900, LEADER));
    assertTrue(isBehindAfter(300, LEADER));
  }

  @Test
  void silentLeaderAndElectionDoNotCount() {
    assertFalse(isBehindAfter(1_000, LEADER));
    assertFalse(isBehindAfter(6_000, THIRD));
    leader = null;
    assertFalse(isBehindAfter(6_000, THIRD));
    leader = THIRD;
    assertFalse(isBehindAfter(4_900, THIRD));
  }

  @Test
  void pauseOfTheProcessDoesNotCount() {
    assertFalse(isBehindAfter(1_000, LEADER));
    now += 60_000 * MILLI;
    assertFalse(isBehindAfter(4_900, LEADER));
  }

  @Test
  void leaderIsNeverBehind() {
    assertTrue(isBehindAfter(6_000, LEADER));
    leader = SELF;
    assertFalse(isBehindAfter(6_000, LEADER));
  }

  private RaftStatus status() {
    long none = 0;
    return new RaftStatus(
        SELF,
        SELF.equals(leader) ? RoleName.LEADER : RoleName.FOLLOWER,
        none,
        leader,
        none,
        EntryId.NONE,
        none,
        none,
        none,
        none,
        none,
        none,
        none,
        none,
        0,
        confirmedAt,
        none,
        new Membership(List.of(SELF, LEADER, THIRD)),
        false,
        StateAgreement.UNCOMPARED);
  }
}
