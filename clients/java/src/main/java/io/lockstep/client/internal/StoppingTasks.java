package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import io.lockstep.client.Shard;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Follows the tasks of a worker that were told to stop. The state belongs to the event loop. */
final class StoppingTasks {
  private static final long INTERVAL = GuardedTask.REMINDER_INTERVAL.toNanos();

  private static final class Stop {
    final Thread thread;
    final long toldAt;
    volatile long interruptedAt;
    boolean reportedOverdue;
    boolean reportedLost;

    Stop(Thread thread, long toldAt) {
      this.toldAt = toldAt;
      this.interruptedAt = toldAt;
      this.thread = thread;
    }
  }

  private final WorkerLease lease;
  private final Clock clock;
  private final Map<HeldShard, Stop> stops = new ConcurrentHashMap<>();
  private long remindAt = System.nanoTime();

  StoppingTasks(WorkerLease lease) {
    this.lease = lease;
    this.clock = lease.api.settings().clock();
  }

  /** Any thread may call this. */
  void interrupt(HeldShard shard, Thread thread) {
    stops.computeIfAbsent(shard, key -> new Stop(thread, clock.nanos())).interruptedAt =
        clock.nanos();
    thread.interrupt();
  }

  void remove(HeldShard shard) {
    stops.remove(shard);
  }

  /**
   * Interrupts the tasks again after a loss, and logs those that are overdue. Returns the
   * nanoseconds until the next call is due.
   */
  long remind() {
    if (stops.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long now = System.nanoTime();
    if (now - remindAt >= 0) {
      remindAt = now + INTERVAL;
      boolean lost = lease.timer.state() == State.LOST;
      stops.forEach((shard, stop) -> remind(shard, stop, lost));
    }
    return remindAt - now;
  }

  private void remind(HeldShard shard, Stop stop, boolean lost) {
    boolean toldOfDoubt = shard.stopReason().orElse(null) == Shard.StopReason.DOUBT;
    if (lost
        && toldOfDoubt
        && clock.nanos() - stop.interruptedAt >= lease.timer.expiry().timeToStop()) {
      stop.thread.interrupt();
      if (!stop.reportedLost) {
        stop.reportedLost = true;
        lease.api.log.warn(GuardedTask.goesOn("The shard '" + shard.name() + "'"));
      }
    } else if (!lost
        && !stop.reportedOverdue
        && clock.nanos() - stop.toldAt >= shard.ttl().toNanos()) {
      stop.reportedOverdue = true;
      lease.api.log.warn(
          "The task of the shard '%s' has not ended one ttl after its interrupt, so no other worker"
                  .formatted(shard.name())
              + " can take the shard. Loop on stopReason().isEmpty(): isHeld() and check() do not"
              + " show a move.");
    }
  }
}
