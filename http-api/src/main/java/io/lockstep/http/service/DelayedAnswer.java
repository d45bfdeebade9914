package io.lockstep.http.service;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.Transport;

/**
 * An answer to a forwarded request that this node could not send, because it has no outgoing
 * connection to the requesting node. This task sends the answer as soon as that connection is up,
 * because a client of that node is waiting for it.
 */
final class DelayedAnswer implements Sweeper.Task {
  private final Transport transport;
  private final NodeId to;
  private final Bytes answer;
  private final long deadlineNanos;

  /** Creates the task for an answer that nobody needs after {@code deadlineNanos}. */
  DelayedAnswer(Transport transport, NodeId to, Bytes answer, long deadlineNanos) {
    this.transport = transport;
    this.to = to;
    this.answer = answer;
    this.deadlineNanos = deadlineNanos;
  }

  @Override
  public boolean sweep(long nowNanos) {
    return nowNanos - deadlineNanos >= 0
        || transport.connected(to) && transport.sendService(to, answer);
  }
}
