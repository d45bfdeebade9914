package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AmbiguousToken;
import io.lockstep.kv.command.Failure.GrantForgotten;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.LocksDiffer;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.QueueFull;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Contract (Locks): locks and elections are granted by priority, then in order of arrival. */
public final class ModelLocks {
  /** A grant of a lock to one lease. */
  public record Grant(
      Waiter waiter, LeaseId lease, Bytes value, long token, boolean tokenShared, long since) {
    TicketId ticket() {
      return waiter.ticket;
    }

    String owner() {
      return waiter.acquire.request().owner();
    }

    LockMode mode() {
      return waiter.acquire.request().mode();
    }
  }

  /** A request that waits. */
  public static final class WaitingRequest {
    final LockAcquire acquire;
    long endMillis;

    WaitingRequest(LockAcquire acquire, long now) {
      this.acquire = acquire;
      this.endMillis = now + Math.max(acquire.request().waitMillis(), acquire.queueTtlMillis());
    }

    /** The request ends if this node stops reporting; null if the request outlives its node. */
    @Nullable Server server() {
      return acquire.keepWaiting() ? null : acquire.server();
    }
  }

  /** A waiter for one or several locks. */
  public static final class Waiter {
    public final LockAcquire acquire;
    public final TicketId ticket;
    public final long since;

    /** The waiting requests. After the grant, these are the requests that received it. */
    public final List<WaitingRequest> requests = new ArrayList<>();

    public long delay;

    /** The time until the grant, if level 6 has recorded it. */
    long waited;

    ModelConfirmations.Status status = ModelConfirmations.Status.CONNECTED;

    /** The entry that requested the confirmation. */
    long confirmingIndex;

    long confirmingMillis;

    Waiter(LockAcquire acquire, TicketId ticket, long now) {
      this.acquire = acquire;
      this.ticket = ticket;
      this.since = now;
      this.requests.add(new WaitingRequest(acquire, now));
      this.delay = acquire.request().delayMillis();
    }

    /** A waiter stays until its last request ends. */
    public long deadline() {
      return requests.stream().mapToLong(request -> request.endMillis).max().orElseThrow();
    }

    public boolean isDisconnected() {
      return status == ModelConfirmations.Status.DISCONNECTED;
    }

    public @Nullable LeaseId lease() {
      return acquire.leaseSource() instanceof ExistingLease(LeaseId lease) ? lease : null;
    }
  }

  public static final class Lock {
    public final LockName name;

    /** In the order of grants. */
    public final List<Grant> grants = new ArrayList<>();

    public final List<Waiter> queue = new ArrayList<>();
    public final List<PastGrant> past = new ArrayList<>();
    public long idleSince;

    /** The end of the lock delay; 0 if there is none. */
    public long delayEnd;

    /** The candidate that is elected next if it is connected. */
    @Nullable Waiter nextWaiter;

    Lock(LockName name) {
      this.name = name;
    }

    boolean idle() {
      return grants.isEmpty() && queue.isEmpty() && delayEnd == 0;
    }

    /** Whether a new request can be granted at once. */
    boolean vacant() {
      return grants.isEmpty() && noneConnected() && delayEnd == 0;
    }

    boolean noneConnected() {
      return queue.stream().allMatch(Waiter::isDisconnected);
    }

    boolean exclusive() {
      return grants.stream().anyMatch(grant -> grant.mode() == LockMode.EXCLUSIVE);
    }

    /** Returns the grant with the greatest token. The greatest ticket breaks a tie. */
    public @Nullable Grant latest() {
      return grants.stream()
          .max(Comparator.comparingLong(Grant::token).thenComparing(Grant::ticket))
          .orElse(null);
    }

    public @Nullable Grant find(Predicate<Grant> wanted) {
      return grants.stream().filter(wanted).findFirst().orElse(null);
    }

    /** Whether several shared holders were granted the lock with this token. */
    boolean ambiguous(long token) {
      return grants.stream().anyMatch(grant -> grant.tokenShared() && grant.token() == token)
          || past.stream().anyMatch(grant -> grant.tokenShared() && grant.token() == token);
    }
  }

