package io.lockstep.zookeeper.session;

import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Replies;

/**
 * Answers the pings of a connection, and keeps its session alive while the node makes its requests
 * wait. Owned by the loop.
 */
final class Pings {
  private final SessionLease lease;
  private final Outbox outbox;
  private final ProtocolStats stats;
  private long waiting;
  private long oldestNanos;
  private boolean isBusy;
  private long busySinceNanos;

  Pings(SessionLease lease, Outbox outbox, ProtocolStats stats) {
    this.lease = lease;
    this.outbox = outbox;
    this.stats = stats;
  }

  void arrived(long nowNanos) {
    oldestNanos = waiting++ == 0 ? nowNanos : oldestNanos;
  }

  /** Answers the pings whose renewal is committed. They overtake all other requests. */
  void answer(long nowNanos) {
    for (; waiting > 0 && lease.mayAnswerPing(oldestNanos) && !outbox.isBacklogged(); waiting--) {
      outbox.add(Replies.ping(outbox.lastZxid()));
      stats.answered(OpCode.PING, nowNanos - oldestNanos);
    }
  }

  /**
   * A client does not ping while it sends other requests, and the node does not see the pings of a
   * socket that it does not read. Such a client gets the answer to a ping before it would give up.
   *
   * @param hasWaiting whether requests wait, in the node or in the socket
   */
  void answerUnseen(boolean hasWaiting, long lastWriteNanos, long nowNanos) {
    busySinceNanos = isBusy ? busySinceNanos : nowNanos;
    isBusy = hasWaiting;
    if (isBusy
        && waiting == 0
        && outbox.isEmpty()
        && nowNanos - busySinceNanos >= lease.timeoutNanos / 6
        && nowNanos - lastWriteNanos >= lease.timeoutNanos / 2) {
      outbox.add(Replies.ping(outbox.lastZxid()));
    }
  }
}
