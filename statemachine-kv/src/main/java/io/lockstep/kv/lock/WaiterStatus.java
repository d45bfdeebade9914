package io.lockstep.kv.lock;

import io.lockstep.kv.map.Digest;

/** Whether the client of a waiter is connected, as far as the log shows. */
public sealed interface WaiterStatus {
  /** The time that a node has to confirm that its client is connected, in cluster time. */
  long CONFIRM_MILLIS = 1_000;

  /** No log entry shows that the client is disconnected. */
  record Connected() implements WaiterStatus {}

  /**
   * The client disconnected, or was not confirmed in time. The lock is granted to other waiters.
   *
   * @param index the index of the log entry that marked the waiter as disconnected
   */
  record Disconnected(long index) implements WaiterStatus {}

  /**
   * The waiter is next in the queue. It is granted the lock when its node confirms that the client
   * is connected.
   *
   * @param index the index of the log entry that began the confirmation
   * @param untilMillis the last moment of cluster time at which the node can confirm
   */
  record Confirming(long index, long untilMillis) implements WaiterStatus {}

  /**
   * Adds the status to {@code digest}. A connected waiter adds nothing, so its hash is the same as
   * in the first release.
   */
  default void addTo(Digest digest) {
    switch (this) {
      case Connected connected -> {}
      case Disconnected(long index) -> digest.add(-1).add(index);
      case Confirming(long index, long untilMillis) -> digest.add(index).add(untilMillis);
    }
  }
}
