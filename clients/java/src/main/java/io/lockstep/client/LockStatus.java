package io.lockstep.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The holders and the queue of a lock, at the time of a read.
 *
 * @param holders at most 1,000; empty if the lock is free
 * @param holderCount the number of all holders
 * @param queue the first 1,000 waiters, in the order in which they get the lock
 * @param queueLength the number of all waiters
 */
public record LockStatus(
    List<HolderInfo> holders, long holderCount, List<Waiter> queue, long queueLength) {
  /**
   * A request in the queue.
   *
   * @param owner the name that its client gave
   * @param user its user, if there is one
   * @param shared whether it asks for a shared lock
   * @param waitingFor the time since it joined the queue
   */
  public record Waiter(String owner, Optional<String> user, boolean shared, Duration waitingFor) {}
}
