package io.lockstep.etcd;

import io.lockstep.frontend.watch.CallbackWatch;
import io.lockstep.frontend.watch.WatchCallback;
import io.lockstep.frontend.watch.WatchQueue;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.service.Coordinator;
import io.lockstep.service.ReadCallback;
import io.lockstep.service.RequestRefusal;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Waits until a contender's key is the oldest. As in etcd's concurrency package, it watches only
 * the next older key, so a release wakes one waiter. It also watches the contender's own key, which
 * is deleted when its lease ends. Runs only on the request's event loop.
 */
final class PredecessorWatch implements WatchCallback {
  /** How long to wait for this node to apply the revision that created the contender's key. */
  private static final long CATCH_UP_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Contender contender;
  private final EtcdCall call;
  private final WatchQueue queue;
  private @Nullable CallbackWatch ownWatch;
  private @Nullable CallbackWatch predecessorWatch;
  private @Nullable KeyRecord predecessor;
  private boolean searching;

  /** Whether a search has found no older key. Keys that are created later are never older. */
  private boolean oldest;

  private boolean done;

  PredecessorWatch(Contender contender) {
    this.contender = contender;
    this.call = contender.call();
    this.queue = new WatchQueue(call.hub());
  }

  /**
   * Starts watching at {@code revision}. Checks the queue once this node has applied that revision.
   */
  void start(long revision) {
    ownWatch = call.hub().watch(queue, new Selection.OneKey(contender.key()), revision, this);
    Coordinator coordinator = call.coordinator();
    coordinator.awaitRevision(
        revision,
        coordinator.clock().nanoTime() + CATCH_UP_NANOS,
        new ReadCallback() {
          @Override
          public void current() {
            call.onLoop(PredecessorWatch.this::checkPosition);
          }

          @Override
          public void refused(RequestRefusal refusal) {
            call.onLoop(() -> finish(() -> contender.refused(refusal)));
          }
        });
  }

  /** Ends the wait without a response. */
  void cancel() {
    done = true;
    if (ownWatch != null) {
      ownWatch.cancel();
    }
    if (predecessorWatch != null) {
      predecessorWatch.cancel();
    }
  }

  private void finish(Runnable response) {
    if (!done) {
      cancel();
      call.runIfStillAllowed(response);
    }
  }

  private void checkPosition() {
    if (done) {
      return;
    }
    KvView view = call.coordinator().local().view();
    KeySpace keys = view.events().keys();
    KeyRecord own = keys.get(contender.key());
    if (own == null || own.meta().createRevision() != contender.created()) {
      finish(this::leaseEnded);
    } else if (oldest) {
      call.restartTimeout();
      finish(() ->
          ExpiryCheck.run(call, view, own, () -> contender.won(view.revision()), this::leaseEnded));
    } else if (!searching && !exists(keys, predecessor)) {
      searching = true;
      contender
          .contenders()
          .predecessor(
              keys, own, call::later, found -> searched(found.orElse(null), view.revision()));
    }
  }

  private void searched(@Nullable KeyRecord found, long revision) {
    searching = false;
    predecessor = found;
    if (found == null) {
      oldest = true;
      checkPosition(); // The contender's own key may have ended during the search.
    } else if (!done) {
      watch(found, revision);
    }
  }

  private void leaseEnded() {
    call.refuse(EtcdError.LEASE_NOT_FOUND);
  }

  private static boolean exists(KeySpace keys, @Nullable KeyRecord record) {
    KeyRecord current = record == null ? null : keys.get(record.key());
    return current != null
        && record != null
        && current.meta().createRevision() == record.meta().createRevision();
  }

  private void watch(KeyRecord record, long revision) {
    if (predecessorWatch != null) {
      predecessorWatch.cancel();
    }
    predecessorWatch = call.hub().watch(queue, new Selection.OneKey(record.key()), revision, this);
  }

  @Override
  public boolean full() {
    return false;
  }

  @Override
  public int changes(WatchStep.Changes changes) {
    checkPosition();
    return ContenderKeys.STEP_COST_BYTES;
  }

  /**
   * Restarts the wait from the current state, because compaction removed events that this watch had
   * not received yet.
   */
  @Override
  public void gap(long oldestRevision) {
    if (!done) {
      cancel();
      done = false;
      predecessor = null;
      start(call.coordinator().view().revision());
    }
  }

  @Override
  public void stopping() {
    finish(() -> contender.refused(RequestRefusal.SHUTTING_DOWN));
  }

  @Override
  public void diverged() {
    finish(() -> contender.refused(RequestRefusal.DIVERGED));
  }

  @Override
  public void abort() {
    cancel();
    call.cut();
  }
}