  public final TreeMap<LockName, Lock> byName = new TreeMap<>();
  public final ModelLockResults results;
  private final KvModel model;
  private final ModelMultiLocks multiLocks;

  ModelLocks(KvModel model) {
    this.model = model;
    results = new ModelLockResults(model);
    multiLocks = new ModelMultiLocks(model);
  }

  Result acquire(LockAcquire acquire) {
    if (!ModelKeys.lengthAllowed(acquire.name().text())) {
      return new KeyLengthInvalid(1024);
    }
    if (acquire.request().value().length() > model.limits.smallValueBytesMax()) {
      return new ValueTooLarge(model.limits.smallValueBytesMax());
    }
    if (acquire.names().size() > 1) {
      return multiLocks.acquire(acquire);
    }
    Lock lock = byName.get(acquire.name());
    switch (acquire.leaseSource()) {
      case OwnLease(long ttl) -> {
        if (!model.leases.ttlAllowed(ttl)) {
          return model.leases.ttlFailure();
        }
      }
      case ExistingLease(LeaseId lease) -> {
        if (model.leases.get(lease) == null) {
          return model.leases.missingLeaseFailure(lease);
        }
        Grant held = lock == null ? null : lock.find(grant -> grant.lease().equals(lease));
        if (held != null) {
          Failure conflict = conflict(held.waiter().acquire, acquire);
          return conflict == null ? repeatGrant(acquire, lock, held) : conflict;
        }
        Waiter waiter = lock == null ? null : model.waiters.ofLease(lock, lease);
        if (waiter != null) {
          Failure conflict = conflict(waiter.acquire, acquire);
          return conflict == null ? repeatTicket(acquire, lock, waiter) : conflict;
        }
      }
    }
    Failure limitRefusal = ModelPermits.refusal(lock, acquire);
    if (limitRefusal != null) {
      return limitRefusal;
    }
    boolean free = lock == null || lock.vacant() || isFree(lock, acquire);
    if (!free && acquire.request().waitMillis() == 0 && acquire.queueTtlMillis() == 0) {
      return results.held(lock, acquire);
    }
    boolean full =
        free
            ? lock != null && remainingHolders(lock) == 0
            : lock.queue.size() >= model.limits.waitersOnLockMax();
    if (full) {
      return new QueueFull(model.limits.waitersOnLockMax());
    }
    Failure growth = model.quotaRefusal(900 + 400 + acquire.request().value().length());
    if (growth != null) {
      return growth;
    }
    if (lock == null) {
      lock = new Lock(acquire.name());
      byName.put(acquire.name(), lock);
    }
    TicketId ticket = new TicketId(model.index, acquire.nonce());
    Waiter waiter = new Waiter(acquire, ticket, model.now);
    if (free) {
      grant(lock, waiter, false);
      return results.granted(lock, lock.grants.getLast());
    }
    model.waiters.enqueue(lock, waiter);
    grantNext(lock);
    return results.ticket(ticket);
  }

  /** The failure for a request whose wait has ended. It names a current holder. */
  Failure failureOfEndedWait(LockAcquire acquire) {
    Lock lock = byName.get(acquire.name());
    boolean free = lock == null || lock.vacant() || isFree(lock, acquire);
    Failure single = free ? null : results.held(lock, acquire);
    Failure held = acquire.names().size() == 1 ? single : multiLocks.longestHeld(acquire);
    return held == null ? new LockHeld(LockBusyReason.HELD, null, 0, 0) : held;
  }

  private static boolean isFree(Lock lock, LockAcquire acquire) {
    return ModelPermits.isSemaphore(lock)
        ? ModelPermits.isFree(lock, acquire)
        : acquire.request().mode() == LockMode.SHARED
            && lock.delayEnd == 0
            && lock.noneConnected()
            && !lock.exclusive();
  }

  /** Contract (Locks): a lease that holds the lock gets the same grant again. */
  private Result repeatGrant(LockAcquire acquire, Lock lock, Grant held) {
    addRequest(held, acquire);
    return results.granted(lock, held);
  }

