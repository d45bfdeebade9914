package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.SnapshotOptions;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the log after a snapshot was taken, and installs snapshots from the leader (thesis 5).
 */
class Snapshots {
  /** The log's size is sampled about this many times within each limit in bytes. */
  private static final int SAMPLES = 16;

  private final RaftLog log;
  private final MembershipHistory memberships;
  private final Outbox outbox;
  private final ApplyPipeline applying;
  private final SnapshotOptions options;
  private final LogSizes sizes;

  private Effect.@Nullable RestoreSnapshot restoring;

  Snapshots(RaftContext member) {
    this.log = member.log;
    this.memberships = member.memberships;
    this.outbox = member.outbox;
    this.applying = member.applying;
    this.options = member.options.snapshots();
    long smallerLimit = Math.min(options.entryBytesMax(), options.catchUpBytesMax());
    this.sizes = new LogSizes(log, smallerLimit / SAMPLES);
  }

  /** Entries were appended. */
  void appended() {
    sizes.appended();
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
    long firstWithinLimit = sizes.firstWithin(log.lastIndex(), options.catchUpBytesMax());
    long keptAnyway = Math.min(firstKept(meta.last().index(), tight), log.flushed() + 1);
    long firstKept = Math.min(keptAnyway, Math.max(wanted, firstWithinLimit));
    if (firstKept > log.start().index() + 1) {
      log.compactTo(firstKept);
      sizes.compacted();
      outbox.add(new Effect.CompactLog(firstKept));
    }
  }

  /**
   * Compacts the log up to the newest snapshot. The disk is asked even if the log begins there
   * already, because it may have kept a segment that was the current one then.
   */
  void diskShort() {
    if (restoring != null) {
      return;
    }
    long firstKept = Math.min(log.snapshotIndex(), log.flushed()) + 1;
    if (firstKept > log.start().index() + 1) {
      log.compactTo(firstKept);
      sizes.compacted();
    }
    outbox.add(new Effect.CompactLog(firstKept));
  }

  /**
   * The first index to keep if no follower needs an earlier one. The kept entries need not be in
   * memory: a leader reads them from its disk.
   */
  private long firstKept(long snapshotIndex, boolean tight) {
    long next = snapshotIndex + 1;
    if (tight) {
      return next;
    }
    return Math.max(
        next - options.tailEntries(), sizes.firstWithin(snapshotIndex, options.entryBytesMax()));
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
    sizes.compacted();
    if (restore.keepsLog()) {
      memberships.compactTo(meta.last().index());
    } else {
      memberships.restore(meta.last().index(), meta.membership());
    }
    applying.restored(meta.last().index(), nextDueMillis);
  }
}
