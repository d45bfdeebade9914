package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.SnapshotOptions;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the log after a snapshot was taken, and installs snapshots from the leader (thesis 5).
 */
class Snapshots {
  /**
   * The approximate number of marks per {@link SnapshotOptions#catchUpBytesMax} bytes of entries.
   */
  private static final int MARKS = 16;

  private final RaftLog log;
  private final MembershipHistory memberships;
  private final Outbox outbox;
  private final ApplyPipeline applying;
  private final SnapshotOptions options;

  /**
   * Sampled log positions, oldest first. {@link #addMark} uses them to convert a byte limit to an
   * index.
   */
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  private Effect.@Nullable RestoreSnapshot restoring;

  /** A sample of the last log index and of the total bytes appended up to that point. */
  private record Mark(long lastIndex, long weightAppended) {}

  Snapshots(RaftContext member) {
    this.log = member.log;
    this.memberships = member.memberships;
    this.outbox = member.outbox;
    this.applying = member.applying;
    this.options = member.options.snapshots();
    marks.add(new Mark(log.lastIndex(), log.weightAppended()));
  }

  /** Entries were appended. */
  void appended() {
    long bytesSinceMark = log.weightAppended() - marks.getLast().weightAppended();
    if (bytesSinceMark > options.catchUpBytesMax() / MARKS) {
      addMark();
    }
  }

  /**
   * Whether a snapshot is being installed. Meanwhile the node appends nothing and starts no
   * election.
   */
  boolean restoring() {
    return restoring != null;
  }

  /**
   * Compacts the log after a snapshot of this node's state became durable. Keeps the most recent
   * entries.
   *
   * @param tight whether the log has too many segments. If so, entries that the snapshot covers are
   *     kept only if a follower needs them
   * @param wanted the lowest index that an active follower needs; {@link Long#MAX_VALUE} for none.
   *     The log keeps the entries from there on, unless they exceed {@link
   *     SnapshotOptions#catchUpBytesMax}
   */
  void stored(SnapshotMeta meta, boolean tight, long wanted) {
    if (restoring != null || meta.last().index() <= log.snapshotIndex()) {
      return;
    }
    log.snapshotStored(meta);
    memberships.compactTo(meta.last().index());
    long firstWithinLimit = addMark() + 1;
    long keptAnyway = Math.min(firstKept(meta.last().index(), tight), log.flushed() + 1);
    long firstKept = Math.min(keptAnyway, Math.max(wanted, firstWithinLimit));
    if (firstKept > log.start().index() + 1) {
      log.compactTo(firstKept);
      outbox.add(new Effect.CompactLog(firstKept));
    }
  }

  /** The first index to keep if no follower needs an earlier one. */
  long firstKept(long snapshotIndex, boolean tight) {
    long next = snapshotIndex + 1;
    return tight ? next : Math.min(next, Math.max(next - options.tailEntries(), log.tailFirst()));
  }

  /**
   * Adds a mark, and returns the lowest marked index after which at most {@link
   * SnapshotOptions#catchUpBytesMax} bytes of entries were appended.
   */
  private long addMark() {
    long weight = log.weightAppended();
    marks.add(new Mark(log.lastIndex(), weight));
    while (weight - marks.getFirst().weightAppended() > options.catchUpBytesMax()) {
      marks.removeFirst();
    }
    return marks.getFirst().lastIndex();
  }

  /**
   * Installs a snapshot that was received from the leader, if it is newer than this node's state.
   */
  void received(SnapshotMeta meta) {
    if (restoring != null || meta.last().index() <= log.committed()) {
      return;
    }
    Effect.RestoreSnapshot restore = new Effect.RestoreSnapshot(meta, keepsLog(meta.last()));
    restoring = restore;
    applying.pause();
    outbox.add(restore);
  }

  /** Whether the entries after the snapshot stay in the log (thesis 5.3). */
  boolean keepsLog(EntryId last) {
    return log.holds(last);
  }

  /** The snapshot is durable, and reads see its state. */
  void restored(SnapshotMeta meta, long nextDueMillis) {
    Effect.RestoreSnapshot restore =
        Invariant.present(restoring, "a snapshot was restored although none was requested");
    Invariant.check(restore.meta().equals(meta), "the restored snapshot must be the requested one");
    restoring = null;
    log.restored(meta, restore.keepsLog());
    if (restore.keepsLog()) {
      memberships.compactTo(meta.last().index());
    } else {
      memberships.restore(meta.last().index(), meta.membership());
    }
    applying.restored(meta.last().index(), nextDueMillis);
  }
}