  /** Adds a request that received the grant. */
  void addRequest(Grant held, LockAcquire acquire) {
    List<WaitingRequest> requests = held.waiter().requests;
    requests.removeIf(request -> request.acquire.nonce() == acquire.nonce());
    requests.add(new WaitingRequest(acquire, model.now));
    if (requests.size() > 16) {
      requests.removeFirst();
    }
  }

  /** Contract (Locks): a lease that waits gets the same ticket again. */
  private Result repeatTicket(LockAcquire acquire, Lock lock, Waiter waiter) {
    model.waiters.addRequest(acquire, waiter);
    grantNext(lock);
    return results.ticket(waiter.ticket);
  }

  /** The failure if a request differs from the lease's earlier request; otherwise null. */
  private static @Nullable Failure conflict(LockAcquire before, LockAcquire acquire) {
    return before.names().size() == 1
        ? ModelPermits.conflict(before, acquire)
        : new LocksDiffer(acquire.name());
  }

  void grant(Lock lock, Waiter waiter, boolean tokenShared) {
    LeaseId lease =
        switch (waiter.acquire.leaseSource()) {
          case ExistingLease(LeaseId existing) -> existing;
          case OwnLease(long ttl) -> {
            LeaseId id = new LeaseId(waiter.ticket.index(), waiter.ticket.nonce());
            if (model.leases.get(id) == null) {
              model.leases.startForLock(id, ttl);
            }
            yield id;
          }
        };
    final boolean waited = lock.queue.remove(waiter);
    lock.nextWaiter = null;
    Bytes value = waiter.acquire.request().value();
    Grant grant = new Grant(waiter, lease, value, model.history.next(), tokenShared, model.now);
    lock.grants.add(grant);
    model.history.granted(lock, grant);
    if (waited) {
      model.answers.granted(waiter.ticket);
    }
  }

  Result release(LockRelease release) {
    Lock lock = byName.get(release.name());
    if (lock == null) {
      return new NotHolder(null);
    }
    if (release.grant() instanceof ByToken(long token) && lock.ambiguous(token)) {
      return new AmbiguousToken(token);
    }
    Grant held = lock.find(grant -> matches(release.grant(), grant.token(), grant.lease()));
    if (held != null) {
      releaseGrant(held);
      return new LockReleased(lock.name, held.token());
    }
    for (PastGrant past : lock.past.reversed()) {
      if (matches(release.grant(), past.token(), past.lease())) {
        return past.lost()
            ? new GrantLost(past.token())
            : new LockReleased(lock.name, past.token());
      }
    }
    boolean grantedSince =
        release.grant() instanceof ByLease
            || release.grant() instanceof ByToken(long token)
                && token > 0
                && (lock.find(grant -> grant.token() > token) != null
                    || lock.past.stream().anyMatch(grant -> grant.token() > token));
    return model.level >= 2 && lock.past.size() == 16 && grantedSince
        ? new GrantForgotten(results.holderInfo(lock))
        : new NotHolder(results.holderInfo(lock));
  }

  boolean holds(LockName name, GrantReference claim) {
    Lock lock = byName.get(name);
    return lock != null && lock.find(grant -> matches(claim, grant.token(), grant.lease())) != null;
  }

  static boolean matches(GrantReference claim, long token, LeaseId lease) {
    return switch (claim) {
      case ByToken(long claimed) -> claimed == token;
      case ByLease(LeaseId claimed) -> claimed.equals(lease);
    };
  }

  /** Releases a grant. A lease that was made for the lock ends with it. */
  void releaseGrant(Grant grant) {
    if (hasOwnLease(grant)) {
      model.leases.end(grant.lease(), LeaseEnd.RELEASED);
    } else {
      removeFromAllLocks(grant, GrantEnd.RELEASED, "");
      grant.waiter().acquire.names().forEach(name -> grantNext(byName.get(name)));
    }
  }

  private static boolean hasOwnLease(Grant grant) {
    return grant.waiter().acquire.leaseSource() instanceof OwnLease;
  }

