package io.lockstep.kv.lock;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.map.Digest;

/**
 * An acquire request that waits for a lock. All requests of one lease for the same lock share one
 * {@link Waiter}, which stays in the queue until the last of them ends.
 *
 * @param nonce the nonce of the acquire command
 * @param deadlineMillis the cluster time after which the request times out
 * @param server the node to which the client is connected
 * @param keepWaiting whether the request continues to wait if {@code server} goes silent (see
 *     {@link TicketIndex})
 * @param queueTtlMillis how long the request stays queued after each poll of its ticket; 0 if it
 *     does not depend on polls
 * @param confirmable whether {@code server} can confirm that the client is connected
 */
public record WaitingRequest(
    long nonce,
    long deadlineMillis,
    Server server,
    boolean keepWaiting,
    long queueTtlMillis,
    boolean confirmable) {
  /** The maximum number of requests that share one waiter or grant. */
  public static final int COUNT_MAX = 16;

  /** An acquire request that begins to wait at {@code clusterTimeMillis}. */
  public static WaitingRequest of(LockAcquire acquire, long clusterTimeMillis) {
    return new WaitingRequest(
        acquire.nonce(),
        clusterTimeMillis + acquire.ticketWaitMillis(),
        acquire.server(),
        acquire.keepWaiting(),
        acquire.queueTtlMillis(),
        acquire.confirmable());
  }

  /** Whether the request ends if {@code node} goes silent. */
  public boolean endsWith(Server node) {
    return !keepWaiting && server.equals(node);
  }

  WaitingRequest polled(long clusterTimeMillis) {
    return queueTtlMillis == 0
        ? this
        : new WaitingRequest(
            nonce,
            Math.max(deadlineMillis, clusterTimeMillis + queueTtlMillis),
            server,
            keepWaiting,
            queueTtlMillis,
            confirmable);
  }

  void addTo(Digest digest) {
    digest.add(nonce).add(deadlineMillis).addNullable(server).add(keepWaiting).add(queueTtlMillis);
    if (confirmable) {
      digest.add(true);
    }
  }
}
