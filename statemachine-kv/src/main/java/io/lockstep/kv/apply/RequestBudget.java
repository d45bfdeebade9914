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
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Command.Undo;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.primitive.StoredAnswer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which requests are refused if their work exceeds {@link SafetyRules#requestUnitsMax}. */
final class RequestBudget {
  private static final Supplier<Result> REFUSED = Failure.TooMuchWork::new;

  private RequestBudget() {}

  /**
   * Returns the source of the refusal for a request that exceeds the budget, or null if the request
   * has no budget. Use the source after the request was undone.
   */
  static @Nullable Supplier<Result> refusalOf(Draft draft, Request request) {
    Supplier<Result> refusal =
        draft.level < Level.FOURTH ? null : refusalOf(draft, request.command());
    return refusal == null || isRetry(draft, request.key()) ? null : refusal;
  }

  private static @Nullable Supplier<Result> refusalOf(Draft draft, Command command) {
    return switch (command) {
      // These end one object. A client cannot split them, and an expiry would do the same work.
      case LeaseRevoke _, LockRelease _, ReleaseAfter _, Transfer _, CancelWait _ -> null;
      case FinishOnce _, ServerGone _, BreakDeadlock _, ForgetJob _ -> null;
      case LockForce force -> endsSeveralGrants(draft, force) ? REFUSED : null;
      case DeletePrefix delete -> () -> tooManyKeys(draft, delete);
      case Put _, Delete _, Add _, Txn _, Revert _, Undo _ -> REFUSED;
      case LeaseGrant _, NamedLeaseGrant _, Renew _ -> REFUSED;
      case LockAcquire _, RenewWithTtl _, ConfirmWaiter _, Proclaim _ -> REFUSED;
      case ReserveIds _, TakeIds _, AdvanceFence _, LeaseWorkerId _, RemovePool _ -> REFUSED;
      case ArriveLatch _, RemoveLatch _, ClaimOnce _, RemoveOnce _ -> REFUSED;
      case JoinGroup _, ReleaseShards _, ResizeGroup _, RemoveWorker _, DeleteGroup _ -> REFUSED;
      case GiveBackShards _, DrainWorkers _ -> REFUSED;
      case ServerAlive _, AnnounceAddress _, PublishKey _, FirstQuota _ -> REFUSED;
      case OpenSession _, ResumeSession _, RemoveSession _, RevertNodes _, ImportNodes _ -> REFUSED;
      case EditNodes _, AddPart _ -> REFUSED;
      // The first ends one object. TreeWrites gives each write a budget of its own.
      case CloseSession _, WriteTree _ -> null;
      case ClaimBackup _, ReportBackup _, RetireBackups _ -> REFUSED;
      case Compact _, EtcdCompact _, SetLimits _, SetQuota _ -> REFUSED;
      case SetLeaderZone _, ChangeAccess _, RaiseRevision _, RaiseLevel _ -> REFUSED;
    };
  }

  /** A client splits the delete of a prefix with its limit, whose small maximum always fits. */
  private static Failure tooManyKeys(Draft draft, DeletePrefix delete) {
    return new Failure.TooManyKeysInRange(
        draft.keys.count(delete.prefix()), Limits.SMALL_RANGE_KEYS_MAX);
  }

  private static boolean endsSeveralGrants(Draft draft, LockForce force) {
    Lock lock = draft.locks.get(force.name());
    return lock != null
        && (force.token() == 0
                ? lock.grants().size()
                : lock.grants().allByToken(force.token()).size())
            > 1;
  }

  /** A retry is not executed, and its refusal would deny the effect of the first attempt. */
  private static boolean isRetry(Draft draft, @Nullable RequestKey key) {
    StoredAnswer first = key == null ? null : IdempotentRequests.firstAnswer(draft, key);
    return key != null && first != null && first.key().isSameRequest(key);
  }
}
