package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.PoolExhausted;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.IdLayout;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.primitive.WorkerPool;
import io.lockstep.kv.primitive.WorkerPool.Reservation;
import io.lockstep.kv.primitive.WorkerPool.Slot;
import io.lockstep.kv.primitive.WorkerTable;
import io.lockstep.kv.primitive.WorkerTable.Held;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * Commands for worker ids. A lease gets a free number of a pool, and holds the number while the
 * lease is alive.
 *
 * <p>Holders put timestamps into the ids that they generate. From {@link Level#TENTH} on, the grant
 * and each renewal record a limit for these, and the next holder begins above it. The limit is
 * {@link #reach} after the number's time, which follows the cluster's wall time but never goes
 * back. So no clock of a client affects it.
 */
final class WorkerCommands {
  /** How many free numbers a request examines for one whose limit has passed. */
  private static final int CANDIDATES_MAX = 1_024;

  private WorkerCommands() {}

  static Result lease(Draft draft, LeaseWorkerId request) {
    if (KeyCommands.nameLengthInvalid(request.name())) {
      return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
    }
    Failure refusal = LeaseCommands.ttlRefusal(draft, request.ttlMillis());
    if (refusal != null) {
      return refusal;
    }
    WorkerPool pool = draft.workers.pool(request.name(), request.bits());
    if (pool.bits() != request.bits()) {
      return new SizeDiffers(request.bits(), pool.bits());
    }
    IdLayout stored = pool.layout();
    if (stored != null && request.layout() != null && !stored.equals(request.layout())) {
      return new Failure.LayoutDiffers(stored);
    }
    WorkerPool current = endQuarantines(draft, request.name(), pool);
    int number = current.leastFree();
    if (number < 0) {
      Reservation first = current.firstReserved();
      long wait = first == null ? 0 : first.untilMillis() - draft.now + 1;
      return new PoolExhausted(current.size(), wait);
    }
    if (draft.level >= Level.TENTH) {
      number = soonestUsable(draft, current, wallMillis(draft, request));
    }
    long growth = WorkerTable.growth(request.name(), current, number) + Lease.WEIGHT_BYTES;
    refusal = draft.growthRefusal(growth);
    return refusal == null
        ? grant(draft, request, stored == null ? current.with(request.layout()) : current, number)
        : refusal;
  }

  /** How far a new limit lies ahead. A restore must know that for the leases that it lacks. */
  private static long reach(Draft draft, Lease lease) {
    return draft.level >= Level.ELEVENTH
        ? Math.min(lease.ttlMillis(), WorkerPool.LIMIT_AHEAD_MILLIS_MAX)
        : lease.ttlMillis();
  }

  /** A clock that is behind the last restore must not make a holder wait until it gets there. */
  private static long wallMillis(Draft draft, LeaseWorkerId request) {
    return Math.max(restoredMillis(draft), Math.max(request.wallMillis(), draft.wallMillis));
  }

  private static long restoredMillis(Draft draft) {
    return draft.level >= Level.TENTH ? draft.sequencesAndFences.firstValues().restoredMillis() : 0;
  }

  /** The limit of a number that is not in the state. A replaced cluster may have leased it. */
  private static long firstLimit(Draft draft) {
    long restored = restoredMillis(draft);
    return restored == 0 ? 0 : restored + WorkerPool.LOST_LIMITS_MILLIS;
  }

  /**
   * Returns the smallest free number whose limit has passed, so that its holder need not wait. If
   * there is none, returns the one whose limit passes first. The pool must have a free number.
   */
  private static int soonestUsable(Draft draft, WorkerPool pool, long wall) {
    int soonest = -1;
    long shortestWait = Long.MAX_VALUE;
    int left = CANDIDATES_MAX;
    for (int number : pool.free().keys()) {
      if (left-- == 0) {
        break;
      }
      draft.meter.search(1);
      Slot slot = pool.slots().require(number);
      long wait = slot.limitMillis() - Math.max(wall, slot.wallMillisMax(draft.now));
      if (wait <= 0) {
        return number;
      }
      if (wait < shortestWait) {
        soonest = number;
        shortestWait = wait;
      }
    }
    return pool.slots().size() < pool.size() ? pool.slots().size() : soonest;
  }

  private static Result grant(Draft draft, LeaseWorkerId request, WorkerPool pool, int number) {
    LeaseId id = new LeaseId(draft.index, request.nonce());
    Lease lease = draft.newLease(id, request.ttlMillis(), LeaseKind.PLAIN, List.of());
    draft.leases = draft.leases.with(lease);
    Slot before = pool.slot(number);
    long wall = wallMillis(draft, request);
    long wallMax = before == null ? wall : Math.max(wall, before.wallMillisMax(draft.now));
    long earlierLimit = before == null ? firstLimit(draft) : before.limitMillis();
    long limit = draft.level >= Level.TENTH ? wallMax + reach(draft, lease) : 0;
    long term = draft.wallMillis > 0 ? draft.term : 0;
    Slot slot = new Slot(id, wallMax, draft.now, 0, Math.max(earlierLimit, limit), term);
    draft.workers = draft.workers.put(request.name(), pool, number, slot);
    long used = draft.rules.usedUpTo(wall, wallMax, earlierLimit);
    return new WorkerLeased(
        id, number, used, limit, lease.ttlMillis(), lease.expiresInMillis(draft.now));
  }

  /** The limit that {@link #recordTime} has just recorded for a lease; 0 if there is none. */
  static long maxTimestamp(Draft draft, Lease lease) {
    Held held = draft.level >= Level.TENTH ? draft.workers.heldBy(lease.id()) : null;
    return held == null
        ? 0
        : draft.workers.pool(held.pool(), 0).slots().require(held.number()).wallMillisMax()
            + reach(draft, lease);
  }

  /**
   * Records the cluster's wall time and the limit when the lease of a worker id is renewed,
   * released or revoked. Does nothing for other leases. The limit also rises at the end, which
   * covers a holder that ignores it, as long as its clock is less than {@link #reach} ahead.
   *
   * <p>Below {@link Level#TENTH}, only a new term sets the limit: the holder may have generated ids
   * while there was no leader. Neither clock bounds those timestamps: cluster time stops without a
   * leader, and a wall clock can be set back. But a holder stops within one TTL of its last
   * response, so this method uses the last recorded time plus the TTL as the upper bound.
   */
  static void recordTime(Draft draft, Lease lease) {
    boolean hasLimits = draft.level >= Level.TENTH;
    Held held = hasLimits || draft.wallMillis > 0 ? draft.workers.heldBy(lease.id()) : null;
    if (held == null) {
      return;
    }
    WorkerPool pool = draft.workers.pool(held.pool(), 0);
    Slot before = pool.slots().require(held.number());
    long leaderless = before.term() == draft.term ? 0 : before.wallMillisMax() + lease.ttlMillis();
    long wallMax = Math.max(draft.wallMillis, before.wallMillisMax(draft.now));
    long limit =
        Math.max(before.limitMillis(), hasLimits ? wallMax + reach(draft, lease) : leaderless);
    Slot after = new Slot(lease.id(), wallMax, draft.now, 0, limit, draft.term);
    draft.workers = draft.workers.put(held.pool(), pool, held.number(), after);
  }

  /**
   * Removes a pool. Refused while a number is leased or in quarantine, because a new pool with the
   * same name could lease it to a second holder.
   */
  static Result remove(Draft draft, Bytes name) {
    WorkerPool pool = draft.workers.pool(name, 0);
    if (pool.slots().isEmpty()) {
      return new NameNotFound();
    }
    WorkerPool current = endQuarantines(draft, name, pool);
    int inUse = current.slots().size() - current.free().size();
    if (inUse > 0) {
      Reservation last = current.reserved().lastKey();
      boolean someAreLeased = current.reserved().size() < inUse;
      return new NameInUse(
          inUse, last == null || someAreLeased ? 0 : last.untilMillis() - draft.now + 1);
    }
    draft.workers = draft.workers.without(name);
    return new Done();
  }

  /** Frees the numbers whose quarantine is over. */
  private static WorkerPool endQuarantines(Draft draft, Bytes name, WorkerPool pool) {
    WorkerPool current = pool;
    Reservation first = current.firstReserved();
    while (first != null && draft.rules.due(draft.now, first.untilMillis())) {
      draft.meter.change(1);
      current = current.withoutReservation(first);
      draft.workers = draft.workers.with(name, current);
      first = current.firstReserved();
    }
    return current;
  }

  /**
   * Frees the number of a lease that ends. If the lease expired, the number first stays in
   * quarantine for one TTL.
   */
  static void release(Draft draft, Lease lease, LeaseEnd end) {
    if (end != LeaseEnd.EXPIRED) {
      recordTime(draft, lease);
    }
    Held held = draft.workers.heldBy(lease.id());
    if (held == null) {
      return;
    }
    WorkerPool pool = draft.workers.pool(held.pool(), 0);
    long quarantinedUntil =
        end == LeaseEnd.EXPIRED ? draft.rules.reservedUntil(draft.now, lease.ttlMillis()) : 0;
    Slot after = pool.slots().require(held.number()).free(quarantinedUntil);
    draft.workers = draft.workers.put(held.pool(), pool, held.number(), after);
  }
}
