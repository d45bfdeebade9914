package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static io.lockstep.service.CoordinatorFixture.put;
import static io.lockstep.service.CoordinatorFixture.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Large writes wait at their node, so that little data lies ahead of a renewal. */
class SendWindowTest {
  private static final Command LARGE = putOf(400_000);
  private static final SubmissionResult NOT_APPLIED =
      new SubmissionResult.NotApplied(RequestRefusal.OVERLOADED);

  private final CoordinatorFixture node = new CoordinatorFixture();

  private static Command putOf(int bytes) {
    return new Command.Put(
        Bytes.utf8("k"),
        Bytes.wrap(new byte[bytes]),
        "",
        new LeaseBinding.Detach(),
        new KeyCondition.Always(),
        List.of(),
        false);
  }

  private List<Answers> submit(int count, Command command, long deadlineMillis) {
    List<Answers> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(node.submit(command, deadlineMillis));
    }
    node.time.advance(0);
    return all;
  }

  @Test
  void smallerRequestsPassLargeWrites() {
    submit(20, LARGE, 5_000);
    List<Command> smaller =
        List.of(
            put("k"), putOf(20_000), new Command.LeaseGrant(5_000, 1), renew(new LeaseId(1, 1)));
    smaller.forEach(command -> submit(1, command, 5_000));
    assertEquals(smaller, node.proposed.stream().skip(1).map(one -> one.command()).toList());
  }

  @Test
  void largeWriteGetsItsTurnBesideManySmallOnes() {
    submit(1_000, putOf(2_000), 5_000);
    assertTrue(node.proposed.size() <= Math.ceilDiv(SendWindow.BYTES_MIN, 2_000));
    submit(1, LARGE, 5_000);
    assertEquals(LARGE, node.proposed.getLast().command());
  }

  @Test
  void burstNeedsFewCommitsAlsoOnADiskThatHasBecomeSlower() {
    submit(1, LARGE, 5_000);
    node.commit();
    node.forceNanos = TimeUnit.MILLISECONDS.toNanos(150);
    List<Answers> burst = submit(150, LARGE, 5_000);
    for (int commits = 0; commits < 9; commits++) {
      node.time.advance(300);
      node.commit();
    }
    burst.forEach(one -> assertInstanceOf(SubmissionResult.Done.class, one.only()));
  }

  @Test
  void rateOfAnEarlierBurstIsForgotten() {
    submit(30, LARGE, 5_000);
    while (!node.proposed.isEmpty()) {
      node.commit();
    }
    node.time.advance(1_001);
    submit(30, LARGE, 5_000);
    assertEquals(1, node.proposed.size());
  }

  @Test
  void writeThatWaitsUntilItsDeadlineIsNeverProposed() {
    List<Answers> writes = submit(2, LARGE, 1_000);
    node.time.advance(1_100);
    assertInstanceOf(SubmissionResult.Unknown.class, writes.get(0).only());
    assertEquals(NOT_APPLIED, writes.get(1).only());
    node.commit();
    assertEquals(List.of(), node.proposed);
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void writeWithTooLittleTimeLeftGivesWay() {
    Answers late = submit(2, LARGE, 1_000).getLast();
    Answers fresh = node.submit(LARGE, 5_000);
    node.time.advance(800);
    node.commit();
    node.time.advance(800);
    node.commit();
    assertEquals(NOT_APPLIED, late.only());
    assertInstanceOf(SubmissionResult.Done.class, fresh.only());
  }

  @Test
  void forwardedWriteCountsBeyondItsDeadlineUntilTheLeaderAnswers() {
    node.leader = OTHER;
    submit(1, LARGE, 100);
    submit(1, LARGE, 5_000);
    node.time.advance(1_000);
    ServiceMessage.Forward first = node.onlyForward();
    node.arrive(OTHER, new ServiceMessage.OutcomeUnknown(first.startNumber(), first.id()));
    assertEquals(2, node.forwards().size());
  }

  @Test
  void lostAnswerAndSilentLeaderDoNotBlockLaterWrites() {
    node.leader = OTHER;
    submit(3, LARGE, 60_000);
    node.time.advance(10_100);
    assertEquals(2, node.forwards().size());
    node.leader = THIRD;
    node.term++;
    node.time.advance(40);
    assertEquals(THIRD, node.sent.getLast().to());
  }

  @Test
  void waitingWritesOutlastAnElection() {
    List<Answers> writes = submit(3, LARGE, 5_000);
    node.leader = null;
    node.fail(new Outcome.NotLeader(null));
    node.time.advance(500);
    node.leader = CoordinatorFixture.SELF;
    node.time.advance(20);
    node.commit();
    node.commit();
    writes.forEach(one -> assertInstanceOf(SubmissionResult.Done.class, one.only()));
  }

  @Test
  void writeWhoseTurnComesBetweenItsDeadlineAndTheSweepIsNeverProposed() {
    Answers late = submit(2, LARGE, 1_001).getLast();
    node.time.advance(1_002);
    node.commit();
    assertEquals(List.of(), node.proposed);
    node.time.advance(100);
    assertEquals(NOT_APPLIED, late.only());
  }
}
