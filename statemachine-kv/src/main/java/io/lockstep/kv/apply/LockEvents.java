package io.lockstep.kv.apply;

import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ElectionChange;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.kv.watch.LockTimes.Outcome;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Creates the events of locks, elections and semaphores, for changes and for the initial state of a
 * watch.
 */
final class LockEvents {
  private LockEvents() {}

  /**
   * The event that reports a changed grant or a changed queue of {@code lock}.
   *
   * @param ordinal the position among the events of the revision, from 0
   * @param lock the lock after the change
   * @param grant the grant to report; null if no client holds the lock
   * @param reason why the grant was forced to end; empty if it was not
   */
  static Event of(
      long revision,
      int ordinal,
      LockChange change,
      Lock lock,
      @Nullable Grant grant,
      String reason,
      @Nullable LockTimes times) {
    return switch (lock.name().kind()) {
      case LOCK -> ofLock(revision, ordinal, change, lock, grant, reason, times);
      case ELECTION ->
          ofElection(
              revision,
              ordinal,
              switch (change) {
                case ACQUIRED -> ElectionChange.ELECTED;
                case RELEASED, EXPIRED, FORCED -> ElectionChange.VACANT;
                case QUEUE -> ElectionChange.CANDIDATES;
              },
              lock,
              grant,
              times);
      case SEMAPHORE -> ofSemaphore(revision, ordinal, change, lock, grant, times);
    };
  }

  static Event ofElection(
      long revision,
      int ordinal,
      ElectionChange change,
      Lock lock,
      @Nullable Grant grant,
      @Nullable LockTimes times) {
    return new Event.OfElection(
        revision,
        ordinal,
        change,
        lock.name().text(),
        grant == null ? 0 : grant.token(),
        grant == null ? "" : grant.request().owner(),
        grant == null ? null : grant.lease(),
        change.hasValue() && grant != null ? grant.request().value() : Bytes.EMPTY,
        lock.queue().size(),
        times);
  }

  private static Event ofSemaphore(
      long revision,
      int ordinal,
      LockChange change,
      Lock lock,
      @Nullable Grant grant,
      @Nullable LockTimes times) {
    return new Event.OfSemaphore(
        revision,
        ordinal,
        change,
        lock.name().text(),
        grant == null ? 0 : grant.token(),
        grant == null ? "" : grant.request().owner(),
        grant == null ? null : grant.lease(),
        grant == null ? 0 : grant.request().permits().count(),
        lock.grants().permits(),
        lock.queue().size(),
        times);
  }

  private static Event ofLock(
      long revision,
      int ordinal,
      LockChange change,
      Lock lock,
      @Nullable Grant grant,
      String reason,
      @Nullable LockTimes times) {
    return new Event.OfLock(
        revision,
        ordinal,
        change,
        lock.name().text(),
        grant == null ? LockMode.EXCLUSIVE : grant.request().mode(),
        grant == null ? 0 : grant.token(),
        grant == null ? "" : grant.request().owner(),
        grant == null ? null : grant.lease(),
        lock.queue().size(),
        reason,
        times);
  }

  static LockTimes timesOfEnd(Grant grant, GrantEnd end, long now) {
    Outcome outcome =
        switch (end) {
          case RELEASED -> Outcome.RELEASED;
          case EXPIRED -> Outcome.EXPIRED;
          case FORCED -> Outcome.FORCED;
          case REVOKED -> Outcome.REVOKED;
        };
    return new LockTimes(outcome, grant.waitedMillis(), now - grant.sinceMillis(), "");
  }
}
