package io.lockstep.kv.apply;

import io.lockstep.kv.access.AccessState;
import io.lockstep.kv.access.Rights;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides what one client may do, based on the users, roles and leases in one state. */
public final class Authorization {
  private final AccessState access;
  private final LeaseTable leases;
  private final String principal;
  private final Rights rights;

  private Authorization(AccessState access, LeaseTable leases, String principal, Rights rights) {
    this.access = access;
    this.leases = leases;
    this.principal = principal;
    this.rights = rights;
  }

  /**
   * The authorization of a client.
   *
   * @param principal the text of a {@link Principal}
   * @param clusterTimeMillis the time at which the client's token must be valid
   */
  static Authorization of(
      AccessState access, LeaseTable leases, String principal, long clusterTimeMillis) {
    return new Authorization(
        access, leases, principal, access.table().rights(principal, clusterTimeMillis));
  }

  /** As {@link #of(AccessState, LeaseTable, String, long)}, with the tables of {@code state}. */
  public static Authorization of(State state, String principal, long clusterTimeMillis) {
    return of(state.access(), state.leases(), principal, clusterTimeMillis);
  }

  /** The permissions of the client. */
  public Rights rights() {
    return rights;
  }

  /**
   * Whether the permission {@code need} is enforced. Access to users, roles and the mode is
   * enforced in every mode. Otherwise a client could give itself permissions before enforcement is
   * turned on.
   */
  public boolean isEnforced(Need need) {
    boolean onUsers = need instanceof Need.OnRange range && range.on() == ObjectKind.USER;
    return onUsers || access.table().mode() == AuthMode.ENFORCE;
  }

  /** The first permission that the client needs for {@code command} and does not have, or null. */
  public @Nullable Need missing(Command command) {
    if (rights.isUnlimited()) {
      return null;
    }
    FirstMissing first = new FirstMissing();
    Needs.of(command, first);
    return first.need;
  }

  private final class FirstMissing implements Consumer<Need> {
    private @Nullable Need need;

    @Override
    public void accept(Need next) {
      if (need == null && !allows(next)) {
        need = next;
      }
    }
  }

  /**
   * Whether the client is known. It is known if it has valid credentials, or if anonymous clients
   * have permissions.
   */
  public boolean isKnown() {
    return rights.isKnown();
  }

  /** Whether the client has the permission for {@code need}. */
  public boolean allows(Need need) {
    return switch (need) {
      case Need.OnName(ObjectKind on, Verb verb, Bytes name) -> rights.allows(on, verb, name);
      case Need.OnRange(ObjectKind on, Verb verb, KeyRange names) ->
          rights.allowsAll(on, verb, names);
      case Need.OnLease(LeaseId lease, Verb verb) -> allows(lease, verb);
      case Need.OnlyNodes() -> rights.isUnlimited();
    };
  }

  /**
   * Whether the client may see all keys and locks that are attached to a lease. Otherwise it may
   * see only those that it may read.
   */
  public boolean seesAllOf(Lease lease) {
    return rights.isUnlimited() || isKnown() && user().equals(access.leaseOwners().get(lease.id()));
  }

  /**
   * Whether the client may use a lease. Every known client may use the id of a lease that is not
   * alive. Such an id gives access to nothing, and the client only learns that the lease has ended.
   */
  private boolean allows(LeaseId id, Verb verb) {
    Lease lease = leases.get(id);
    Verb forOthers = verb == Verb.READ ? Verb.READ : Verb.ADMIN;
    if (!isKnown()) {
      return false;
    }
    if (lease == null || allowsLeases(forOthers)) {
      return true;
    }
    String owner = access.leaseOwners().get(id);
    if (owner != null) {
      return owner.equals(user());
    }
    if (lease.keys().isEmpty() && !lease.holdsOrAwaitsLock()) {
      return user().equals(Principal.ANONYMOUS.user()) || allowsLeases(Verb.WRITE);
    }
    return allowsAllOf(lease);
  }

  private String user() {
    return Principal.parse(principal).user();
  }

  private boolean allowsLeases(Verb verb) {
    return rights.allows(ObjectKind.LEASE, verb, Bytes.EMPTY);
  }

  /** Whether the client may write each key and lock that is attached to the lease. */
  private boolean allowsAllOf(Lease lease) {
    MapCursor<Bytes, Boolean> keys = lease.keys().cursor();
    for (Bytes key = keys.nextKey(); key != null; key = keys.nextKey()) {
      if (!rights.allows(ObjectKind.KEY, Verb.WRITE, key)) {
        return false;
      }
    }
    return allowsAllOf(lease.locks().cursor()) && allowsAllOf(lease.waitingFor().cursor());
  }

  private boolean allowsAllOf(MapCursor<LockName, ?> locks) {
    for (LockName name = locks.nextKey(); name != null; name = locks.nextKey()) {
      if (!rights.allows(ObjectKind.of(name.kind()), Verb.WRITE, name.text())) {
        return false;
      }
    }
    return true;
  }
}
