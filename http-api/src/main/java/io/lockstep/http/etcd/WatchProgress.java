package io.lockstep.http.etcd;

import io.lockstep.http.etcd.proto.WatchResponse;
import java.util.Collection;
import java.util.List;

/**
 * Sends the progress messages of a {@link WatchCall}. Such a message has a revision, and promises
 * that every event up to this revision was sent. Runs only on the call's event loop.
 */
final class WatchProgress {
  private final EtcdCall call;
  private final EtcdStream out;
  private final Collection<EtcdWatch> watches;

  /** The number of progress requests without an answer. */
  private long requests;

  /** The lowest revision with which these requests may be answered. */
  private long revisionMin;

  private boolean checkScheduled;
  private boolean notifying;

  /** Creates the sender for a stream. {@code watches} is a view of its open watches. */
  WatchProgress(EtcdCall call, EtcdStream out, Collection<EtcdWatch> watches) {
    this.call = call;
    this.out = out;
    this.watches = watches;
  }

  /** Handles a progress request, after a linearizable read has returned {@code revision}. */
  void request(long revision) {
    requests++;
    revisionMin = revision;
    answer();
  }

  /** Called when an answer may have become possible. Checks that at most once in a loop turn. */
  void check() {
    if (requests > 0 && !checkScheduled) {
      checkScheduled = true;
      call.later(
          () -> {
            checkScheduled = false;
            answer();
          });
    }
  }

  /** Answers the pending requests, unless a watch has not reached their revision yet. */
  private void answer() {
    long complete = call.coordinator().view().revision();
    for (EtcdWatch watch : watches) {
      long own = watch.completeRevision();
      if (own < revisionMin) {
        if (own >= 0) {
          // The hub has not seen the revision yet, and no event may follow that wakes this watch.
          watch.catchUp();
        }
        return;
      }
      complete = Math.min(complete, own);
    }
    for (; requests > 0 && !out.full(); requests--) {
      out.send(complete, WatchResponse.newBuilder().setWatchId(WatchCall.NO_WATCH));
    }
  }

  /** Starts the periodic messages for watches with {@code progress_notify}. */
  void startNotifying() {
    if (!notifying) {
      notifying = true;
      call.after(call.hub().progressMillis(), this::notifyIdleWatches);
    }
  }

  private void notifyIdleWatches() {
    notifying = false;
    boolean isCurrent = call.hub().isCurrent();
    for (EtcdWatch watch : List.copyOf(watches)) {
      if (watch.spec().notifiesProgress()) {
        startNotifying();
        boolean hadEvents = watch.takeHadEvents();
        long complete = watch.completeRevision();
        if (isCurrent && !hadEvents && complete > 0 && !out.full()) {
          out.send(complete, WatchResponse.newBuilder().setWatchId(watch.id()));
        }
      }
    }
  }
}
