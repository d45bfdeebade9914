package io.lockstep.kv.apply;

import io.lockstep.kv.access.Rights;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which leases one client may use. Owned by one thread.
 *
 * <p>A check does not read every key and lock of a lease. It takes O(log n) for each permission of
 * the client that covers some of them, and only once for each lease.
 */
final class LeaseAuthorization {
  private final State state;
  private final String principal;
  private final Rights rights;

  /** The leases for which {@link #missingOnContents} has found nothing. */
  private final Set<LeaseId> writable = new TreeSet<>();

  LeaseAuthorization(State state, String principal, Rights rights) {
    this.state = state;
    this.principal = principal;
    this.rights = rights;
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
      return null;
    }
    // Users who share a key or a lock may read the lease that was made for it.
    boolean isShared = owner(lease) == null || reads && lease.kind() != LeaseKind.PLAIN;
    return isShared && allowsWithoutOwner(lease) ? null : need;
  }

  /** Whether the client may see all keys and locks of a lease. */
  boolean seesAllOf(Lease lease) {
    return rights.isKnown() && isOwner(lease);
  }

  private boolean allowsWithoutOwner(Lease lease) {
    if (lease.holdsSomething()) {
      return missingOnContents(lease) == null;
    }
    return user().equals(Principal.ANONYMOUS.user()) || allowsLeases(Verb.WRITE);
  }

  /** The first write permission that the client lacks for something on the lease, or null. */
  private @Nullable Need missingOnContents(Lease lease) {
    if (writable.contains(lease.id())) {
      return null;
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
      KeyRange allowed = rights.allowedRange(ObjectKind.KEY, Verb.WRITE, key);
      if (allowed == null) {
        return Need.onKey(Verb.WRITE, key);
      }
      Bytes end = allowed.end();
      key = end == null ? null : keys.cursor(end).nextKey();
    }
    return null;
  }

  private @Nullable Need missingOnLocks(OrderedMap<LockName, ?> locks) {
    LockName name = locks.firstKey();
    while (name != null) {
      KeyRange allowed = rights.allowedRange(ObjectKind.of(name.kind()), Verb.WRITE, name.text());
      if (allowed == null) {
        return Need.onLock(Verb.WRITE, name);
      }
      LockName end = name.endOf(allowed);
      name = end == null ? null : locks.cursor(end).nextKey();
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
