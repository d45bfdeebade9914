package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.PoolExhausted;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.LeaseId;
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
 * Commands for worker ids. A lease gets the smallest free number of a pool, and holds the number
 * while the lease is alive.
 */
final class WorkerCommands {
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
    WorkerPool current = endQuarantines(draft, request.name(), pool);
    int number = current.leastFree();
    if (number < 0) {
      Reservation first = current.firstReserved();
      long wait = first == null ? 0 : first.untilMillis() - draft.now + 1;
      return new PoolExhausted(current.size(), wait);
    }
    long growth = WorkerTable.growth(request.name(), current, number) + Lease.WEIGHT_BYTES;
    refusal = draft.growthRefusal(growth);
    return refusal == null ? grant(draft, request, current, number) : refusal;
  }

  private static Result grant(Draft draft, LeaseWorkerId request, WorkerPool pool, int number) {
    LeaseId id = new LeaseId(draft.index, request.nonce());
    Lease lease = draft.newLease(id, request.ttlMillis(), LeaseKind.PLAIN, List.of());
    draft.leases = draft.leases.with(lease);
    Slot before = pool.slot(number);
    long wall = Math.max(request.wallMillis(), draft.wallMillis);
    long wallMax = before == null ? wall : Math.max(wall, before.wallMillisMax(draft.now));
    long leaderless = before == null ? 0 : before.leaderlessMillis();
    long term = draft.wallMillis > 0 ? draft.term : 0;
    Slot slot = new Slot(id, wallMax, draft.now, 0, leaderless, term);
    draft.workers = draft.workers.put(request.name(), pool, number, slot);
    long used = draft.rules.usedUpTo(wall, wallMax, leaderless);
    return new WorkerLeased(id, number, used, lease.ttlMillis(), lease.expiresInMillis(draft.now));
  }

  /**
   * Records the leader's wall-clock time when the lease of a worker id is renewed, released or
   * revoked. Does nothing for other leases. Holders put timestamps into the ids that they generate,
   * and the next holder must start after the recorded time.
   *
   * <p>If the term has changed, the holder may have generated ids while there was no leader.
   * Neither clock bounds those timestamps: cluster time stops without a leader, and a wall clock
   * can be set back. But a holder stops within one TTL of its last response, so this method uses
   * the last recorded time plus the TTL as the upper bound.
   */
  static void recordTime(Draft draft, Lease lease) {
    Held held = draft.wallMillis == 0 ? null : draft.workers.heldBy(lease.id());
    if (held == null) {
      return;
    }
    WorkerPool pool = draft.workers.pool(held.pool(), 0);
    Slot before = pool.slots().require(held.number());
    long leaderless = before.term() == draft.term ? 0 : before.wallMillisMax() + lease.ttlMillis();
    Slot after =
        new Slot(
            lease.id(),
            Math.max(draft.wallMillis, before.wallMillisMax(draft.now)),
            draft.now,
            0,
            Math.max(leaderless, before.leaderlessMillis()),
            draft.term);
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