  /** Contract (Fencing tokens): a forced release makes the holder's token invalid. */
  Result force(LockForce force) {
    Lock lock = byName.get(force.name());
    boolean all = force.token() == 0 && force.lease() == null;
    if (lock != null && lock.grants.isEmpty() && lock.delayEnd > 0 && all) {
      endDelay(lock);
      return new LockForced(lock.name, lock.past.getLast().token(), 0);
    }
    if (lock == null || lock.grants.isEmpty()) {
      return new NotHolder(null);
    }
    List<Grant> ending =
        lock.grants.stream()
            .filter(grant -> force.token() == 0 || grant.token() == force.token())
            .filter(grant -> force.lease() == null || force.lease().equals(grant.lease()))
            .sorted(Comparator.comparing(Grant::ticket))
            .toList();
    if (ending.isEmpty()) {
      return new NotHolder(results.holderInfo(lock));
    }
    if (!all && ending.size() > 1 && model.level >= 10) {
      return new AmbiguousToken(force.token());
    }
    long token = all ? lock.latest().token() : ending.getFirst().token();
    if (all) {
      lock.delayEnd = 0;
    }
    TreeSet<LockName> freed = new TreeSet<>();
    for (Grant grant : ending) {
      removeFromAllLocks(grant, GrantEnd.FORCED, force.reason());
      freed.addAll(grant.waiter().acquire.names());
    }
    List<LeaseId> ownLeases =
        ending.stream().filter(ModelLocks::hasOwnLease).map(Grant::lease).toList();
    for (LeaseId id : ownLeases) {
      for (LockName name : model.waiters.locksAwaitedBy(id)) {
        Waiter waiter = model.waiters.ofLease(byName.get(name), id);
        if (ModelWaiters.creatorWaits(waiter)) {
          model.answers.storeOutcome(waiter.ticket, model.leases.ended(id));
        }
        model.waiters.removeFromQueue(byName.get(name), waiter);
        freed.add(name);
      }
    }
    ownLeases.forEach(id -> freed.addAll(model.leases.endForced(id, force.reason())));
    freed.forEach(name -> grantNext(byName.get(name)));
    return new LockForced(lock.name, token, ending.size());
  }

  /** Ends a grant for all locks of its request. */
  private void removeFromAllLocks(Grant ended, GrantEnd end, String reason) {
    for (LockName name : ended.waiter().acquire.names()) {
      Lock lock = byName.get(name);
      removeGrant(lock, lock.find(grant -> grant.waiter() == ended.waiter()), end, reason);
      model.leases.grantEnded(name, ended, end);
    }
  }

  void removeGrant(Lock lock, Grant ended, GrantEnd end, String reason) {
    lock.grants.remove(ended);
    lock.idleSince = model.now;
    if (end == GrantEnd.EXPIRED && ended.waiter().delay > 0) {
      lock.delayEnd = Math.max(lock.delayEnd, model.now + ended.waiter().delay);
    }
    lock.past.add(results.pastGrant(ended, end, reason));
    if (lock.past.size() > 16) {
      lock.past.removeFirst();
    }
    model.history.ended(lock, ended, end, reason);
  }

  /** Grants a free lock to its next waiters. A shared request waits behind an exclusive one. */
  void grantNext(Lock lock) {
    if (lock.delayEnd > 0) {
      return;
    }
    if (lock.nextWaiter != null && lock.grants.isEmpty() && isEligible(lock.nextWaiter)) {
      grantOrConfirm(List.of(lock.nextWaiter));
      return;
    }
    List<Waiter> eligible = lock.queue.stream().filter(this::isEligible).toList();
    if (ModelPermits.isSemaphore(lock)) {
      List<Waiter> next =
          ModelPermits.next(lock, eligible).stream().limit(remainingHolders(lock)).toList();
      grantOrConfirm(next);
      return;
    }
    if (eligible.isEmpty() || lock.exclusive()) {
      return;
    }
    Waiter first = eligible.getFirst();
    if (first.acquire.request().mode() == LockMode.EXCLUSIVE) {
      if (first.acquire.names().stream().allMatch(name -> isNext(byName.get(name), first))) {
        grantOrConfirm(List.of(first));
      }
      return;
    }
    List<Waiter> sharing =
        eligible.stream()
            .takeWhile(waiter -> waiter.acquire.request().mode() == LockMode.SHARED)
            .limit(remainingHolders(lock))
            .toList();
    grantOrConfirm(sharing);
  }

