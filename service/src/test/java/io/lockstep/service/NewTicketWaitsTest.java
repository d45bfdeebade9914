package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which thread answers a client that waits for a ticket which it has just requested. */
class NewTicketWaitsTest {
  private static final String LOCK = "l";
  private static final long WAIT_MILLIS = 10_000;
  private static final long STAY_MILLIS = TimeUnit.NANOSECONDS.toMillis(NewTicketWaits.STAY_NANOS);
  private static final long SWEEP_MILLIS = CoordinatorOptions.DEFAULT.sweepMillis();

  private final CoordinatorFixture node = new CoordinatorFixture();
  private final Answers answers = new Answers();
  private final Result.LockGranted held =
      (Result.LockGranted) node.applyElsewhere(node.acquire(LOCK, 0, false)).result();
  private final AppliedResult queued = enqueue();

  @Test
  void quickGrantIsAnsweredWithoutTheServiceLoop() {
    await(queued, answers);
    assertEquals(0, releaseAndCountAnswersOfTheServiceLoop());
    assertGranted();
  }

  @Test
  void grantBeforeTheWaitBeginsIsAnswered() {
    node.applyElsewhere(release());
    await(queued, answers);
    assertGranted();
  }

  @Test
  void lateGrantIsAnsweredByTheServiceLoop() {
    await(queued, answers);
    node.time.advance(STAY_MILLIS + SWEEP_MILLIS);
    assertEquals(1, releaseAndCountAnswersOfTheServiceLoop());
    assertGranted();
  }

  @Test
  void waitBeyondTheLimitIsAnsweredByTheServiceLoop() {
    for (int i = 0; i < NewTicketWaits.WAITS_MAX; i++) {
      await(enqueue(), new Answers());
    }
    await(queued, answers);
    node.time.advance(0);
    assertEquals(1, releaseAndCountAnswersOfTheServiceLoop());
  }

  @Test
  void disconnectedClientGetsNoAnswerAndNoLongerCounts() {
    await(queued, answers).cancel();
    node.time.advance(SWEEP_MILLIS);
    assertEquals(0, node.coordinator.openRequests().lockWaits());
    node.applyElsewhere(release());
    assertEquals(List.of(), answers.all);
    assertEquals(0, node.coordinator.openRequests().lockWaits());
  }

  @Test
  void shutdownEndsTheWaitAtOnce() {
    await(queued, answers);
    node.coordinator.beginShutdown();
    node.time.advance(0);
    assertEquals(new SubmissionResult.NotApplied(RequestRefusal.SHUTTING_DOWN), answers.only());
    assertEquals(0, node.coordinator.openRequests().lockWaits());
  }

  private AppliedResult enqueue() {
    return node.applyElsewhere(node.acquire(LOCK, WAIT_MILLIS, false));
  }

  private TicketWait await(AppliedResult acquired, Answers callback) {
    return node.coordinator.poll(
        held.name(),
        ((Result.LockQueued) acquired.result()).ticket(),
        new SubmissionResult.Done(acquired, node.timing),
        WAIT_MILLIS,
        node.time.in(2 * WAIT_MILLIS),
        callback);
  }

  private Command release() {
    return new Command.LockRelease(Bytes.utf8(LOCK), new GrantReference.ByToken(held.token()));
  }

  private int releaseAndCountAnswersOfTheServiceLoop() {
    node.coordinator.submit(new Request("t", null, release()), node.time.in(WAIT_MILLIS), _ -> {});
    node.commitWithoutPublishing();
    node.states.publish();
    int atPublish = answers.all.size();
    node.time.advance(0);
    return answers.all.size() - atPublish;
  }

  private void assertGranted() {
    assertInstanceOf(Result.LockGranted.class, answers.applied().result());
    node.time.advance(STAY_MILLIS + SWEEP_MILLIS);
    assertEquals(0, node.coordinator.openRequests().lockWaits());
  }
}
