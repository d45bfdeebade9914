package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static io.lockstep.service.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.Membership;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import io.lockstep.service.CoordinatorFixture.ReadAnswers;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a follower tells its leader that no client waits for commits. */
class QuietFollowerTest {
  private static final long LONG_MILLIS = 60_000;
  private static final int PERIODS = 3;

  private final CoordinatorFixture node = new CoordinatorFixture();
  private int leaderLevel = Level.NEWEST;

  enum Wait {
    READ,
    REVISION,
    LATCH,
    LOCK,
    TICKET
  }

  @BeforeEach
  void follow() {
    node.membership = new Membership(List.of(SELF, OTHER, THIRD));
    node.leader = OTHER;
    node.coordinator.start();
  }

  @Test
  void busyFollowerWithoutClientsBecomesQuiet() {
    passPeriods(QuietFollower.ENTRIES_MIN);
    assertTrue(node.quiet);
    assertTrue(told().getLast());
  }

  @Test
  void followerWithFewCommitsSendsNothing() {
    passPeriods(1);
    assertFalse(node.quiet);
    assertEquals(List.of(), told());
  }

  @Test
  void leaderOfTheLastReleaseGetsNoMessage() {
    leaderLevel = Level.TENTH;
    passPeriods(QuietFollower.ENTRIES_MIN);
    assertFalse(node.quiet);
    assertEquals(List.of(), told());
  }

  @Test
  void forwardedWriteEndsTheQuietTimeAtOnce() {
    passPeriods(QuietFollower.ENTRIES_MIN);
    node.submit(put("k"), LONG_MILLIS);
    node.time.advance(0);
    assertFalse(node.quiet);
    assertFalse(told().getLast());
  }

  @ParameterizedTest
  @EnumSource
  void followerIsNotQuietWhileAClientWaits(Wait wait) {
    passPeriods(QuietFollower.ENTRIES_MIN);
    begin(wait);
    node.time.advance(0);
    assertFalse(node.quiet);
    assertFalse(told().getLast());

    node.sent.clear();
    passPeriods(QuietFollower.ENTRIES_MIN);
    assertFalse(node.quiet);
    assertEquals(List.of(), told());
  }

  @Test
  void leaderPassesTheMessagesOnToRaft() {
    node.leader = SELF;
    node.arrive(OTHER, new ServiceMessage.Quiet(1, 0, /* isQuiet= */ true));
    assertEquals(List.of(OTHER), node.quietFollowers);
    node.arrive(OTHER, new ServiceMessage.Quiet(1, 0, /* isQuiet= */ false));
    assertEquals(List.of(), node.quietFollowers);
  }

  private void begin(Wait wait) {
    Coordinator coordinator = node.coordinator;
    long deadline = node.time.in(2 * LONG_MILLIS);
    LockAcquire acquire = node.acquire("l", LONG_MILLIS, /* keyed= */ false);
    switch (wait) {
      case READ -> coordinator.read(deadline, new ReadAnswers());
      case REVISION -> coordinator.awaitRevision(Long.MAX_VALUE, deadline, new ReadAnswers());
      case LATCH -> coordinator.awaitLatch(Bytes.utf8("latch"), deadline, new ReadAnswers());
      case LOCK ->
          coordinator.acquire(new Request("t", null, acquire), acquire, deadline, new Answers());
      case TICKET ->
          coordinator.poll(
              acquire.name(), new TicketId(1, 1), null, LONG_MILLIS, deadline, new Answers());
    }
  }

  private void passPeriods(int entriesEach) {
    for (int period = 0; period < PERIODS; period++) {
      node.reportLevel(OTHER, leaderLevel, LevelSupport.FRESH);
      for (int i = 0; i < entriesEach; i++) {
        node.applyElsewhere(put("k"));
      }
      node.time.advance(CoordinatorOptions.DEFAULT.housekeepingMillis());
    }
  }

  private List<Boolean> told() {
    return node.sent.stream()
        .filter(sent -> sent.to().equals(OTHER) && sent.message() instanceof ServiceMessage.Quiet)
        .map(sent -> ((ServiceMessage.Quiet) sent.message()).isQuiet())
        .toList();
  }
}
