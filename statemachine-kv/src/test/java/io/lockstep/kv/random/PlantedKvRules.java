package io.lockstep.kv.random;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.primitive.StoredAnswer;

/** Planted bugs, each of which breaks one safety rule. The tests must find them. */
public final class PlantedKvRules {
  private PlantedKvRules() {}

  /** A lease ends one millisecond early. */
  public static final class LeaseDueEarly extends SafetyRules {
    @Override
    protected boolean due(long clusterTimeMillis, long deadlineMillis) {
      return clusterTimeMillis >= deadlineMillis;
    }
  }

  /** A waiter is granted the lock although its lease ends in the same entry. */
  public static final class GrantNotValidated extends SafetyRules {
    @Override
    protected boolean mayBeGranted(Waiter waiter, LeaseTable leases, long clusterTimeMillis) {
      return true;
    }
  }

  /** A retry is executed again. */
  public static final class RetryExecuted extends SafetyRules {
    @Override
    protected StoredAnswer remembered(RequestTable requests, RequestKey key) {
      return null;
    }
  }

  /** Any guard is true. */
  public static final class GuardIgnored extends SafetyRules {
    @Override
    protected boolean holds(LockGuard guard, Lock lock) {
      return true;
    }
  }

  /** A guard accepts earlier tokens of the lock. */
  public static final class GuardAcceptsOlder extends SafetyRules {
    @Override
    protected boolean holds(LockGuard guard, Lock lock) {
      Grant latest = lock == null ? null : lock.grants().latest();
      return latest != null && guard.token() <= latest.token();
    }
  }

  /** Ids are taken from a block that another node's block has invalidated. */
  public static final class OutdatedBlockAccepted extends SafetyRules {
    @Override
    protected boolean isFromValidBlock(Sequence sequence, TakeIds take) {
      return take.first() > 0 && take.first() + take.count() <= sequence.next();
    }
  }

  /** Permits are granted as long as one is free, however many are requested. */
  public static final class PermitsOvercommitted extends SafetyRules {
    @Override
    protected boolean fits(Permits wanted, long free) {
      return free > 0;
    }
  }

  /** A request for several locks overtakes earlier waiters once the locks have no holder. */
  public static final class SeveralLocksOvertakeWaiters extends SafetyRules {
    @Override
    protected boolean isTurn(Lock lock, TicketId first, Waiter waiter) {
      return lock.grants().isEmpty();
    }
  }

  /** Several locks are granted although one of them is still held. */
  public static final class SeveralLocksGrantedInPart extends SafetyRules {
    @Override
    protected boolean isTurn(Lock lock, TicketId first, Waiter waiter) {
      return waiter.ticket().equals(first);
    }
  }

  /**
   * A request for several locks overtakes earlier waiters once the locks have no holder and no lock
   * delay.
   */
  public static final class OpenLocksOvertakeWaiters extends SafetyRules {
    @Override
    protected boolean isTurn(Lock lock, TicketId first, Waiter waiter) {
      return lock.grants().isEmpty() && !lock.closed();
    }
  }

  /** Several locks are granted only if there are no other waiters. */
  public static final class SeveralLocksStarve extends SafetyRules {
    @Override
    protected boolean isTurn(Lock lock, TicketId first, Waiter waiter) {
      return super.isTurn(lock, first, waiter) && lock.queue().size() == 1;
    }
  }

  /** A waiter is granted a lock without a confirmation that its client is connected. */
  public static final class GrantsWithoutConfirmation extends SafetyRules {
    @Override
    protected boolean mustConfirm(Waiter waiter, long clusterTimeMillis) {
      return false;
    }
  }

  /** A lock is granted again at once when the lease of its holder expires. */
  public static final class DelayIgnored extends SafetyRules {
    @Override
    protected long closedUntil(Grant grant, long clusterTimeMillis) {
      return 0;
    }
  }

  /** A moving shard is granted to the next worker before its owner has released it. */
  public static final class ShardGrantedBeforeRelease extends SmallShardSteps {
    @Override
    protected boolean awaitsRelease() {
      return false;
    }
  }

  /** A given-back shard stays with the worker on which it fails. */
  public static final class FailedShardStays extends SmallShardSteps {
    @Override
    protected boolean offersFailedShards() {
      return false;
    }
  }

  /** A fence accepts smaller tokens. */
  public static final class FenceGoesBack extends SafetyRules {
    @Override
    protected boolean outdated(long token, long current) {
      return false;
    }
  }

  /** The lower bound for timestamps ignores the clocks that earlier holders used. */
  public static final class EarlierClocksIgnored extends SafetyRules {
    @Override
    protected long usedUpTo(long wallMillis, long wallMillisMax, long limitMillis) {
      return wallMillis;
    }
  }

  /** A worker id is leased again at once after its lease expired. */
  public static final class WorkerIdReusedAtOnce extends SafetyRules {
    @Override
    protected long reservedUntil(long clusterTimeMillis, long ttlMillis) {
      return clusterTimeMillis;
    }
  }

  /** The token of a holder stays valid after a forced release. */
  public static final class ForcedStillGuards extends SafetyRules {
    @Override
    protected boolean holds(LockGuard guard, Lock lock) {
      return super.holds(guard, lock)
          || lock != null
              && lock.past().stream()
                  .anyMatch(past -> past.token() == guard.token() && past.end() == GrantEnd.FORCED);
    }
  }

  /** The next holder of a lock gets the same token. */
  public static final class TokenNotIncreasing extends SafetyRules {
    @Override
    protected long token(Lock lock, long revision) {
      return lock.past().isEmpty() ? revision : lock.past().getLast().token();
    }
  }
}
