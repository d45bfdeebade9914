package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.RaftOptions;
import java.util.List;

/**
 * Passes committed entries to the state machine, in order. A window limits how much may be in
 * flight, that is, passed on but not yet applied.
 */
final class ApplyPipeline {
  private static final int BATCHES_MAX = 64;

  private final RaftLog log;
  private final Outbox outbox;
  private final RaftOptions options;
  private final Inflights window;
  private long sentTo;

  /** The index from which entries are being read from disk; 0 for none. */
  private long readFrom;

  private boolean paused;
  private long nextDueMillis = Long.MAX_VALUE;

  ApplyPipeline(RaftLog log, Outbox outbox, RaftOptions options) {
    this.log = log;
    this.outbox = outbox;
    this.options = options;
    this.window = new Inflights(BATCHES_MAX, options.applyBytesMax());
    this.sentTo = log.applied();
  }

  /** The cluster time after which the next lease or timer of the applied state expires. */
  long nextDueMillis() {
    return nextDueMillis;
  }

  void advance() {
    while (sentTo < log.committed() && !window.full() && readFrom == 0 && !paused) {
      long from = sentTo + 1;
      if (from < log.tailFirst()) {
        readFrom = from;
        long end = Math.min(log.tailFirst(), log.committed() + 1);
        outbox.add(new Effect.ReadLog(from, end, batchBytesMax()));
      } else {
        send(log.slice(from, log.committed() + 1, batchBytesMax()));
      }
    }
  }

  /**
   * Passes on entries that were read from disk. They may come from a read for a follower that
   * started at the same index. Such a read may include uncommitted entries, which are left out.
   */
  void logRead(long from, List<Entry> entries) {
    if (readFrom == from) {
      readFrom = 0;
      long count = log.committed() - from + 1;
      send(entries.size() <= count ? entries : entries.subList(0, (int) count));
      advance();
    }
  }

  void applied(long index, long nextDueMillis) {
    log.appliedTo(index);
    this.nextDueMillis = nextDueMillis;
    window.freeTo(index);
    advance();
  }

  /** Stops passing on entries, because a snapshot is about to replace the state. */
  void pause() {
    paused = true;
    readFrom = 0;
  }

  /** A snapshot up to {@code index} has replaced the state. Continues with the next entry. */
  void restored(long index, long nextDueMillis) {
    paused = false;
    sentTo = index;
    this.nextDueMillis = nextDueMillis;
    window.freeTo(index);
    advance();
  }

  private void send(List<Entry> entries) {
    long weight = 0;
    for (Entry entry : entries) {
      weight += entry.weightBytes();
    }
    sentTo = entries.getLast().index();
    Invariant.check(
        sentTo <= log.committed(),
        "only committed entries may be applied (3.5)",
        sentTo,
        log.committed());
    window.add(sentTo, weight);
    outbox.add(new Effect.Apply(entries));
  }

  private int batchBytesMax() {
    return Math.min(options.appendBytesMax(), options.applyBytesMax());
  }
}
