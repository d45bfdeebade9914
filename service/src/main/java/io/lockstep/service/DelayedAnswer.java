package io.lockstep.service;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.Transport;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An answer to a forwarded request that this node could not send, because its connection to the
 * requesting node is down or full. This task sends the answer as soon as it can, because a client
 * of that node is waiting for it.
 */
final class DelayedAnswer implements Sweeper.Task {
  private final Transport transport;
  private final NodeId to;
  private final Bytes answer;
  private final long deadlineNanos;
  private final AtomicLong keptBytes;

  /**
   * Creates the task for an answer that nobody needs after {@code deadlineNanos}.
   *
   * @param keptBytes the size of all delayed answers, which includes this one until the task ends
   */
  DelayedAnswer(
      Transport transport, NodeId to, Bytes answer, long deadlineNanos, AtomicLong keptBytes) {
    this.transport = transport;
    this.to = to;
    this.answer = answer;
    this.deadlineNanos = deadlineNanos;
    this.keptBytes = keptBytes;
    keptBytes.addAndGet(answer.length());
  }

  @Override
  public boolean sweep(long nowNanos) {
    boolean done =
        nowNanos - deadlineNanos >= 0
            || transport.connected(to) && transport.sendService(to, answer);
    if (done) {
      keptBytes.addAndGet(-answer.length());
    }
    return done;
  }
}