  /** Grants the locks to waiters that need no confirmation, and requests one for the others. */
  private void grantOrConfirm(List<Waiter> next) {
    List<Waiter> confirmed = model.confirmations.requestConfirmations(next);
    for (Waiter waiter : confirmed) {
      if (model.level >= 11 && waiter != confirmed.getFirst()) {
        model.history.close();
      }
      boolean tokenShared = model.level < 11 && confirmed.size() > 1;
      waiter.acquire.names().forEach(name -> grant(byName.get(name), waiter, tokenShared));
    }
  }

  /**
   * How many more leases may hold the lock. The waiter limit also limits holders, but always allows
   * one.
   */
  private long remainingHolders(Lock lock) {
    return Math.max(0, Math.max(1, model.limits.waitersOnLockMax()) - lock.grants.size());
  }

  /** Whether this waiter for several locks is next for {@code lock}. */
  private boolean isNext(Lock lock, Waiter waiter) {
    return lock.grants.isEmpty()
        && lock.delayEnd == 0
        && lock.queue.stream().filter(this::isEligible).findFirst().orElseThrow() == waiter;
  }

  /** Whether a waiter is connected, and neither its lease nor its wait ends with this entry. */
  boolean isEligible(Waiter waiter) {
    LeaseId lease = waiter.lease();
    return !waiter.isDisconnected()
        && model.waiters.isWaiting(waiter)
        && (lease == null
            || model.leases.get(lease) != null && model.now <= model.leases.get(lease).deadline);
  }

  /** Opens the locks whose delay has ended. */
  void endDelays() {
    while (true) {
      Lock first =
          byName.values().stream()
              .filter(lock -> lock.delayEnd > 0 && lock.delayEnd < model.now)
              .min(Comparator.comparingLong(lock -> lock.delayEnd))
              .orElse(null);
      if (first == null) {
        return;
      }
      endDelay(first);
      model.history.close();
    }
  }

  private void endDelay(Lock lock) {
    lock.delayEnd = 0;
    lock.idleSince = model.now;
    grantNext(lock);
  }

  long firstDelayEnd() {
    return byName.values().stream()
        .filter(lock -> lock.delayEnd > 0)
        .mapToLong(lock -> lock.delayEnd)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  void removeIdle() {
    for (int i = 0; i < 64; i++) {
      List<Lock> idle =
          byName.values().stream()
              .filter(Lock::idle)
              .sorted(
                  Comparator.comparingLong((Lock lock) -> lock.idleSince)
                      .thenComparing(lock -> lock.name))
              .toList();
      if (idle.isEmpty()) {
        return;
      }
      boolean old = model.now - idle.getFirst().idleSince > model.limits.idleLockMillis();
      if (!old && idle.size() <= model.limits.idleLocksMax()) {
        return;
      }
      byName.remove(idle.getFirst().name);
    }
  }

  public List<LockName> locksHeldBy(LeaseId lease) {
    return byName.values().stream()
        .filter(lock -> lock.find(grant -> grant.lease().equals(lease)) != null)
        .map(lock -> lock.name)
        .toList();
  }

  long weight() {
    long sum = 0;
    for (Lock lock : byName.values()) {
      sum += 900 + lock.name.text().length() + 400L * lock.queue.size();
      int others = Math.max(0, lock.grants.size() - 1);
      long surcharge = model.level >= 7 ? 256 + lock.name.text().length() : 0;
      sum += 400L * others + surcharge * (others + lock.queue.size());
      sum += lock.queue.stream().mapToLong(one -> one.acquire.request().value().length()).sum();
      sum += lock.grants.stream().mapToLong(one -> one.value().length()).sum();
      sum +=
          lock.past.stream()
              .mapToLong(one -> 64 + one.owner().length() + one.reason().length())
              .sum();
    }
    return sum;
  }
}
