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
import io.lockstep.kv.command.Command.ForgetJob;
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
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * How a command counts against quotas. {@link QuotaCommands} measures keys, leases and locks in the
 * state. A charge adds the facts that the state does not show: the object that {@link ObjectBudget}
 * charges, the history that {@link HistoryBudget} charges, and the ticket that {@link LeaseOwners}
 * records. Only a command that {@linkplain CommandTraits#grows grows} the state pays for history,
 * except for a {@link ShardRelease}.
 */
sealed interface Charge {
  Charge FREE = new Free();
  Charge EVENTS = new Events();
  Charge PUTS = new Puts();

  /** The command does not grow the state, and changes the size of no charged object. */
  record Free() implements Charge {}

  /** The command pays for the keys that it puts, or else for its events. */
  record Events() implements Charge {}

  /** The command pays only for the keys that it puts, so its deletes are free. */
  record Puts() implements Charge {}

  /** As {@link Puts}, but free if the undo of {@code revision} has several steps. */
  record UndoStep(long revision) implements Charge {}

  /** The command creates a ticket, and pays for its events and for the end of its grant. */
  record Ticket(LockAcquire acquire) implements Charge {}

  /** As {@link Events}, and the size of an object counts for the user that makes it grow. */
  record OnObject(ObjectKind kind, Bytes name) implements Charge {}

  /** As {@link OnObject} for the periods of {@code name}. Pays for the end of the claim too. */
  record Claim(Bytes name) implements Charge {}

  /**
   * As {@link OnObject} for a group. Pays for the moves of shards too.
   *
   * @param worker the worker that joins; null if the number of shards changes
   */
  record ShardMoves(Bytes group, @Nullable String worker) implements Charge {}

  /** From {@link Level#FIFTH} on, the command pays for its events, but is never refused. */
  record ShardRelease() implements Charge {}

  /** The command holds several writes, and {@link TreeWrites} charges each one by itself. */
  record EachWrite() implements Charge {}

  static Charge of(Command command) {
    return switch (command) {
      case Put _, Add _, LeaseGrant _, NamedLeaseGrant _, Proclaim _, ChangeAccess _ -> EVENTS;
      case Command.FailStart _ -> EVENTS;
      case Txn _, Revert _ -> PUTS;
      case Undo undo -> undo.isStep() ? new UndoStep(undo.revision()) : PUTS;
      case LockAcquire acquire -> new Ticket(acquire);
      case ReserveIds reserve -> new OnObject(ObjectKind.SEQUENCE, reserve.name());
      case TakeIds take -> new OnObject(ObjectKind.SEQUENCE, take.name());
      case SetSequence set -> new OnObject(ObjectKind.SEQUENCE, set.name());
      case AdvanceFence advance -> new OnObject(ObjectKind.FENCE, advance.name());
      case LeaseWorkerId lease -> new OnObject(ObjectKind.WORKER, lease.name());
      case RemovePool remove -> new OnObject(ObjectKind.WORKER, remove.name());
      case ArriveLatch arrive -> new OnObject(ObjectKind.LATCH, arrive.name());
      case RemoveLatch remove -> new OnObject(ObjectKind.LATCH, remove.name());
      case ClaimOnce claim -> new Claim(claim.name());
      case FinishOnce finish -> new OnObject(ObjectKind.ONCE, finish.name());
      case Command.ReopenPeriod reopen -> new OnObject(ObjectKind.ONCE, reopen.name());
      case RemoveOnce remove -> new OnObject(ObjectKind.ONCE, remove.name());
      case JoinGroup join -> new ShardMoves(join.group(), join.worker());
      case ResizeGroup resize -> new ShardMoves(resize.group(), null);
      case ReleaseShards _ -> new ShardRelease();
      case GiveBackShards give -> new OnObject(ObjectKind.SHARD, give.group());
      case DrainWorkers drain -> drain.cancel() ? EVENTS : new ShardRelease();
      case DeleteGroup delete -> new OnObject(ObjectKind.SHARD, delete.group());
      case Delete _, DeletePrefix _ -> FREE;
      case Renew _, LeaseRevoke _ -> FREE;
      case LockRelease _, ReleaseAfter _, RenewWithTtl _ -> FREE;
      case CancelWait _, ConfirmWaiter _, LockForce _, Transfer _ -> FREE;
      case RemoveWorker _ -> FREE;
      case BreakDeadlock _, ForgetJob _, Command.PauseJob _ -> FREE;
      case ServerAlive _, ServerGone _, AnnounceAddress _, PublishKey _, FirstQuota _ -> FREE;
      case OpenSession _, RevertNodes _, ImportNodes _ -> EVENTS;
      case EditNodes edit -> edit.write().onlyRemoves() ? FREE : EVENTS;
      case WriteTree _ -> new EachWrite();
      case ResumeSession _, CloseSession _, RemoveSession _, AddPart _ -> FREE;
      case ClaimBackup _, ReportBackup _, RetireBackups _ -> FREE;
      case Compact _, EtcdCompact _, SetLimits _, SetQuota _ -> FREE;
      case SetLeaderZone _, RaiseRevision _, RaiseLevel _ -> FREE;
    };
  }
}
