package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.KeyWithoutLease;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LeaseExists;
import io.lockstep.kv.command.Failure.LeaseNotFound;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.GrantReport;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LostGrant;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.Renewal.OfKey;
import io.lockstep.kv.command.Renewal.OfLease;
import io.lockstep.kv.command.Renewal.OfTicket;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LeaseRevoked;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Contract (Leases). */
public final class ModelLeases {
  /** A live lease. The model finds its keys and locks by scanning all keys and locks. */
  public static final class Lease {
    public final LeaseId id;
    public long ttl;

    /** Whether it was granted for the TTL of one key. */
    public final boolean madeForKey;

    /** Whether it was granted together with a lock. */
    boolean madeForLock;

    /** Whether its grant is released at the deadline. */
    boolean releasing;

    public final List<Label> labels;
    public long deadline;

    /** All grants that it has lost from level 3 on. */
    final List<LostGrant> lost = new ArrayList<>();

    final int firstLevel;

    Lease(LeaseId id, long ttl, boolean madeForKey, List<Label> labels, KvModel model) {
      this.id = id;
      this.ttl = ttl;

      this.madeForKey = madeForKey;
      this.labels = labels;
      deadline = model.now + ttl;
      firstLevel = model.level;
    }

    List<LostGrant> latestLost() {
      return lost.subList(Math.max(0, lost.size() - 32), lost.size());
    }
  }

  public final TreeMap<LeaseId, Lease> running = new TreeMap<>();
  private final Map<LeaseId, Long> endedAt = new LinkedHashMap<>();
  private final KvModel model;

  ModelLeases(KvModel model) {
    this.model = model;
  }

  Result grant(LeaseGrant grant) {
    if (!ttlAllowed(grant.ttlMillis())) {
      return ttlFailure();
    }
    Failure growth = model.quotaRefusal(400 + weight(grant.labels()));
    if (growth != null) {
      return growth;
    }
    LeaseId id = new LeaseId(model.index, grant.nonce());
    running.put(id, new Lease(id, grant.ttlMillis(), false, grant.labels(), model));
    return new LeaseGranted(id, grant.ttlMillis(), grant.ttlMillis());
  }

  Result grant(NamedLeaseGrant grant) {
    LeaseId id = new LeaseId(0, grant.name());
    long min = model.limits.leaseTtlMillisMin();
    long max = model.limits.leaseTtlMillisMax();
    if (model.level >= 4 && max == 86_400_000) {
      max *= 366;
    }
    if (grant.ttlMillis() < min || grant.ttlMillis() > max) {
      return new TtlOutOfRange(min, max);
    }
    if (running.containsKey(id)) {
      return new LeaseExists(id);
    }
    Failure growth = model.quotaRefusal(400);
    if (growth != null) {
      return growth;
    }
    start(id, grant.ttlMillis());
    return new LeaseGranted(id, grant.ttlMillis(), grant.ttlMillis());
  }

  void start(LeaseId id, long ttl) {
    running.put(id, new Lease(id, ttl, false, List.of(), model));
  }

  /** Starts the lease of a lock. */
  void startForLock(LeaseId id, long ttl) {
    start(id, ttl);
    running.get(id).madeForLock = true;
  }

  /** Starts the lease of a key with a TTL. */
  void startForKey(LeaseId id, long ttl) {
    running.put(id, new Lease(id, ttl, true, List.of(), model));
  }

  /** Ends a lease that was granted for a key, if nothing is attached to it. */
  void endIfUnused(@Nullable LeaseId id) {
    Lease lease = id == null ? null : running.get(id);
    if (lease != null
        && lease.madeForKey
        && model.keys.keysOn(lease.id).isEmpty()
        && model.locks.locksHeldBy(lease.id).isEmpty()
        && model.waiters.locksAwaitedBy(lease.id).isEmpty()) {
      running.remove(lease.id);
      rememberEnd(lease.id, model.history.next());
    }
  }

