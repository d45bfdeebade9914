package io.lockstep.kv.lock;

import io.lockstep.kv.command.HolderInfo;
import java.util.List;

/**
 * A semaphore, as clients see it.
 *
 * @param limit the total number of permits; 0 if the semaphore has no holders and no waiters,
 *     because the next request then sets the limit
 * @param permitsHeld the number of permits that are held
 * @param holderCount the number of all holders
 * @param holders the first holders, in the order of their tickets
 * @param queueLength the number of all waiters
 * @param queue the first waiters, in the order of the queue
 */
public record SemaphoreView(
    long limit,
    long permitsHeld,
    long holderCount,
    List<PermitHolder> holders,
    long queueLength,
    List<PermitWaiter> queue) {
  public SemaphoreView {
    holders = List.copyOf(holders);
    queue = List.copyOf(queue);
  }

  /**
   * A holder of permits.
   *
   * @param heldForMillis the time since the grant, in cluster time
   */
  public record PermitHolder(HolderInfo holder, long permits, long heldForMillis) {}

  /**
   * A waiter.
   *
   * @param details what it has in common with a waiter for a lock
   * @param permits the number of permits that it waits for
   */
  public record PermitWaiter(LockView.WaiterView details, long permits) {}
}
