package io.lockstep.raft.node;

import io.lockstep.raft.Outcome;

/**
 * Receives the outcome of one linearizable read. Exactly one method is called, once. The call is
 * made on a loop of the node or, if the queue is full, on the reading thread. Must not block.
 */
public interface ReadCompletion {
  /** The published state has all writes that the cluster acknowledged before the read began. */
  void current(long index);

  /** The read was not confirmed: {@code NotLeader} or {@code Overloaded}. It may be repeated. */
  void failed(Outcome outcome);
}