  /** Returns an action that rolls the leases back to this point, for a refused transaction. */
  Runnable savepoint() {
    TreeMap<LeaseId, Lease> savedRunning = new TreeMap<>(running);
    Map<LeaseId, Long> savedEnded = new LinkedHashMap<>(endedAt);
    return () -> {
      running.clear();
      running.putAll(savedRunning);
      endedAt.clear();
      endedAt.putAll(savedEnded);
    };
  }

  Result renew(Renew renew) {
    Failure refusal = model.keys.firstFailure(renew.guards(), new Always(), null, false);
    if (refusal != null) {
      return refusal;
    }
    Set<LockName> freed = new TreeSet<>();
    for (Renewal renewal : renew.renewals()) {
      if (renewal instanceof OfTicket of) {
        model.waiters.poll(of.lock(), of.ticket(), freed);
      }
    }
    freed.forEach(name -> model.locks.grantNext(model.locks.byName.get(name)));
    List<RenewalResult> results = new ArrayList<>();
    for (Renewal renewal : renew.renewals()) {
      results.add(
          switch (renewal) {
            case OfLease of ->
                running.containsKey(of.lease())
                    ? renewById(of.lease())
                    : new Refused(missingLeaseFailure(of.lease()));
            case OfGrant of -> renewGrant(of.lock(), of.grant());
            case Renewal.OfSession of -> model.sessions.renew(of);
            case OfKey of -> renewKey(of.key());
            case OfTicket of ->
                switch (model.waiters.poll(of.lock(), of.ticket(), new TreeSet<>())) {
                  case Result.Success state -> new Polled(state);
                  case Failure failure -> new Refused(failure);
                  case Result.OutcomeOnly none ->
                      throw new IllegalStateException("a poll has no outcome without a result");
                };
          });
    }
    return new Renewed(results);
  }

  private RenewalResult renewById(LeaseId id) {
    RenewalResult renewed = renewRunning(id);
    long ttl = running.get(id).ttl;
    return model.level < 3
        ? renewed
        : new Alive(id, ttl, expiresIn(id), report(id), model.workers.limit(id, ttl));
  }

  /** The grants of a lease. No random run reaches the size limit for the reports of one result. */
  GrantReport report(LeaseId id) {
    Lease lease = running.get(id);
    long held =
        model.locks.locksHeldBy(id).size()
            + (model.latchesAndPeriods.isClaim(id) ? 1L : 0L)
            + model.shards.ownedBy(id);
    boolean incomplete = lease.firstLevel < 3 || lease.lost.size() > 32;
    return new GrantReport(held, new LostGrants(lease.latestLost(), incomplete));
  }

  /** Records the end of a grant on its lease, if the grant was lost and the lease is alive. */
  void grantEnded(LockName name, ModelLocks.Grant grant, GrantEnd end) {
    if (model.level >= 3 && end != GrantEnd.RELEASED && isRunning(grant.lease())) {
      running.get(grant.lease()).lost.add(LostGrant.of(name, grant.token()));
    }
  }

  private RenewalResult renewRunning(LeaseId id) {
    Lease lease = running.get(id);
    model.workers.recordClock(id, lease.ttl);
    boolean isFixed = lease.releasing || model.shards.isRemoved(id);
    lease.deadline = isFixed ? lease.deadline : model.now + lease.ttl;
    return new Alive(id, lease.ttl, expiresIn(id));
  }

  Result renew(RenewWithTtl renew) {
    if (!ttlAllowed(renew.ttlMillis())) {
      return ttlFailure();
    }
    ModelLocks.Grant grant = heldGrant(renew.name(), renew.grant());
    if (grant != null) {
      if (!ownsLease(grant)) {
        return new Failure.SeparateLease();
      }
      Lease lease = running.get(grant.lease());
      lease.ttl = lease.releasing ? lease.ttl : renew.ttlMillis();
    }
    return new Renewed(List.of(renewGrant(renew.name(), renew.grant())));
  }

