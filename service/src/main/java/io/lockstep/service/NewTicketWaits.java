package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.raft.RaftStatus;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A few waits for tickets that have just been queued. The apply thread checks them after each
 * publish, so that a quick hand-over of a lock never wakes the service loop. A wait that lasts
 * longer needs polls and a timeout, and moves on to that loop.
 *
 * <p>Thread-safe: the thread that removes a wait from the queue owns it.
 */
final class NewTicketWaits {
  /** Bounds the work of the apply thread for each publish. */
  static final int WAITS_MAX = 64;

  /** The time after which a wait moves on. It is below the shortest interval of polls. */
  static final long STAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Queued(TicketWait ticketWait, SubmissionResult.Done poll) {}

  private final CoordinatorParts parts;
  private final Sweeper sweeper;
  private final Runnable ended;
  private final Consumer<TicketWait> moveOn;
  private final Queue<Queued> waits = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();

  /**
   * Creates an instance without waits.
   *
   * @param ended called on any thread for each wait that ends here
   * @param moveOn takes over a wait on the service loop, also one whose client has disconnected
   */
  NewTicketWaits(
      CoordinatorParts parts, Sweeper sweeper, Runnable ended, Consumer<TicketWait> moveOn) {
    this.parts = parts;
    this.sweeper = sweeper;
    this.ended = ended;
    this.moveOn = moveOn;
  }

  /**
   * Takes a wait whose ticket {@code poll} has found queued. Returns false instead if there is no
   * room, if the wait is about to time out, or if it is for several locks, which cost more to
   * check.
   */
  boolean offer(TicketWait wait, SubmissionResult.Done poll) {
    long endNanos = parts.clock().nanoTime() + STAY_NANOS;
    boolean forOneLock =
        poll.applied().result() instanceof LockQueued queued && queued.otherNames().isEmpty();
    if (!forOneLock || wait.waitDeadlineNanos - endNanos < STAY_NANOS) {
      return false;
    }
    if (count.incrementAndGet() > WAITS_MAX) {
      count.decrementAndGet();
      return false;
    }
    Queued queued = new Queued(wait, poll);
    waits.add(queued);
    // Check only after adding the wait. Otherwise a publish in between would be missed.
    check(queued, parts.views().get());
    sweeper.add(nowNanos -> {
      boolean isOver = wait.isAnswered() || nowNanos - endNanos >= 0;
      if (isOver) {
        moveOn(queued);
      }
      return isOver;
    });
    return true;
  }

  /** The state machine has published a new state. */
  void published() {
    for (Queued queued : waits) {
      check(queued, parts.views().get());
    }
  }

  private void check(Queued queued, KvView view) {
    if (view.appliedIndex() < queued.poll().applied().index()) {
      return;
    }
    Result state = view.ticket(queued.ticketWait().ticket);
    RaftStatus status = parts.raft().status();
    if (!(state instanceof LockQueued) && status.state().mayServe() && take(queued)) {
      ended.run();
      AppliedResult applied = new AppliedResult(view.appliedIndex(), view.revision(), false, state);
      queued
          .ticketWait()
          .answer(
              new SubmissionResult.Done(
                  applied, queued.poll().timing(), LocalState.countedFromNanos(status, view)));
    }
  }

  /** Passes all waits to the service loop, on which it runs. */
  void moveAllOn() {
    waits.forEach(this::moveOn);
  }

  private void moveOn(Queued queued) {
    if (take(queued)) {
      moveOn.accept(queued.ticketWait());
    }
  }

  private boolean take(Queued queued) {
    boolean taken = waits.remove(queued);
    if (taken) {
      count.decrementAndGet();
    }
    return taken;
  }
}
