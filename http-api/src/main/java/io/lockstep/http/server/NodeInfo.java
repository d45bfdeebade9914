package io.lockstep.http.server;

/**
 * Provides this node's clocks and the node data that every response contains. Callable from any
 * thread.
 */
public interface NodeInfo {
  /** The id of this node. */
  String node();

  /** The id of the leader; {@code none} if this node knows none. */
  String leader();

  /** The revision of this node's published state. */
  long revision();

  /** The last compacted revision. */
  long compactedRevision();

  /** The time of the node's monotonic clock. */
  long nanoTime();

  /** The time of the node's wall clock, in milliseconds since 1970. */
  long wallMillis();
}
