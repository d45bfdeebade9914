package io.lockstep.kv.lock;

import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lock or an election, as clients see it. Times are in cluster time.
 *
 * @param mode the mode in which the lock is held; exclusive if the lock is free
 * @param holder the holder whose lease expires last; null if the lock is free
 * @param heldForMillis the time since the grant to {@code holder}; 0 if the lock is free
 * @param value the latest value that the leader of an election has published; else empty
 * @param holderCount the number of all holders
 * @param holders the first holders, in the order of their tickets
 * @param queueLength the number of all waiters
 * @param queue the first waiters, in the order of the queue
 * @param past the last grants that ended, in the order in which they ended
 * @param opensInMillis the remaining time of the lock delay; 0 without a delay
 */
public record LockView(
    LockName name,
    LockMode mode,
    @Nullable HolderInfo holder,
    long heldForMillis,
    Bytes value,
    long holderCount,
    List<HolderInfo> holders,
    long queueLength,
    List<WaiterView> queue,
    List<PastGrant> past,
    long opensInMillis) {
  public LockView {
    holders = List.copyOf(holders);
    queue = List.copyOf(queue);
    past = List.copyOf(past);
  }

  /**
   * A waiter.
   *
   * @param lease the lease that waits; null if the lease will be created when the lock is granted
   * @param ageMillis the time since it was queued
   * @param priority the priority of a candidate in an election; else 0
   * @param requests the nonces of the acquire requests that wait for this grant
   * @param disconnected whether the client is disconnected. The lock is granted to other waiters
   *     until the client is connected again
   */
  public record WaiterView(
      TicketId ticket,
      LockMode mode,
      String owner,
      @Nullable LeaseId lease,
      long ageMillis,
      int priority,
      long remainingWaitMillis,
      List<Long> requests,
      boolean disconnected) {
    public WaiterView {
      requests = List.copyOf(requests);
    }
  }
}
