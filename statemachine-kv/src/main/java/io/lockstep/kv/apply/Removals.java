package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.BreakDeadlock;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.ClaimBackup;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.CloseSession;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeleteGroup;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.DrainWorkers;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.EtcdCompact;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.FirstQuota;
import io.lockstep.kv.command.Command.GiveBackShards;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Command.JoinGroup;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.OpenSession;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.ReleaseShards;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.RemoveWorker;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Command.ReportBackup;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.ResizeGroup;
import io.lockstep.kv.command.Command.ResumeSession;
import io.lockstep.kv.command.Command.RetireBackups;
import io.lockstep.kv.command.Command.Revert;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Command.SetLeaderZone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.SetQuota;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Command.Undo;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.QuotaExemption;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.tree.Session;
import io.lockstep.raft.bytes.Bytes;
import java.util.Objects;

/**
 * Tells whether the target of a release or a delete exists, without executing the command. If so,
 * the command does not count against its user's rate of requests.
 */
public final class Removals {
  private Removals() {}

  /**
   * Returns false for a command that neither releases nor deletes. Ignores conditions and guards.
   * Takes one search for each name or range in the command.
   */
  public static boolean hasTarget(State state, Command command) {
    LatchOnceTable table = state.latchesAndPeriods();
    return switch (command) {
      case Delete delete -> state.keys().get(delete.key()) != null;
      case DeletePrefix delete -> state.keys().count(delete.prefix()) > 0;
      case Txn txn -> deletesKeys(state.keys(), txn.transaction());
      case LeaseRevoke revoke -> state.leases().get(revoke.lease()) != null;
      case LockRelease release -> isHeld(state, release.name(), release.grant());
      case ReleaseAfter release -> isHeld(state, release.name(), release.grant());
      case Transfer transfer -> isHeld(state, transfer.name(), transfer.claim());
      case CancelWait cancel -> state.tickets().lockOf(cancel.ticket()) != null;
      case LockForce force -> hasGrant(state, force);
      case RemovePool(Bytes pool) -> Objects.equals(pool, state.workers().pools(pool).firstKey());
      case RemoveLatch remove -> table.latch(remove.name()) != null;
      case FinishOnce finish -> table.once(finish.name()).periodOfClaim(finish.token()) != null;
      case Command.ReopenPeriod reopen ->
          table.once(reopen.name()).done().contains(reopen.period());
      case RemoveOnce remove -> !table.once(remove.name()).done().isEmpty();
      case ReleaseShards release -> hasMovingShard(state, release);
      case RemoveWorker remove -> hasWorker(state, remove);
      case DrainWorkers drain -> beginsDraining(state, drain);
      case GiveBackShards _ -> false;
      case DeleteGroup delete -> state.shards().groups().get(delete.group()) != null;
      case Put _, Add _, Revert _, Undo _ -> false;
      case LeaseGrant _, NamedLeaseGrant _, Renew _ -> false;
      case LockAcquire _, RenewWithTtl _, ConfirmWaiter _, Proclaim _ -> false;
      case ReserveIds _, TakeIds _, SetSequence _, AdvanceFence _, LeaseWorkerId _ -> false;
      case ArriveLatch _, ClaimOnce _ -> false;
      case JoinGroup _, ResizeGroup _ -> false;
      case Command.ForgetJob forget -> state.jobs().get(forget.name()) != null;
      case BreakDeadlock _, Command.PauseJob _, Command.FailStart _ -> false;
      case ServerAlive _, ServerGone _, AnnounceAddress _, PublishKey _, FirstQuota _ -> false;
      case CloseSession close -> state.tree().session(close.session()) != null;
      // The command may stop after its first write.
      case WriteTree write -> write.onlyRemoves() && deletesNode(state, write.writes().getFirst());
      case EditNodes edit -> deletesNode(state, edit.write());
      case RemoveSession remove -> isRemovable(state, remove.session());
      case OpenSession _, ResumeSession _, RevertNodes _, ImportNodes _, AddPart _ -> false;
      case ClaimBackup _, ReportBackup _, RetireBackups _ -> false;
      case Compact _, EtcdCompact _, SetLimits _, SetQuota _ -> false;
      case SetLeaderZone _, ChangeAccess _, RaiseRevision _, RaiseLevel _ -> false;
    };
  }

  private static boolean isRemovable(State state, long id) {
    Session session = state.tree().session(id);
    return session != null && !state.leases().require(session.lease()).isOfRemovedSession();
  }

  private static boolean deletesNode(State state, TreeWrite write) {
    return write.onlyRemoves()
        && write.steps().stream()
            .filter(TreeStep.Delete.class::isInstance)
            .limit(1)
            .anyMatch(step -> state.tree().node(step.path()) != null);
  }

  private static boolean deletesKeys(KeySpace keys, Transaction transaction) {
    return QuotaExemption.operationsOf(transaction)
        .anyMatch(
            step -> step instanceof Operation.Delete delete && keys.count(delete.range()) > 0);
  }

  private static boolean hasGrant(State state, LockForce force) {
    if (force.selectsAll()) {
      Lock lock = state.locks().get(force.name());
      return lock != null && !lock.idle();
    }
    LeaseId lease = force.lease();
    return (lease == null || isHeld(state, force.name(), new GrantReference.ByLease(lease)))
        && (force.token() == 0
            || isHeld(state, force.name(), new GrantReference.ByToken(force.token())));
  }

  private static boolean hasMovingShard(State state, ReleaseShards release) {
    ShardGroup group = state.shards().groups().get(release.group());
    return group != null
        && release.shards().stream()
            .anyMatch(shard -> {
              ShardGrant grant = group.grant(shard, release.lease());
              return grant != null && grant.isMoving();
            });
  }

  private static boolean hasWorker(State state, RemoveWorker remove) {
    ShardGroup group = state.shards().groups().get(remove.group());
    ShardWorker worker = group == null ? null : group.workers().get(remove.worker());
    return worker != null && !worker.removed();
  }

  private static boolean beginsDraining(State state, DrainWorkers drain) {
    ShardGroup group = state.shards().groups().get(drain.group());
    return group != null
        && !drain.cancel()
        && drain.workers().stream().allMatch(group.workers()::contains)
        && drain.workers().stream().anyMatch(name -> !group.workers().require(name).draining());
  }

  private static boolean isHeld(State state, LockName name, GrantReference reference) {
    return switch (reference) {
      case GrantReference.ByToken(long token) -> {
        Lock lock = state.locks().get(name);
        yield lock != null && lock.grants().firstByToken(token) != null;
      }
      case GrantReference.ByLease(LeaseId id) -> {
        Lease lease = state.leases().get(id);
        yield lease != null && lease.locks().contains(name);
      }
    };
  }
}
