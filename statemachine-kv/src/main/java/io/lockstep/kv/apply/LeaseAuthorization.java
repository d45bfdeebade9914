package io.lockstep.kv.apply;

import io.lockstep.kv.access.Rights;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantChange;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.primitive.WorkerTable;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which leases one client may use. Owned by one thread.
 *
 * <p>From {@link Level#THIRD} on, a client may renew or end a lease only while it may write
 * everything that the lease holds. So a removed permission ends the keys and locks that it covered.
 *
 * <p>A check does not read every key and lock of a lease. It takes O(log n) for each permission of
 * the client that covers some of them, and only once for each lease.
 */
final class LeaseAuthorization {
  private final State state;
  private final String principal;
  private final Rights rights;
  private final WorkMeter meter;

  /** The leases for which {@link #missingOnContents} has found nothing. */
  private final Set<LeaseId> writable = new TreeSet<>();

  LeaseAuthorization(State state, String principal, Rights rights, WorkMeter meter) {
    this.state = state;
    this.principal = principal;
    this.rights = rights;
    this.meter = meter;
  }

  /**
   * The permission that the client lacks for {@code need}, or null. Every known client may use the
   * id of a lease that is not alive. Such an id gives access to nothing, and the client only learns
   * that the lease has ended.
   */
  @Nullable Need missing(Need.OnLease need) {
    if (!rights.isKnown()) {
      return need;
    }
    Lease lease = state.leases().get(need.lease());
    boolean reads = need.verb() == Verb.READ;
    if (lease == null || allowsLeases(reads ? Verb.READ : Verb.ADMIN)) {
      return null;
    }
    if (isOwner(lease)) {
      return reads ? null : missingOfOwner(lease);
    }
    // Users who share a key or a lock may read the lease that was made for it.
    boolean isShared = owner(lease) == null || reads && lease.kind() != LeaseKind.PLAIN;
    return isShared && allowsWithoutOwner(lease) ? null : need;
  }

  /**
   * The permission that the client lacks to renew a lease through one of its keys or locks, or
   * null. The client need not be the owner, but the renewal extends everything on the lease.
   */
  @Nullable Need missingToExtend(Renewal renewal) {
    LeaseId id = state.level() < Level.THIRD ? null : leaseBehind(renewal);
    if (id == null || allowsLeases(Verb.ADMIN)) {
      return null;
    }
    Lease lease = state.leases().require(id);
    Need missing = missingOnContents(lease);
    // Only the owner may learn the names on the lease.
    return missing == null || isOwner(lease) ? missing : new Need.OnLease(id, Verb.WRITE);
  }

  /** The permission that the client lacks because the grant is another user's, or null. */
  @Nullable Need missingToChange(GrantChange change) {
    return switch (change) {
      case Command.LockRelease release -> missingToChange(release.name(), release.grant());
      case Command.ReleaseAfter release -> missingToChange(release.name(), release.grant());
      case Command.Proclaim proclaim -> missingToChange(proclaim.name(), proclaim.claim());
      case Command.Transfer transfer -> missingToChange(transfer.name(), transfer.claim());
      case Command.CancelWait cancel -> {
        Lock lock = cancel.keepGrant() ? null : state.locks().get(cancel.name());
        Grant grant = lock == null ? null : lock.grants().get(cancel.ticket());
        yield grant == null ? null : missingToChange(cancel.name(), new ByLease(grant.lease()));
      }
      case Command.FinishOnce(Bytes name, long token) -> {
        OncePeriods once = state.latchesAndPeriods().once(name);
        Bytes period = once.periodOfClaim(token);
        LeaseId lease = period == null ? null : once.running().require(period).lease();
        yield unlessOwner(lease, ObjectKind.ONCE, name);
      }
      case Command.ReleaseShards release ->
          unlessOwner(release.lease(), ObjectKind.SHARD, release.group());
      case Command.GiveBackShards give -> unlessOwner(give.lease(), ObjectKind.SHARD, give.group());
    };
  }

  /** As {@link #missingToChange(GrantChange)}, for a lock, an election or a semaphore. */
  @Nullable Need missingToChange(LockName name, GrantReference grant) {
    LeaseId lease = leaseBehind(new Renewal.OfGrant(name, grant));
    return unlessOwner(lease, ObjectKind.of(name.kind()), name.text());
  }

  /** A lease of another user needs {@code admin} on the object, or on all leases. */
  private @Nullable Need unlessOwner(@Nullable LeaseId id, ObjectKind kind, Bytes name) {
    Lease lease = id == null || state.level() < Level.ELEVENTH ? null : state.leases().get(id);
    boolean isAllowed =
        lease == null
            || owner(lease) == null
            || isOwner(lease)
            || allowsLeases(Verb.ADMIN)
            || rights.allows(kind, Verb.ADMIN, name);
    return isAllowed ? null : new Need.OnName(kind, Verb.ADMIN, name);
  }

  /** The lease of the key or the grant that {@code renewal} names; null if there is none. */
  private @Nullable LeaseId leaseBehind(Renewal renewal) {
    return switch (renewal) {
      case Renewal.OfKey(Bytes key) -> {
        KeyRecord record = state.keys().get(key);
        yield record == null ? null : record.meta().lease();
      }
      case Renewal.OfGrant(LockName name, ByLease(LeaseId id)) -> {
        Lease lease = state.leases().get(id);
        yield lease != null && lease.locks().contains(name) ? id : null;
      }
      case Renewal.OfGrant(LockName name, ByToken(long token)) -> {
        Lock lock = state.locks().get(name);
        Grant grant =
            lock == null || lock.ambiguous(token) ? null : lock.grants().firstByToken(token);
        yield grant == null ? null : grant.lease();
      }
      case Renewal.OfLease _, Renewal.OfTicket _, Renewal.OfSession _ -> null;
    };
  }

  /** Whether the client may see all keys and locks of a lease. */
  boolean seesAllOf(Lease lease) {
    return rights.isKnown() && isOwner(lease) && missingOfOwner(lease) == null;
  }

  /** The owner needs the permissions that it needed to create the lease and its contents. */
  private @Nullable Need missingOfOwner(Lease lease) {
    if (state.level() < Level.THIRD) {
      return null;
    }
    boolean isGeneral = lease.kind() == LeaseKind.PLAIN && needOfPurpose(lease) == null;
    return isGeneral && !allowsLeases(Verb.WRITE)
        ? Need.on(ObjectKind.LEASE, Verb.WRITE)
        : missingOnContents(lease);
  }

  private boolean allowsWithoutOwner(Lease lease) {
    if (lease.holdsSomething() || needOfPurpose(lease) != null) {
      return missingOnContents(lease) == null;
    }
    return allowsLeases(Verb.WRITE)
        || state.level() < Level.THIRD && user().equals(Principal.ANONYMOUS.user());
  }

  /**
   * The permission for the worker id, the group or the claim of a period that the lease was made
   * for. Null for other leases, and below {@link Level#THIRD}.
   */
  private Need.@Nullable OnName needOfPurpose(Lease lease) {
    if (state.level() < Level.THIRD) {
      return null;
    }
    WorkerTable.Held worker = state.workers().heldBy(lease.id());
    if (worker != null) {
      return new Need.OnName(ObjectKind.WORKER, Verb.WRITE, worker.pool());
    }
    ShardTable.WorkerName member = state.shards().leases().get(lease.id());
    if (member != null) {
      return new Need.OnName(ObjectKind.SHARD, Verb.WRITE, member.group());
    }
    LatchOnceTable.Work work = state.latchesAndPeriods().workOf(lease.id());
    return work == null ? null : new Need.OnName(ObjectKind.ONCE, Verb.WRITE, work.name());
  }

  /** The first write permission that the client lacks for something on the lease, or null. */
  private @Nullable Need missingOnContents(Lease lease) {
    if (writable.contains(lease.id())) {
      return null;
    }
    Need.OnName purpose = needOfPurpose(lease);
    if (purpose != null && !rights.allows(purpose.on(), purpose.verb(), purpose.name())) {
      return purpose;
    }
    Need missing = missingOnKeys(lease.keys());
    missing = missing == null ? missingOnLocks(lease.locks()) : missing;
    missing = missing == null ? missingOnLocks(lease.waitingFor()) : missing;
    if (missing == null) {
      writable.add(lease.id());
    }
    return missing;
  }

  private @Nullable Need missingOnKeys(OrderedMap<Bytes, ?> keys) {
    Bytes key = keys.firstKey();
    while (key != null) {
      meter.search(key);
      KeyRange allowed = rights.allowedRange(ObjectKind.KEY, Verb.WRITE, key);
      if (allowed == null) {
        return Need.onKey(Verb.WRITE, key);
      }
      Bytes end = allowed.end();
      key = end == null ? null : keys.startingAt(end).firstKey();
    }
    return null;
  }

  private @Nullable Need missingOnLocks(OrderedMap<LockName, ?> locks) {
    LockName name = locks.firstKey();
    while (name != null) {
      meter.search(name.text());
      KeyRange allowed = rights.allowedRange(ObjectKind.of(name.kind()), Verb.WRITE, name.text());
      if (allowed == null) {
        return Need.onLock(Verb.WRITE, name);
      }
      LockName end = name.endOf(allowed);
      name = end == null ? null : locks.startingAt(end).firstKey();
    }
    return null;
  }

  private boolean isOwner(Lease lease) {
    return user().equals(owner(lease));
  }

  private @Nullable String owner(Lease lease) {
    return state.access().leaseOwners().get(lease.id());
  }

  private String user() {
    return Principal.parse(principal).user();
  }

  private boolean allowsLeases(Verb verb) {
    return rights.allows(ObjectKind.LEASE, verb, Bytes.EMPTY);
  }
}
