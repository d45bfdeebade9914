package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the work that one task of the service loop does for many waits. */
class WaitStepsTest {
  private static final int STEP = GrantWaits.STEP_WAITS;
  private static final long SHORT_MILLIS = 200;
  private static final long LONG_MILLIS = 10_000;
  private final CoordinatorFixture node = new CoordinatorFixture();
  private final Answers answers = new Answers();

  @BeforeEach
  void holdTheLock() {
    node.applyElsewhere(node.acquire("l", 0, false));
  }

  private void waitForLock(long millis) {
    Command.LockAcquire acquire = node.acquire("l", millis, false);
    node.coordinator.acquire(
        new Request("t", null, acquire), acquire, node.time.in(millis + 1_000), answers);
    node.commit();
  }

  private void waitForTicket(long millis) {
    AppliedResult applied = node.applyElsewhere(node.acquire("l", LONG_MILLIS, false));
    node.coordinator.poll(
        LockName.lock(Bytes.utf8("l")),
        ((Result.LockQueued) applied.result()).ticket(),
        new SubmissionResult.Done(applied, node.timing),
        millis,
        node.time.in(millis + 1_000),
        answers);
    node.time.advance(0);
  }

  /**
   * The value of {@code count} after the first and the last task of the sweep in {@code millis}.
   */
  private List<Integer> countsDuringSweep(long millis, Supplier<Integer> count) {
    List<Integer> counts = new ArrayList<>();
    node.time.advance(millis - 1);
    node.time.executeAfter(TimeUnit.MILLISECONDS.toNanos(1), () -> counts.add(count.get()));
    node.time.advance(1);
    counts.add(count.get());
    return counts;
  }

  @Test
  void sweepVisitsOneStepOfLockWaitsInATask() {
    for (int i = 0; i < STEP + 100; i++) {
      waitForLock(i % 2 == 0 ? SHORT_MILLIS : LONG_MILLIS);
    }
    assertEquals(
        List.of(STEP / 2, STEP / 2 + 50), countsDuringSweep(SHORT_MILLIS, node.proposed::size));
  }

  @Test
  void sweepVisitsOneStepOfCancellationsInATask() {
    for (int i = 0; i < STEP + 100; i++) {
      waitForLock(SHORT_MILLIS);
    }
    assertEquals(
        List.of(STEP, STEP + 100), countsDuringSweep(SHORT_MILLIS + 1_000, answers.all::size));
  }

  @Test
  void sweepVisitsOneStepOfTicketWaitsInATask() {
    for (int i = 0; i < STEP; i++) {
      waitForTicket(LONG_MILLIS);
    }
    waitForTicket(SHORT_MILLIS);
    assertEquals(List.of(0, 1), countsDuringSweep(SHORT_MILLIS, node.reads::size));
  }

  @Test
  void ticketsThatTimeOutTogetherAreAnsweredInSteps() {
    for (int i = 0; i < STEP + 100; i++) {
      waitForTicket(SHORT_MILLIS);
    }
    node.time.advance(SHORT_MILLIS);
    confirmReads();
    assertEquals(STEP, answers.all.size());
    node.time.advance(CoordinatorOptions.DEFAULT.sweepMillis());
    confirmReads();
    assertEquals(STEP + 100, answers.all.size());
  }

  private void confirmReads() {
    while (!node.reads.isEmpty()) {
      node.reads.removeFirst().current(node.states.view().appliedIndex());
      node.time.advance(0);
    }
  }
}