  Result releaseAfter(ReleaseAfter release) {
    ModelLocks.Grant grant = heldGrant(release.name(), release.grant());
    if (grant == null) {
      return model.locks.release(new LockRelease(release.name(), release.grant()));
    }
    if (!ownsLease(grant)) {
      return new Failure.SeparateLease();
    }
    Lease lease = running.get(grant.lease());
    lease.releasing = true;
    lease.deadline = Math.min(lease.deadline, model.now + release.delayMillis());
    return new Result.LockReleased(release.name(), grant.token());
  }

  private static boolean ownsLease(ModelLocks.Grant grant) {
    return grant.lease().equals(new LeaseId(grant.ticket().index(), grant.ticket().nonce()));
  }

  private ModelLocks.@Nullable Grant heldGrant(LockName name, GrantReference claim) {
    ModelLocks.Lock lock = model.locks.byName.get(name);
    return lock == null || claim instanceof ByToken by && lock.ambiguous(by.token())
        ? null
        : lock.find(grant ->
            ModelLocks.matches(claim, grant.token(), grant.lease()) && isRunning(grant.lease()));
  }

  private RenewalResult renewKey(Bytes key) {
    KeyRecord record = model.keys.records.get(key);
    if (record == null) {
      return new Refused(new KeyNotFound());
    }
    LeaseId lease = record.meta().lease();
    return lease == null ? new Refused(new KeyWithoutLease()) : renewRunning(lease);
  }

  private RenewalResult renewGrant(LockName name, GrantReference claim) {
    ModelLocks.Grant grant = heldGrant(name, claim);
    if (grant != null) {
      renewRunning(grant.lease());
      return new Held(model.locks.results.granted(model.locks.byName.get(name), grant));
    }
    Failure failure = model.locks.results.lost(name, claim);
    boolean ended = claim instanceof ByLease by && !isRunning(by.lease());
    return new Refused(
        ended && !(failure instanceof GrantLost)
            ? missingLeaseFailure(((ByLease) claim).lease())
            : failure);
  }

  private boolean isRunning(LeaseId lease) {
    return running.containsKey(lease);
  }

  Result revoke(LeaseRevoke revoke) {
    if (!running.containsKey(revoke.lease())) {
      return missingLeaseFailure(revoke.lease());
    }
    long keys = model.keys.keysOn(revoke.lease()).size();
    end(revoke.lease(), LeaseEnd.REVOKED);
    return new LeaseRevoked(revoke.lease(), keys);
  }

  /**
   * Contract (Leases): a lease ends when the cluster time is greater than its deadline. Leases end
   * in order of deadline, then id. Each lease that holds something ends in its own revision.
   */
  void expire() {
    while (true) {
      Lease first =
          running.values().stream()
              .min(
                  Comparator.comparingLong((Lease lease) -> lease.deadline)
                      .thenComparing(lease -> lease.id))
              .orElse(null);
      model.sessions.expireBefore(first);
      if (first == null || model.now <= first.deadline) {
        return;
      }
      end(first.id, first.releasing ? LeaseEnd.RELEASED : LeaseEnd.EXPIRED);
      model.history.close();
    }
  }

  /** Contract (Leases): everything attached to a lease ends in one revision. */
  void end(LeaseId id, LeaseEnd cause) {
    boolean hasEvent =
        !model.keys.keysOn(id).isEmpty()
            || !model.locks.locksHeldBy(id).isEmpty()
            || !model.waiters.locksAwaitedBy(id).isEmpty()
            || model.latchesAndPeriods.isClaim(id)
            || model.shards.isWorker(id);
    GrantEnd end =
        cause == LeaseEnd.EXPIRED
            ? GrantEnd.EXPIRED
            : cause == LeaseEnd.REVOKED ? GrantEnd.REVOKED : GrantEnd.RELEASED;
    end(id, cause, hasEvent, end, "")
        .forEach(name -> model.locks.grantNext(model.locks.byName.get(name)));
  }

  /**
   * Ends a lease whose lock was released by force.
   *
   * @return the locks that must be granted again
   */
  SortedSet<LockName> endForced(LeaseId id, String reason) {
    return end(id, LeaseEnd.REVOKED, true, GrantEnd.FORCED, reason);
  }

