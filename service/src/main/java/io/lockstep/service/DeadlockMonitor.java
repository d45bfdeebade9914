package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.lock.DeadlockSearch.Found;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Searches the published state for deadlocks while any waiter has an intent. On the leader it also
 * breaks those in which a waiter has asked to fail, and marks the others for the history. It runs
 * on the service loop; other threads may call {@link #published} and {@link #found}.
 */
final class DeadlockMonitor {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long SUBMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A long search earns a longer pause, so that searches take a small part of the thread. */
  private static final long PAUSE_NANOS_PER_STEP = TimeUnit.MILLISECONDS.toNanos(3);

  private final CoordinatorParts parts;
  private final ProposalRouter router;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile Found found = Found.NOTHING;
  private int breaksInFlight;

  DeadlockMonitor(CoordinatorParts parts, ProposalRouter router) {
    this.parts = parts;
    this.router = router;
  }

  Found found() {
    return found;
  }

  void published() {
    if (!running.get() && hasIntents() && running.compareAndSet(false, true)) {
      parts.service().executeAfter(PAUSE_NANOS, this::begin);
    }
  }

  private boolean hasIntents() {
    return !parts.views().get().waiters().intents().waiting().isEmpty();
  }

  private void begin() {
    if (hasIntents()) {
      // A state from before the last breaks could show one deadlock with a second victim.
      advance(parts.views().get().waiters().deadlocks(), breaksInFlight == 0, 0);
    } else {
      found = Found.NOTHING;
      running.set(false);
      published();
    }
  }

  private void advance(DeadlockSearch search, boolean mayBreak, int steps) {
    Found result = search.advance();
    if (result == null) {
      parts.service().execute(() -> advance(search, mayBreak, steps + 1));
      return;
    }
    found = result;
    if (mayBreak && parts.raft().status().isLeader()) {
      result.breakable().forEach(this::submitBreak);
      KvView view = parts.views().get();
      result.lasting().stream().filter(view.contention()::lacks).forEach(this::submitBreak);
    }
    parts.service().executeAfter(PAUSE_NANOS + steps * PAUSE_NANOS_PER_STEP, this::begin);
  }

  private void submitBreak(Cycle cycle) {
    breaksInFlight++;
    router.submitAlways(
        new Request(Principal.NODES, null, new Command.BreakDeadlock(cycle)),
        parts.clock().nanoTime() + SUBMIT_NANOS,
        result -> parts.service().execute(() -> breaksInFlight--));
  }
}
