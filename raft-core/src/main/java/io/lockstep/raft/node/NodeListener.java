package io.lockstep.raft.node;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Membership;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.spi.LogStore.Room;
import java.io.IOException;

/**
 * Receives events for metrics and the operator's log. Called on the node's loops; must not block.
 */
public interface NodeListener {
  NodeListener NONE = new NodeListener() {};

  /** Entries were forced. On the log loop. */
  default void forced(long nanos, int entries, long bytes) {}

  /** Entries were applied and published within {@code nanos}. On the apply loop. */
  default void applied(long nanos, int entries) {}

  /** The role, the term or the known leader changed. On the raft loop. */
  default void roleChanged(RaftStatus before, RaftStatus now) {}

  /** This node is no longer the leader of {@code term}. On the raft loop. */
  default void steppedDown(long term, String reason) {}

  /**
   * The node needs a leader before it may serve data, or it may serve data now. On the raft loop.
   */
  default void recoveryChanged(RecoveryStatus status) {}

  /** The membership changed; the change may not be committed yet. On the raft loop. */
  default void membershipChanged(Membership membership) {}

  /** A snapshot of this node's state is durable. On the snapshot loop. */
  default void snapshotTaken(SnapshotMeta meta, long bytes, long nanos) {}

  /**
   * A snapshot could not be written, received or read. The node will try again or take another one.
   * On the snapshot loop or the transport's file thread.
   */
  default void snapshotFailed(IOException reason) {}

  /** The state was replaced by a snapshot from the leader. On the apply loop. */
  default void snapshotInstalled(SnapshotMeta meta, long nanos) {}

  /**
   * Damage on the disk was found, and the node continues without the damaged data. On the thread
   * that opens the storage.
   *
   * @param what the damage and the consequences, for the operator
   */
  default void damaged(String what) {}

  /** A leader has replaced all lost entries; the log ends with {@code last}. On the log loop. */
  default void repaired(EntryId last) {}

  /**
   * This node's state differs from that of a majority, so the node refuses requests. On the raft
   * loop.
   */
  default void stateDiverged(StateDigest own, StateDigest majority) {}

  /** The level of free space on the log's disk changed. On the log loop. */
  default void roomChanged(Room room) {}
}
