package io.lockstep.raft.spi;

import io.lockstep.raft.EntryId;

/**
 * How far a node has come, for its next start. See docs/adr/0030-restart.md.
 *
 * @param committed a committed entry that was durable in this node's log
 * @param accessIndex the state at this index has access rules that are at least as new as any that
 *     this node has published; see {@link StateMachine#accessIndex}
 * @param complete whether {@code accessIndex} covers all earlier runs of the node
 */
public record CommitMark(EntryId committed, long accessIndex, boolean complete) {
  /** The mark of a node that knows nothing about its earlier runs. */
  public static final CommitMark UNKNOWN = new CommitMark(EntryId.NONE, 0, false);

  /** The index that a restarted node must apply before it serves clients. */
  public long requiredIndex() {
    return Math.max(committed.index(), accessIndex);
  }

  public CommitMark withAccessAtLeast(long index) {
    return new CommitMark(committed, Math.max(accessIndex, index), complete);
  }
}
