package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static io.lockstep.service.CoordinatorFixture.START;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Level;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.service.CoordinatorFixture.ReadAnswers;
import io.lockstep.service.CoordinatorFixture.Sent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules by which a node finds the cluster's wall time. {@code WrongClockTest} simulates it. */
class WallClockTest {
  private static final long HOUR = 3_600_000;
  private static final long NOON = 1_800_000_000_000L;
  private static final long UNKNOWN = 0;

  private final CoordinatorFixture node = CoordinatorFixture.restarted();

  WallClockTest() {
    node.membership = new Membership(List.of(SELF, OTHER, THIRD));
    node.wallMillis = NOON;
  }

  private void agreeOnNoon() {
    node.reportClock(OTHER, NOON, UNKNOWN);
    node.reportClock(THIRD, NOON, UNKNOWN);
  }

  private long time() {
    return node.coordinator.wallMillis();
  }

  @Test
  void threeClocksGiveTheirMedian() {
    node.wallMillis = NOON + 5 * HOUR;
    node.reportClock(OTHER, NOON - HOUR, UNKNOWN);
    node.reportClock(THIRD, NOON, UNKNOWN);
    assertEquals(NOON, time());
    assertEquals(5 * HOUR, node.coordinator.clockSkewMillis());
    assertEquals(
        List.of(
            "The clock of n1 is 5h ahead of the cluster's clock. Synchronize it, for example with"
                + " NTP.",
            "The clock of n2 is 1h behind the cluster's clock. Synchronize it, for example with"
                + " NTP."),
        List.copyOf(node.coordinator.clockWarnings().values()));
  }

  @Test
  void twoClocksThatDisagreeLeaveTheTimeToTheMonotonicClock() {
    agreeOnNoon();
    node.time.advance(10_000);
    node.wallMillis = NOON + HOUR;
    node.reportClock(OTHER, NOON - HOUR, UNKNOWN);
    assertEquals(NOON + 10_000, time());
  }

  @Test
  void twoOfFiveVotersCannotMoveTheTimeButThreeCan() {
    NodeId fourth = new NodeId("n4");
    node.membership = new Membership(List.of(SELF, OTHER, THIRD, fourth, new NodeId("n5")));
    agreeOnNoon();
    node.time.advance(1);
    node.wallMillis = NOON + HOUR;
    node.reportClock(OTHER, NOON + HOUR, UNKNOWN);
    assertEquals(NOON + 1, time());
    node.reportClock(fourth, NOON + HOUR, UNKNOWN);
    assertEquals(NOON + HOUR, time());
  }

  @Test
  void answersThatWereDelayedDoNotSetTheTimeBack() {
    agreeOnNoon();
    node.time.advance(20_000);
    node.wallMillis = NOON + 20_000;
    long askedAt = 1;
    node.arrive(OTHER, new ServiceMessage.ClockAnswer(START, askedAt, NOON + askedAt, UNKNOWN));
    node.arrive(THIRD, new ServiceMessage.ClockAnswer(START, askedAt, NOON + askedAt, UNKNOWN));
    assertEquals(NOON + 20_000, time());
    assertEquals(List.of(), List.copyOf(node.coordinator.clockWarnings().values()));
  }

  @Test
  void answerThatANewerOneHasOvertakenIsIgnored() {
    node.time.advance(1_000);
    node.wallMillis = NOON;
    agreeOnNoon();
    var overtaken = new ServiceMessage.ClockAnswer(START, 0, NOON + HOUR, UNKNOWN);

    node.arrive(OTHER, overtaken);
    node.arrive(THIRD, overtaken);

    assertEquals(NOON, time());
  }

  @Test
  void copyOfAnAnswerDoesNotRenewItsReading() {
    var wrong = new ServiceMessage.ClockAnswer(START, 0, NOON + HOUR, UNKNOWN);
    node.reportClock(OTHER, NOON, UNKNOWN);
    node.arrive(THIRD, wrong);
    node.time.advance(10_000);
    node.wallMillis = NOON + HOUR;

    node.arrive(THIRD, wrong);

    assertEquals(NOON + 10_000, time());
  }

  @Test
  void answerForAnEarlierRunIsIgnored() {
    node.arrive(OTHER, new ServiceMessage.ClockAnswer(START - 1, 0, NOON + HOUR, NOON + HOUR));
    assertEquals(NOON, time());
  }

  @Test
  void restartedLeaderContinuesTheTimeOfAMemberThatKeptRunning() {
    node.reportClock(OTHER, NOON - HOUR, NOON);
    assertEquals(NOON, time());
  }

  @Test
  void followerTakesTheTimeOfItsLeader() {
    node.leader = OTHER;
    node.wallMillis = NOON - HOUR;
    node.reportClock(OTHER, NOON + HOUR, NOON);
    assertEquals(NOON, time());
  }

  @Test
  void leaderProposesAndReadsNothingUntilItKnowsTheTime() {
    node.wallMillis = NOON + HOUR;
    node.submit(CoordinatorFixture.put("k"), 5_000);
    ReadAnswers read = node.read(5_000);
    node.time.advance(100);
    node.reads.getFirst().current(0);
    node.time.advance(100);
    assertEquals(List.of(), node.proposed);
    assertEquals(0, read.current);

    node.reportClock(OTHER, NOON, NOON);
    node.time.advance(100);
    long waitedMillis = node.proposed.getFirst().request().wallMillis() - NOON;
    assertTrue(waitedMillis >= 0 && waitedMillis <= 100, waitedMillis + " ms");
    assertEquals(1, read.current);
  }

  @Test
  void leaderBesideAMemberOfThePreviousReleaseUsesItsOwnClock() {
    node.coordinator.start();
    node.reportLevel(OTHER, Level.TENTH, LevelSupport.FRESH);
    node.submit(CoordinatorFixture.put("k"), 5_000);
    node.time.advance(100);
    assertEquals(NOON, node.proposed.getFirst().request().wallMillis());
  }

  @Test
  void answerHasTheOwnClockAndTheTimeOfTheCluster() {
    agreeOnNoon();
    node.wallMillis = NOON + HOUR;
    node.arrive(OTHER, new ServiceMessage.ClockQuery(3, 40));
    assertEquals(
        List.of(new Sent(OTHER, new ServiceMessage.ClockAnswer(3, 40, NOON + HOUR, NOON))),
        node.sent);
  }
}
