package io.lockstep.kv;

import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.apply.LockResults;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.LeaseListing;
import io.lockstep.kv.lease.LeasePreview;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.primitive.Latch;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.primitive.WorkerPool;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of a {@link KvView} in order, for lists. Each cursor starts at the given name
 * and continues to the end of its table.
 */
public final class Listings {
  private final KvView view;
  private final State state;
  private final long latestMillis;

  Listings(KvView view, State state, long latestMillis) {
    this.view = view;
    this.state = state;
    this.latestMillis = latestMillis;
  }

  /** The locks, then the elections, then the semaphores, including the idle ones. */
  public MapEntries<LockName, Lock> locks(LockName from) {
    return state.locks().startingAt(from);
  }

  /**
   * The first {@code max} grants of a lock, in the order of their tickets.
   *
   * @param from the least ticket; null for no bound
   */
  public List<Grant> grants(LockName name, @Nullable TicketId from, int max) {
    return state.locks().require(name).grants().first(from, max);
  }

  /** The grant of a lease that holds a lock. */
  public Grant grant(LockName name, LeaseId lease) {
    TicketId ticket = state.leases().require(lease).locks().require(name);
    return state.locks().require(name).grants().require(ticket);
  }

  /** All locks that a ticket holds or waits for. */
  public List<LockName> locksOf(TicketId ticket) {
    return state.tickets().locksOf(ticket);
  }

  public MapEntries<Bytes, Latch> latches(Bytes from) {
    return state.latchesAndPeriods().latches(from);
  }

  public MapEntries<Bytes, OncePeriods> onces(Bytes from) {
    return state.latchesAndPeriods().onces(from);
  }

  /** The fences, each with the greatest token that it has accepted. */
  public MapEntries<Bytes, Long> fences(Bytes from) {
    return state.sequencesAndFences().fences(from);
  }

  public MapEntries<Bytes, Sequence> sequences(Bytes from) {
    return state.sequencesAndFences().sequences(from);
  }

  public MapEntries<Bytes, WorkerPool> pools(Bytes from) {
    return state.workers().pools(from);
  }

  /** The holder of a current grant. */
  public HolderInfo holder(Grant grant) {
    return LockResults.of(state, latestMillis).holder(grant);
  }

  /** The time since a grant was made, up to the last applied entry. */
  public long heldMillis(Grant grant) {
    return state.elapsedMillisSince(grant.sinceMillis());
  }

  /** The time since the oldest waiter was queued, up to the last applied entry; -1 without one. */
  public long longestWaitMillis(Lock lock) {
    long longest = -1;
    for (Waiter waiter : lock.queue().first(waitersToScan(lock))) {
      longest = Math.max(longest, state.elapsedMillisSince(waiter.sinceMillis()));
    }
    return longest;
  }

  /**
   * The number of waiters that {@link #longestWaitMillis} reads. The oldest waiter is the first
   * one, except in an election, whose candidates have priorities.
   */
  public static int waitersToScan(Lock lock) {
    int waiters = lock.queue().size();
    return lock.name().kind() == LockKind.ELECTION ? waiters : Math.min(1, waiters);
  }

  /** The remaining time of the lock delay; 0 without a delay. */
  public long opensInMillis(Lock lock) {
    long now = latestMillis == Long.MAX_VALUE ? state.clusterTimeMillis() : latestMillis;
    return LockResults.of(state, now).remainingDelayMillis(lock);
  }

  /** The remaining time of a live lease. */
  public long expiresInMillis(LeaseId lease) {
    return state.leases().require(lease).expiresInMillis(latestMillis);
  }

  /**
   * Previews a live lease. It examines at most {@code examinedMax} grants, waits and keys.
   *
   * @param reader null for a client that may see all
   */
  public LeasePreview preview(LeaseId lease, int examinedMax, @Nullable Authorization reader) {
    return new LeaseViews(state, latestMillis).preview(lease, examinedMax, reader);
  }

  /** The user who owns a lease; null if it has no owner. */
  public @Nullable String user(LeaseId lease) {
    return state.access().leaseOwners().get(lease);
  }

  /**
   * As {@link KvView#leases}, for the leases that {@code user} owns. Leases without an owner do not
   * count against {@code scannedMax}. {@link LeaseListing#next} never reveals a generated id of
   * another user, so a page ends only after all leases of one log entry.
   */
  public LeaseListing leasesOf(
      String user,
      @Nullable LeaseId after,
      Predicate<List<Label>> labels,
      int limit,
      int scannedMax,
      @Nullable Authorization reader) {
    OrderedMap<LeaseId, String> owners = state.access().leaseOwners();

    List<LeaseView> items = new ArrayList<>();
    LeaseId last = null;
    int scanned = 0;
    for (var owned : owners.after(after)) {
      if (items.size() == limit) {
        return new LeaseListing(items, last);
      }
      if (last != null && scanned >= scannedMax) {
        if (last.isNamed()) {
          return new LeaseListing(items, last);
        } else if (last.index() < owned.key().index()) {
          return new LeaseListing(items, new LeaseId(last.index(), Long.MAX_VALUE));
        }
      }
      last = owned.key();
      scanned++;
      // The lease of a waiter has an owner before it exists.
      LeaseView lease = owned.value().equals(user) ? view.lease(last, 0, reader) : null;
      if (lease != null && labels.test(lease.labels())) {
        items.add(lease);
      }
    }
    return new LeaseListing(items, null);
  }
}
