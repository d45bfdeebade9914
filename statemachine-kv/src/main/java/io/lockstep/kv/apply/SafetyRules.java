package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.primitive.StoredAnswer;
import org.jspecify.annotations.Nullable;

/**
 * The safety-critical decisions of the state machine, one in each method. Stateless. Tests override
 * a method with a wrong decision to prove that they detect the bug. Nodes use this class unchanged.
 */
public class SafetyRules {
  /**
   * Whether {@code deadlineMillis} has passed. Cluster time must be greater than the deadline, so
   * that rounding to milliseconds never ends anything early.
   */
  protected boolean due(long clusterTimeMillis, long deadlineMillis) {
    return clusterTimeMillis > deadlineMillis;
  }

  /**
   * How many leases, with their keys, grants and waiters, one entry ends before it leaves the rest
   * to later entries. A lease always ends whole. Waits and lock delays have steps of the same size.
   */
  protected long expiryStep() {
    return 800;
  }

  /** How many shards one step of a rebalance grants or begins to move. */
  protected int shardStep() {
    return 1_000;
  }

  /** Whether a shard whose task fails is offered to other workers. */
  protected boolean offersFailedShards() {
    return true;
  }

  /** Whether a moving shard stays with its owner until the owner releases it. */
  protected boolean awaitsRelease() {
    return true;
  }

  /** The work that a request may take, in the units of {@code WorkMeter}. */
  protected long requestUnitsMax() {
    return 500_000_000;
  }

  /**
   * Whether a waiter's lease allows a grant now: the lease must be alive, and its deadline must not
   * have passed. The table can contain leases whose deadline has passed.
   */
  protected boolean mayBeGranted(Waiter waiter, LeaseTable leases, long clusterTimeMillis) {
    LeaseId id = waiter.lease();
    if (id == null) {
      return true;
    }
    Lease lease = leases.get(id);
    return lease != null && !due(clusterTimeMillis, lease.deadlineMillis());
  }

  /** Whether a waiter's node must confirm that the client is connected before a grant. */
  protected boolean mustConfirm(Waiter waiter, long clusterTimeMillis) {
    return waiter.mustConfirm(clusterTimeMillis);
  }

  /**
   * Whether a waiter for several locks can be granted {@code lock} now.
   *
   * @param first the first eligible waiter of {@code lock}
   */
  protected boolean isTurn(Lock lock, @Nullable TicketId first, Waiter waiter) {
    return lock.grants().isEmpty() && !lock.closed() && waiter.ticket().equals(first);
  }

  /**
   * The cluster time at which the lock delay of {@code grant} ends if its lease expires now; 0 if
   * the grant has no delay.
   */
  protected long closedUntil(Grant grant, long clusterTimeMillis) {
    return grant.request().delayMillis() == 0
        ? 0
        : clusterTimeMillis + grant.request().delayMillis();
  }

  /** The stored answer to an earlier request with this key; null if there is none. */
  protected @Nullable StoredAnswer remembered(RequestTable requests, RequestKey key) {
    return requests.get(key.scope(), key.text());
  }

  /** Whether {@code wanted} can be granted while {@code free} permits are free. */
  protected boolean fits(Permits wanted, long free) {
    return wanted.count() <= free;
  }

  /** Whether the lock of a guard is held under the guard's token. */
  protected boolean holds(LockGuard guard, @Nullable Lock lock) {
    return lock != null && lock.grants().firstByToken(guard.token()) != null;
  }

  /**
   * Whether the ids and stamps in {@code take} are from a valid block. A block is valid if it was
   * reserved after the last change of the sequence's owner.
   */
  protected boolean isFromValidBlock(Sequence sequence, TakeIds take) {
    return take.first() > 0
        && sequence.since() == take.since()
        && take.first() + take.count() <= sequence.next()
        && (!take.stamped()
            || take.stampFirst() > 0 && take.stampFirst() + take.count() <= sequence.stampEnd());
  }

  /** The cluster time at which a worker id leaves quarantine if its lease expires now. */
  protected long reservedUntil(long clusterTimeMillis, long ttlMillis) {
    return clusterTimeMillis + ttlMillis;
  }

  /**
   * An upper bound of the timestamps in the ids that earlier holders of a worker id generated.
   *
   * @param wallMillis the current wall-clock time
   * @param wallMillisMax the latest wall-clock time recorded for earlier holders, plus the cluster
   *     time that has passed since
   * @param limitMillis the latest timestamp that an earlier holder was allowed to use
   */
  protected long usedUpTo(long wallMillis, long wallMillisMax, long limitMillis) {
    return Math.max(wallMillis, Math.max(wallMillisMax, limitMillis));
  }

  /** Whether a fence that has accepted {@code current} must refuse {@code token}. */
  protected boolean outdated(long token, long current) {
    return token < current;
  }

  /** The token of a grant of {@code lock} at {@code revision}. */
  protected long token(Lock lock, long revision) {
    return revision;
  }
}
