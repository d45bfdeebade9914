package io.lockstep.sim;

import io.lockstep.raft.sim.check.LockSafety;
import io.lockstep.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks the minimum timestamp that each worker gets with its id. Assumes that a worker uses every
 * timestamp that its clock shows while the holder's rule lets it rely on the id.
 */
final class WorkerTimes {
  /** The property that is checked. */
  static final String PROPERTY =
      "a worker uses no time that an earlier holder of its number has used";

  /**
   * The most that a time to live can differ from true time, because cluster time follows the
   * leader's clock.
   */
  private static final long SLACK_MILLIS = 200;

  private final WorldClock world;
  private final List<Worker> workers = new ArrayList<>();

  private record Worker(Hold hold, long minTimestampMillis) {
    LockSafety.Grant grant() {
      return hold.grant();
    }
  }

  WorkerTimes(WorldClock world) {
    this.world = world;
  }

  void leased(Hold hold, long minTimestampMillis) {
    workers.add(new Worker(hold, minTimestampMillis));
  }

  /**
   * Throws {@link Violation} if a worker may use a time that an earlier holder of its id has used.
   */
  void check() {
    workers.sort(
        Comparator.comparing((Worker worker) -> worker.hold.lock)
            .thenComparingLong(worker -> worker.hold.token));
    Worker before = null;
    long used = 0;
    for (Worker worker : workers) {
      if (before == null || !before.hold.lock.equals(worker.hold.lock)) {
        used = 0;
      }
      if (worker.minTimestampMillis + SLACK_MILLIS < used) {
        throw new Violation(
            PROPERTY,
            worker.grant()
                + " from "
                + worker.minTimestampMillis
                + " on, but "
                + used
                + " was used");
      }
      LockSafety.Grant grant = worker.grant();
      if (grant.grantedAt() < grant.safeUntil()) {
        used = Math.max(used, world.latest(grant.grantedAt(), grant.safeUntil()));
      }
      before = worker;
    }
  }
}
