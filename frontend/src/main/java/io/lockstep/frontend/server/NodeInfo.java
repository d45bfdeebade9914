package io.lockstep.frontend.server;

import org.jspecify.annotations.Nullable;

/**
 * Provides this node's clocks and the node data that every response contains. Callable from any
 * thread.
 */
public interface NodeInfo {
  /** See {@link #epoch}. */
  long UNKNOWN_EPOCH = -1;

  /** The id of this node. */
  String node();

  /** The id of the leader; {@code none} if this node knows none. */
  String leader();

  /** Whether this node has been without a leader for longer than an election takes. */
  default boolean hasLostLeader() {
    return false;
  }

  /** See {@code Coordinator.isLoading}. */
  default boolean isLoading() {
    return false;
  }

  /** The nodes to which one client should move; null if it should stay. */
  default @Nullable String takeMove() {
    return null;
  }

  /** The id of the cluster; null while the node has not found its cluster. */
  @Nullable String cluster();

  /**
   * The epoch of the cluster: 0, or a greater number after each restore. It is {@link
   * #UNKNOWN_EPOCH} until the node has applied an entry or a snapshot.
   */
  long epoch();

  /** The revision of this node's published state. */
  long revision();

  /** The last compacted revision. */
  long compactedRevision();

  /** The time of the node's monotonic clock. */
  long nanoTime();

  /** The time of the node's wall clock, in milliseconds since 1970. */
  long wallMillis();
}
