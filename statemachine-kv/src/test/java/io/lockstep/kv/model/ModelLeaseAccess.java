package io.lockstep.kv.model;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantChange;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Contract (Permissions): the leases that one known client may use. */
final class ModelLeaseAccess {
  private static final Need CREATE = Need.on(ObjectKind.LEASE, Verb.WRITE);

  private final KvModel model;
  private final String principal;
  private final String user;

  ModelLeaseAccess(KvModel model, String principal) {
    this.model = model;
    this.principal = principal;
    user = Principal.parse(principal).user();
  }

  /** The permission that a refusal names; null if the client may use the lease. */
  @Nullable Need missing(Need.OnLease need) {
    ModelLeases.Lease lease = model.leases.get(need.lease());
    boolean reads = need.verb() == Verb.READ;
    if (lease == null || has(Need.on(ObjectKind.LEASE, reads ? Verb.READ : Verb.ADMIN))) {
      return null;
    }
    String owner = model.access.owner(lease.id);
    boolean forKeyOrLock = lease.madeForKey || lease.madeForLock;
    List<Need> needs = contents(lease.id);
    if (user.equals(owner)) {
      if (!forKeyOrLock && purpose(lease.id).isEmpty()) {
        needs.addFirst(CREATE);
      }
      return reads || model.level < 3 ? null : firstMissing(needs);
    }
    if (owner != null && !(reads && (forKeyOrLock || model.shards.isWorker(lease.id)))) {
      return need;
    }
    if (needs.isEmpty() && (model.level >= 3 || !user.equals("anonymous"))) {
      needs.add(CREATE);
    }
    return firstMissing(needs) == null ? null : need;
  }

  /** As {@link #missing(Need.OnLease)}, for a renewal that names a key or a grant. */
  @Nullable Need missing(Renewal renewal) {
    LeaseId lease = null;
    if (renewal instanceof Renewal.OfKey(Bytes key)) {
      KeyRecord record = model.keys.records.get(key);
      lease = record == null ? null : record.meta().lease();
    } else if (renewal instanceof Renewal.OfGrant(LockName name, GrantReference reference)) {
      lease = leaseOf(model.locks.byName.get(name), reference);
    }
    if (model.level < 3 || lease == null || has(Need.on(ObjectKind.LEASE, Verb.ADMIN))) {
      return null;
    }
    Need missing = firstMissing(contents(lease));
    boolean isOwner = user.equals(model.access.owner(lease));
    return missing == null || isOwner ? missing : new Need.OnLease(lease, Verb.WRITE);
  }

  /** Only the owner of its lease, or an administrator, ends or changes a grant. */
  @Nullable Need missingOnGrant(GrantChange change) {
    return switch (change) {
      case Command.LockRelease release -> missingOnGrant(release.name(), release.grant());
      case Command.ReleaseAfter release -> missingOnGrant(release.name(), release.grant());
      case Command.Proclaim proclaim -> missingOnGrant(proclaim.name(), proclaim.claim());
      case Command.Transfer transfer -> missingOnGrant(transfer.name(), transfer.claim());
      case Command.CancelWait cancel -> {
        ModelLocks.Lock lock = model.locks.byName.get(cancel.name());
        ModelLocks.Grant grant =
            lock == null ? null : lock.find(one -> one.ticket().equals(cancel.ticket()));
        yield grant == null || cancel.keepGrant()
            ? null
            : ofOtherUser(grant.lease(), Need.onLock(Verb.ADMIN, cancel.name()));
      }
      case Command.FinishOnce(Bytes name, long token) ->
          ofOtherUser(
              model.latchesAndPeriods.leaseOfClaim(name, token).orElse(null),
              new Need.OnName(ObjectKind.ONCE, Verb.ADMIN, name));
      case Command.ReleaseShards(Bytes group, LeaseId lease, var _) ->
          ofOtherUser(lease, new Need.OnName(ObjectKind.SHARD, Verb.ADMIN, group));
      case Command.GiveBackShards(Bytes group, LeaseId lease, var _) ->
          ofOtherUser(lease, new Need.OnName(ObjectKind.SHARD, Verb.ADMIN, group));
    };
  }

  @Nullable Need missingOnGrant(LockName name, GrantReference grant) {
    return ofOtherUser(leaseOf(model.locks.byName.get(name), grant), Need.onLock(Verb.ADMIN, name));
  }

  private @Nullable Need ofOtherUser(@Nullable LeaseId lease, Need admin) {
    if (model.level < 11 || lease == null || model.leases.get(lease) == null) {
      return null;
    }
    String owner = model.access.owner(lease);
    boolean isAdmin = has(admin) || has(Need.on(ObjectKind.LEASE, Verb.ADMIN));
    return owner == null || owner.equals(user) || isAdmin ? null : admin;
  }

  private static @Nullable LeaseId leaseOf(
      ModelLocks.@Nullable Lock lock, GrantReference reference) {
    if (lock == null || reference instanceof ByToken(long token) && lock.ambiguous(token)) {
      return null;
    }
    ModelLocks.Grant grant =
        lock.find(one -> ModelLocks.matches(reference, one.token(), one.lease()));
    return grant == null ? null : grant.lease();
  }

  /** The write permissions for everything that a lease holds or waits for. */
  private List<Need> contents(LeaseId lease) {
    List<Need> needs = model.level < 3 ? new ArrayList<>() : purpose(lease);
    model.keys.keysOn(lease).forEach(key -> needs.add(Need.onKey(Verb.WRITE, key)));
    for (List<LockName> names :
        List.of(model.locks.locksHeldBy(lease), model.waiters.locksAwaitedBy(lease))) {
      new TreeSet<>(names).forEach(name -> needs.add(Need.onLock(Verb.WRITE, name)));
    }
    return needs;
  }

  /** The write permission for the worker id, the group or the claim of a lease, if it has one. */
  private List<Need> purpose(LeaseId lease) {
    List<Need> needs = new ArrayList<>();
    model.workers.pools.forEach((name, pool) -> {
      if (pool.workers.stream().anyMatch(worker -> lease.equals(worker.lease))) {
        needs.add(new Need.OnName(ObjectKind.WORKER, Verb.WRITE, name));
      }
    });
    model
        .latchesAndPeriods
        .nameClaimedBy(lease)
        .ifPresent(name -> needs.add(new Need.OnName(ObjectKind.ONCE, Verb.WRITE, name)));
    model
        .shards
        .groupOf(lease)
        .ifPresent(group -> needs.add(new Need.OnName(ObjectKind.SHARD, Verb.WRITE, group.name)));
    return needs;
  }

  private @Nullable Need firstMissing(List<Need> needs) {
    return needs.stream().filter(need -> !has(need)).findFirst().orElse(null);
  }

  private boolean has(Need need) {
    return model.access.allows(principal, need);
  }
}