  private SortedSet<LockName> end(
      LeaseId id, LeaseEnd cause, boolean hasEvent, GrantEnd end, String reason) {
    List<Bytes> keys = model.keys.keysOn(id);
    List<LockName> held = model.locks.locksHeldBy(id);
    List<LockName> waited = model.waiters.locksAwaitedBy(id);
    long ttl = running.get(id).ttl;
    model.workers.leaseEnded(id, ttl, cause);
    running.remove(id);
    if (!hasEvent) {
      rememberEnd(id, model.history.latestRevision());
      model.latchesAndPeriods.leaseEnded(id, cause);
      return new TreeSet<>();
    }
    rememberEnd(id, model.history.next());
    model.history.lease(cause, id);
    for (Bytes key : keys) {
      model.keys.remove(key, cause == LeaseEnd.EXPIRED ? KeyChange.EXPIRE : KeyChange.DELETE);
    }
    model.latchesAndPeriods.leaseEnded(id, cause);
    model.shards.leaseEnded(id, ttl, cause);
    for (LockName name : held) {
      ModelLocks.Lock lock = model.locks.byName.get(name);
      model.locks.removeGrant(lock, lock.find(grant -> grant.lease().equals(id)), end, reason);
    }
    for (LockName name : waited) {
      ModelLocks.Lock lock = model.locks.byName.get(name);
      ModelLocks.Waiter waiter = model.waiters.ofLease(lock, id);
      if (ModelWaiters.creatorWaits(waiter)) {
        model.answers.storeOutcome(waiter.ticket, ended(id));
      }
      model.waiters.removeFromQueue(lock, waiter);
    }
    SortedSet<LockName> freed = new TreeSet<>(held);
    freed.addAll(waited);
    return freed;
  }

  /** The failure for a lease that ends in the pending revision. */
  Failure ended(LeaseId id) {
    return id.index() == 0 ? new LeaseNotFound(id) : new LeaseEnded(id, model.history.next());
  }

  void rememberEnd(LeaseId id, long revision) {
    if (id.index() == 0) {
      return;
    }
    endedAt.put(id, revision);
    while (endedAt.size() > model.limits.endedLeasesMax()) {
      endedAt.remove(endedAt.keySet().iterator().next());
    }
  }

  /**
   * The failure for a lease that does not exist. The log index in its id shows whether the lease
   * has ended or was never granted.
   */
  public Failure missingLeaseFailure(LeaseId id) {
    boolean isFuture = model.waiters.willCreateLease(new TicketId(id.index(), id.nonce()));
    if (isFuture || id.index() == 0 || id.index() >= model.index) {
      return new LeaseNotFound(id);
    }
    return new LeaseEnded(id, endedAt.getOrDefault(id, 0L));
  }

  boolean ttlAllowed(long ttl) {
    return ttl >= model.limits.leaseTtlMillisMin() && ttl <= model.limits.leaseTtlMillisMax();
  }

  Failure ttlFailure() {
    return new TtlOutOfRange(model.limits.leaseTtlMillisMin(), model.limits.leaseTtlMillisMax());
  }

  long firstDeadline() {
    return running.values().stream().mapToLong(l -> l.deadline).min().orElse(Long.MAX_VALUE);
  }

  long expiresIn(LeaseId id) {
    return running.get(id).deadline - model.now;
  }

  public @Nullable Lease get(LeaseId id) {
    return running.get(id);
  }

  long weight() {
    long sum = 0;
    for (LeaseId id : running.keySet()) {
      long attached =
          (long) model.keys.keysOn(id).size()
              + model.locks.locksHeldBy(id).size()
              + model.waiters.locksAwaitedBy(id).size();
      sum += 400 + 40 * attached + weight(running.get(id).labels);
      sum += model.level >= 7 ? 40L * running.get(id).labels.size() : 0;
      sum +=
          running.get(id).latestLost().stream().mapToLong(lost -> 64 + lost.name().length()).sum();
    }
    return sum;
  }

  private static long weight(List<Label> labels) {
    return labels.stream().mapToLong(l -> 40 + l.name().length() + l.value().length()).sum();
  }
}
