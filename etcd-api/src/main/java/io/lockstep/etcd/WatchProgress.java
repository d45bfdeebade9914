package io.lockstep.etcd;

import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.watch.WatchQueue;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Sends the progress messages of a {@link WatchCall}. Such a message has a revision, and promises
 * that every event up to this revision was sent. Runs only on the call's event loop.
 */
final class WatchProgress {
  /** The most messages in one turn. */
  private static final int TURN_MESSAGES = 256;

  /** The intervals between checks while the hub is behind, and before the start of a watch. */
  private static final long BEHIND_MILLIS = 5;

  private static final long FUTURE_MILLIS = 100;
  private static final long TIMER_MILLIS_MAX = 5_000;

  private final EtcdCall call;
  private final EtcdStream out;
  private final WatchQueue queue;
  private final NavigableMap<Long, EtcdWatch> watches;
  private final NavigableSet<EtcdWatch> byStart =
      new TreeSet<>(Comparator.comparingLong(EtcdWatch::after).thenComparingLong(EtcdWatch::id));

  /** The number of progress requests without an answer. */
  private long requests;

  /** The lowest revision with which these requests may be answered. */
  private long revisionMin;

  private boolean checkScheduled;
  private boolean notifying;

  /** Creates the sender for a stream. {@code watches} is a view of its open watches. */
  WatchProgress(
      EtcdCall call, EtcdStream out, WatchQueue queue, NavigableMap<Long, EtcdWatch> watches) {
    this.call = call;
    this.out = out;
    this.queue = queue;
    this.watches = watches;
  }

  void add(EtcdWatch watch) {
    byStart.add(watch);
    if (watch.spec().notifiesProgress() && !notifying) {
      notifying = true;
      notifyAfter(call.progressMillis());
    }
  }

  void remove(EtcdWatch watch) {
    byStart.remove(watch);
  }

  /** Keeps later answers from going back before {@code revision}, where a client would resume. */
  void raiseTo(long revision) {
    revisionMin = Math.max(revisionMin, revision);
  }

  /** Handles a progress request, after a linearizable read has returned {@code revision}. */
  void request(long revision) {
    requests++;
    raiseTo(revision);
    check();
  }

  /** Answers the pending requests, unless a watch has not reached their revision yet. */
  void check() {
    if (requests == 0 || !queue.isEmpty() || out.full()) {
      return; // The last watch that catches up checks again, and so does a drained stream.
    }
    long head = call.coordinator().view().revision();
    long complete = byStart.isEmpty() ? head : call.hub().position();
    long required = Math.max(revisionMin, byStart.isEmpty() ? 0 : byStart.last().after());
    for (int i = 0; i < TURN_MESSAGES && requests > 0 && complete >= required; i++) {
      requests--;
      out.send(complete, WatchResponse.newBuilder().setWatchId(WatchCall.NO_WATCH));
    }
    if (requests > 0 && !checkScheduled) {
      checkScheduled = true;
      call.hub().wake();
      call.after(
          required > head ? FUTURE_MILLIS : BEHIND_MILLIS,
          () -> {
            checkScheduled = false;
            check();
          });
    }
  }

  /** Waits in short intervals, because a timer keeps an ended call in memory. */
  private void notifyAfter(long millis) {
    if (millis > TIMER_MILLIS_MAX) {
      call.after(TIMER_MILLIS_MAX, () -> notifyAfter(millis - TIMER_MILLIS_MAX));
    } else {
      call.after(millis, () -> notifyIdleWatches(Long.MIN_VALUE));
    }
  }

  /**
   * Sends the periodic message for the watches with {@code progress_notify}, from {@code firstId}
   * on.
   */
  private void notifyIdleWatches(long firstId) {
    boolean isCurrent = call.hub().isCurrent();
    Map.Entry<Long, EtcdWatch> next = watches.ceilingEntry(firstId);
    for (int i = 0; i < TURN_MESSAGES && next != null; i++) {
      EtcdWatch watch = next.getValue();
      boolean isDue = watch.spec().notifiesProgress() && !watch.takeHadEvents();
      long complete = watch.completeRevision();
      if (isDue && isCurrent && complete > 0 && !out.full()) {
        out.send(complete, WatchResponse.newBuilder().setWatchId(watch.id()));
      }
      next = watches.higherEntry(watch.id());
    }
    if (next == null) {
      notifyAfter(call.progressMillis());
    } else {
      long nextId = next.getKey();
      call.later(() -> notifyIdleWatches(nextId));
    }
  }
}
