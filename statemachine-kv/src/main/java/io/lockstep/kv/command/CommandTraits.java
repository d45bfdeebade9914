package io.lockstep.kv.command;

import static io.lockstep.kv.command.CommandTraits.Effect.ADMINISTERS;
import static io.lockstep.kv.command.CommandTraits.Effect.DELETES;
import static io.lockstep.kv.command.CommandTraits.Effect.GROWS;
import static io.lockstep.kv.command.CommandTraits.Effect.RELEASES;
import static io.lockstep.kv.command.CommandTraits.Effect.RENEWS;
import static io.lockstep.kv.command.CommandTraits.Enforcement.ALWAYS;
import static io.lockstep.kv.command.CommandTraits.Enforcement.BY_MODE;
import static io.lockstep.kv.command.Level.FIFTH;
import static io.lockstep.kv.command.Level.FIRST;
import static io.lockstep.kv.command.Level.FOURTH;
import static io.lockstep.kv.command.Level.SECOND;
import static io.lockstep.kv.command.Level.SEVENTH;
import static io.lockstep.kv.command.Level.SIXTH;
import static io.lockstep.kv.command.Level.THIRD;
import static io.lockstep.kv.command.RequestPriority.ACQUIRE;
import static io.lockstep.kv.command.RequestPriority.IDS;
import static io.lockstep.kv.command.RequestPriority.REMOVE;
import static io.lockstep.kv.command.RequestPriority.RENEW;
import static io.lockstep.kv.command.RequestPriority.SERVICE;
import static io.lockstep.kv.command.RequestPriority.WRITE;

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
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Command.Undo;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;

/**
 * One row of the table of commands, which is {@link #of}. Members must agree on each column except
 * the priority, so these must not change for a released command.
 *
 * @param format the oldest request format that can encode the command
 * @param level the lowest {@link Level} at which the command may be proposed
 * @param priority decides when a node refuses the command under load or with a full disk
 * @param effect decides whether quotas and the limits on stored answers can refuse the command
 * @param enforcement decides in which modes a client needs the permissions of the command
 * @param allowsParts whether a command that exceeds an entry goes through the log in parts
 */
