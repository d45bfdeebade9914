package io.lockstep.kv.apply;

import io.lockstep.kv.access.Rights;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.DeleteGroup;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.GrantChange;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one client may do, based on the users, roles and leases in one state. Owned by one
 * thread.
 */
public final class Authorization {
  private final State state;
  private final String principal;
  private final Rights rights;
  private final WorkMeter meter;
  private final LeaseAuthorization leases;

  private Authorization(State state, String principal, long clusterTimeMillis, WorkMeter meter) {
    this.state = state;
    this.principal = principal;
    this.rights = state.access().table().rights(principal, clusterTimeMillis);
    this.meter = meter;
    // Caches differ between members, so each entry pays for combining the roles.
    meter.change(rights.permissionCount());
    this.leases = new LeaseAuthorization(state, principal, rights, meter);
  }

  /**
   * The authorization of a client.
   *
   * @param principal the text of a {@link Principal}
   * @param clusterTimeMillis the time at which the client's token must be valid
   */
  public static Authorization of(State state, String principal, long clusterTimeMillis) {
    return new Authorization(state, principal, clusterTimeMillis, new WorkMeter());
  }

  /**
   * The authorization of the client whose entry is applied. Its checks charge the entry's meter.
   */
  static Authorization of(Draft draft, String principal) {
    return new Authorization(draft.state(), principal, draft.now, draft.meter);
  }

  /** The permissions of the client. */
  public Rights rights() {
    return rights;
  }

  /** The first permission that the client needs for {@code command} and does not have, or null. */
  public @Nullable Need missing(Command command) {
    if (rights.isUnlimited()) {
      return null;
    }
    return switch (CommandTraits.of(command).owned()) {
      case null -> missingNeed(command);
      case Renew renew -> missingToRenew(command, renew.renewals());
      case RenewWithTtl renew -> {
        Need missing = missingToRenew(command, List.of(renew.renewal()));
        yield missing != null ? missing : leases.missingToChange(renew.name(), renew.grant());
      }
      case Command.LockRelease _,
          Command.ReleaseAfter _,
          Command.CancelWait _,
          Command.Proclaim _,
          Command.Transfer _,
          Command.FinishOnce _,
          Command.ReleaseShards _,
          Command.GiveBackShards _ -> {
        Need missing = missingNeed(command);
        yield missing != null ? missing : leases.missingToChange((GrantChange) command);
      }
      case DeleteGroup(Bytes group) -> mayDeleteOwnGroup(group) ? null : missingNeed(command);
    };
  }

  /** The first of the {@link Needs} of {@code command} that the client lacks, or null. */
  private @Nullable Need missingNeed(Command command) {
    FirstMissing first = new FirstMissing();
    Needs.of(command, first);
    return first.need;
  }

  /**
   * The creator of a group without workers needs only {@code write} to delete it. A missing group
   * counts as the client's own, so that a retry gets the answer to its first attempt.
   */
  private boolean mayDeleteOwnGroup(Bytes name) {
    if (state.level() < Level.FIFTH) {
      return false;
    }
    meter.search(name);
    ShardGroup group = state.shards().groups().get(name);
    return (group == null
            || group.workers().isEmpty()
                && group.creator().equals(Principal.parse(principal).user()))
        && rights.allows(ObjectKind.SHARD, Verb.WRITE, name);
  }

  /** A renewal also needs the permission to extend each lease. */
  private @Nullable Need missingToRenew(Command command, List<Renewal> renewals) {
    Need missing = missingNeed(command);
    for (int i = 0; missing == null && i < renewals.size(); i++) {
      missing = leases.missingToExtend(renewals.get(i));
    }
    return missing;
  }

  private final class FirstMissing implements Consumer<Need> {
    private @Nullable Need need;

    @Override
    public void accept(Need next) {
      meter.search(1);
      if (need == null && !allows(next)) {
        need = next instanceof Need.OnLease onLease ? leases.missing(onLease) : next;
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
      case Need.OnLease onLease -> leases.missing(onLease) == null;
      case Need.OnlyNodes() -> rights.isUnlimited();
    };
  }

  /**
   * Whether the client may see all keys and locks that are attached to a lease. Otherwise it may
   * see only those that it may read.
   */
  public boolean seesAllOf(Lease lease) {
    return rights.isUnlimited() || leases.seesAllOf(lease);
  }
}