public record CommandTraits(
    int format,
    int level,
    RequestPriority priority,
    Effect effect,
    Enforcement enforcement,
    boolean allowsParts) {

  /** The effect of a command on the state. {@link QuotaExemption} follows from it. */
  public enum Effect {
    /** The command can make the state grow, or it only reads. */
    GROWS,
    /** The command extends a lease or a claim, so a repetition does no harm. */
    RENEWS,
    /** The command ends a grant, a wait, a claim or a lease, or passes a grant on. */
    RELEASES,
    /** The command removes keys or another object. */
    DELETES,
    /** A node or an administrator changes state of bounded size. */
    ADMINISTERS
  }

  /** The values of {@link AuthMode} in which the permissions of a command are enforced. */
  public enum Enforcement {
    /** Only in {@link AuthMode#ENFORCE}. */
    BY_MODE,
    /** In every mode, because the command changes users, roles, tokens or the mode. */
    ALWAYS
  }

  /** The row of a command. Its guards can raise its format and its level. */
  public static CommandTraits of(Command command) {
    CommandTraits traits = table(command);
    return command instanceof Guarded guarded
        ? traits.atLeast(GuardCodec.levelOf(guarded.guards()))
        : traits;
  }

  public boolean grows() {
    return effect == GROWS;
  }

  public boolean isAlwaysEnforced() {
    return enforcement == ALWAYS;
  }

  /** The table. The first matching row applies, so variants precede their command. */
  private static CommandTraits table(Command command) {
    return switch (command) {
      case Put c when c.lease() instanceof OwnTtl -> row(2, FIRST, WRITE, GROWS, BY_MODE);
      case Put _ -> row(1, FIRST, WRITE, GROWS, BY_MODE);
      case Delete _, DeletePrefix _ -> row(1, FIRST, REMOVE, DELETES, BY_MODE);
      case Add c when !c.bounds().isNone() -> row(13, THIRD, WRITE, GROWS, BY_MODE);
      case Add _ -> row(2, FIRST, WRITE, GROWS, BY_MODE);
      case Revert _ -> row(13, THIRD, WRITE, GROWS, BY_MODE);
      case Undo c when c.isStep() -> row(15, FIFTH, WRITE, GROWS, BY_MODE);
      case Undo _ -> row(14, FOURTH, WRITE, GROWS, BY_MODE);
      case Txn c -> ofTransaction(c).atLeast(GuardCodec.levelOf(c.transaction()));
      case LeaseGrant c when !c.labels().isEmpty() -> row(2, FIRST, ACQUIRE, GROWS, BY_MODE);
      case LeaseGrant _ -> row(1, FIRST, ACQUIRE, GROWS, BY_MODE);
      case NamedLeaseGrant _ -> row(3, FIRST, ACQUIRE, GROWS, BY_MODE);
      case Renew c when renewsSession(c) -> row(15, FIFTH, RENEW, RENEWS, BY_MODE);
      case Renew c when !c.guards().isEmpty() -> row(9, FIRST, RENEW, RENEWS, BY_MODE);
      case Renew c -> row(CommandCodec.formatOf(c.renewals()), FIRST, RENEW, RENEWS, BY_MODE);
      case LeaseRevoke _ -> row(1, FIRST, RENEW, RELEASES, BY_MODE);
      case LockAcquire c -> ofAcquire(c);
      case Command.ForgetJob _ -> row(17, SEVENTH, REMOVE, DELETES, BY_MODE);
      case BreakDeadlock _ -> row(16, SIXTH, SERVICE, ADMINISTERS, BY_MODE);
      case LockRelease c when !isLock(c.name()) -> row(3, FIRST, RENEW, RELEASES, BY_MODE);
      case CancelWait c when c.request() != null -> row(8, FIRST, RENEW, RELEASES, BY_MODE);
      case CancelWait c when !isLock(c.name()) -> row(3, FIRST, RENEW, RELEASES, BY_MODE);
      case LockRelease _, CancelWait _ -> row(1, FIRST, RENEW, RELEASES, BY_MODE);
      case ReleaseAfter _ -> row(13, THIRD, RENEW, RELEASES, BY_MODE);
      case RenewWithTtl _ -> row(13, THIRD, RENEW, RENEWS, BY_MODE);
      case ConfirmWaiter _ -> row(11, FIRST, RENEW, RELEASES, BY_MODE);
      case LockForce _, Transfer _ -> row(3, FIRST, RENEW, RELEASES, BY_MODE);
      case Proclaim _ -> row(3, FIRST, WRITE, GROWS, BY_MODE);
      case Command.OfIds c -> ofIds(c);
      case Command.OfLatchesAndPeriods c -> ofLatchesAndPeriods(c);
      case Command.OfShards c -> ofShards(c);
      case Command.OfTree c -> ofTree(c);
      case ClaimBackup _, ReportBackup _ -> row(15, FIFTH, RENEW, RENEWS, BY_MODE);
      case RetireBackups _ -> row(15, FIFTH, SERVICE, ADMINISTERS, BY_MODE);
      case SetLimits c when !c.changesAll() -> row(8, FIRST, SERVICE, ADMINISTERS, BY_MODE);
      case Compact c when c.grantsRevision() > 0 -> row(17, SEVENTH, SERVICE, ADMINISTERS, BY_MODE);
      case SetLimits _, Compact _, ServerAlive _ -> row(1, FIRST, SERVICE, ADMINISTERS, BY_MODE);
      case EtcdCompact _ -> row(13, THIRD, SERVICE, ADMINISTERS, BY_MODE);
      case SetQuota c when c.quota().level() > THIRD ->
          row(14, FOURTH, SERVICE, ADMINISTERS, BY_MODE);
      case SetQuota _ -> row(13, THIRD, SERVICE, ADMINISTERS, BY_MODE);
      case ServerGone _, FirstQuota _ -> row(8, FIRST, SERVICE, ADMINISTERS, BY_MODE);
      case AnnounceAddress _ -> row(4, FIRST, SERVICE, ADMINISTERS, BY_MODE);
      case PublishKey _ -> row(5, FIRST, SERVICE, ADMINISTERS, BY_MODE);
      case RaiseRevision _, SetLeaderZone _ -> row(13, THIRD, SERVICE, ADMINISTERS, BY_MODE);
      case ChangeAccess c -> row(12, SECOND, SERVICE, GROWS, ALWAYS).atLeast(levelOf(c));
      // The only format that is newer than its level allows. A node proposes this command only
      // after all members have reported that they support the new level.
      case RaiseLevel _ -> row(12, FIRST, SERVICE, ADMINISTERS, BY_MODE);
    };
  }

  private static CommandTraits ofTransaction(Txn txn) {
    if (txn.transaction().hasBounds()) {
      return row(13, THIRD, WRITE, GROWS, BY_MODE);
    }
    return txn.transaction().onlyRemoves()
        ? row(TxnCodec.formatOf(txn), FIRST, REMOVE, DELETES, BY_MODE)
        : row(TxnCodec.formatOf(txn), FIRST, WRITE, GROWS, BY_MODE);
  }

  private static CommandTraits ofAcquire(LockAcquire acquire) {
    int format = acquire.confirmable() ? 11 : LockRequestCodec.formatOf(acquire);
    return row(format, FIRST, ACQUIRE, GROWS, BY_MODE)
        .atLeast(acquire.intent().isNone() ? FIRST : SIXTH);
  }

  private static CommandTraits ofIds(Command.OfIds command) {
    return switch (command) {
      case ReserveIds _ -> row(3, FIRST, SERVICE, GROWS, BY_MODE);
      case TakeIds _, LeaseWorkerId _ -> row(3, FIRST, IDS, GROWS, BY_MODE);
      case AdvanceFence _ -> row(3, FIRST, WRITE, GROWS, BY_MODE);
      case RemovePool _ -> row(8, FIRST, REMOVE, DELETES, BY_MODE);
    };
  }

  private static CommandTraits ofLatchesAndPeriods(Command.OfLatchesAndPeriods command) {
    return switch (command) {
      case ArriveLatch _ -> row(3, FIRST, ACQUIRE, GROWS, BY_MODE);
      case RemoveLatch _ -> row(3, FIRST, REMOVE, DELETES, BY_MODE);
      case ClaimOnce c when c.maxHoldMillis() > 0 -> row(16, SIXTH, ACQUIRE, GROWS, BY_MODE);
      case ClaimOnce _ -> row(9, FIRST, ACQUIRE, GROWS, BY_MODE);
      case FinishOnce _ -> row(3, FIRST, RENEW, RELEASES, BY_MODE);
      case RemoveOnce _ -> row(8, FIRST, REMOVE, DELETES, BY_MODE);
    };
  }

  private static CommandTraits ofShards(Command.OfShards command) {
    return switch (command) {
      case JoinGroup c when c.options().hasDelays() -> row(15, FIFTH, ACQUIRE, GROWS, BY_MODE);
      case JoinGroup _ -> row(14, FOURTH, ACQUIRE, GROWS, BY_MODE);
      case ResizeGroup _ -> row(14, FOURTH, WRITE, GROWS, BY_MODE);
      case ReleaseShards _, RemoveWorker _ -> row(14, FOURTH, RENEW, RELEASES, BY_MODE);
      case DeleteGroup _ -> row(14, FOURTH, REMOVE, DELETES, BY_MODE);
      case GiveBackShards _ -> row(15, FIFTH, WRITE, GROWS, BY_MODE);
      // Quotas can refuse a cancellation, so that no client fills the history by alternating.
      case DrainWorkers c when c.cancel() -> row(15, FIFTH, WRITE, GROWS, BY_MODE);
      case DrainWorkers _ -> row(15, FIFTH, RENEW, RELEASES, BY_MODE);
    };
  }

  private static CommandTraits ofTree(Command.OfTree command) {
    return switch (command) {
      case OpenSession _ -> row(15, FIFTH, ACQUIRE, GROWS, BY_MODE);
      case ResumeSession _ -> row(15, FIFTH, RENEW, RENEWS, BY_MODE);
      case CloseSession _, RemoveSession _ -> row(15, FIFTH, RENEW, RELEASES, BY_MODE);
      case EditNodes c when c.write().onlyRemoves() ->
          row(16, SIXTH, REMOVE, DELETES, BY_MODE).inParts();
      case EditNodes _ -> row(16, SIXTH, WRITE, GROWS, BY_MODE).inParts();
      case AddPart _ -> row(16, SIXTH, WRITE, ADMINISTERS, BY_MODE);
      case RevertNodes c when c.batch().hasLargeData() ->
          row(16, SIXTH, WRITE, GROWS, BY_MODE).inParts();
      case RevertNodes _, ImportNodes _ -> row(15, FIFTH, WRITE, GROWS, BY_MODE).inParts();
      case WriteTree c when c.onlyRemoves() -> row(15, FIFTH, REMOVE, DELETES, BY_MODE).inParts();
      case WriteTree _ -> row(15, FIFTH, WRITE, GROWS, BY_MODE).inParts();
    };
  }

  /** Whether the command renews a ZooKeeper session. */
  public static boolean renewsSession(Renew renew) {
    return CommandCodec.formatOf(renew.renewals()) == Level.formatMax(FIFTH);
  }

  private static boolean isLock(LockName name) {
    return name.kind() == LockKind.LOCK;
  }

  private static int levelOf(ChangeAccess command) {
    return command.change() instanceof AccessChange.PutRole(Role role)
        ? role.permissions().stream().mapToInt(one -> one.on().level()).max().orElse(SECOND)
        : SECOND;
  }

  private static CommandTraits row(
      int format, int level, RequestPriority priority, Effect effect, Enforcement enforcement) {
    return new CommandTraits(format, level, priority, effect, enforcement, false);
  }

  private CommandTraits inParts() {
    return new CommandTraits(format, level, priority, effect, enforcement, true);
  }

  /** Raises this row to {@code needed} and its format, unless it has that level already. */
  private CommandTraits atLeast(int needed) {
    return level >= needed
        ? this
        : row(Level.formatMax(needed), needed, priority, effect, enforcement);
  }
}
