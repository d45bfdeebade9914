package io.lockstep.kv.command;

import static io.lockstep.kv.command.Budget.EXEMPT;
import static io.lockstep.kv.command.Budget.REFUSED;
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
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import org.jspecify.annotations.Nullable;

/**
 * One row of the table of commands, which is {@link #of}. Members must agree on each column except
 * {@code priority}, {@code inspected} and {@code audited}, so a release freezes the others.
 *
 * @param format the oldest request format that can encode the command
 * @param level the lowest {@link Level} at which the command may be proposed
 * @param priority decides when a node refuses the command under load or with a full disk
 * @param effect decides whether quotas and the limits on stored answers can refuse the command
 * @param enforcement decides in which modes a client needs the permissions of the command
 * @param owned the command if its permissions depend on an owner; otherwise {@link #NO_OWNER}
 * @param budget decides whether too much work refuses the command
 * @param inspected the command if the leader inspects it; otherwise {@link #DIRECT}
 * @param audited the command if its audit line describes the change; otherwise {@link #PLAIN}
 * @param allowsParts whether a command that exceeds an entry goes through the log in parts
 */
public record CommandTraits(
    int format,
    int level,
    RequestPriority priority,
    Effect effect,
    Enforcement enforcement,
    @Nullable OwnerDependent owned,
    Budget budget,
    @Nullable Inspected inspected,
    @Nullable Audited audited,
    boolean allowsParts) {

  private static final @Nullable OwnerDependent NO_OWNER = null;
  private static final @Nullable Inspected DIRECT = null;
  private static final @Nullable Audited PLAIN = null;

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
      case Command.OfIds c -> ofIds(c);
      case Command.OfLatchesAndPeriods c -> ofLatchesAndPeriods(c);
      case Command.OfShards c -> ofShards(c);
      case Command.OfTree c -> ofTree(c);
      case Put c ->
          row(formatOf(c), FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Delete _ -> row(1, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case DeletePrefix c ->
          row(1, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, budgetOf(c), DIRECT, PLAIN);
      case Add c ->
          row(2, FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN)
              .from(THIRD, !c.bounds().isNone());
      case Revert c -> row(13, THIRD, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case Undo c ->
          row(14, FOURTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c)
              .from(FIFTH, c.isStep());
      case Txn c -> ofTransaction(c).atLeast(GuardCodec.levelOf(c.transaction()));
      case LeaseGrant c ->
          row(formatOf(c), FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case NamedLeaseGrant _ ->
          row(3, FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Renew c ->
          row(formatOf(c), FIRST, RENEW, RENEWS, BY_MODE, c, REFUSED, c, PLAIN)
              .from(FIFTH, renewsSession(c));
      case LeaseRevoke _ ->
          row(1, FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case LockAcquire c ->
          row(formatOf(c), FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, c, PLAIN)
              .from(SIXTH, !c.intent().isNone());
      case LockRelease c ->
          row(formatOf(c.name()), FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, c, PLAIN);
      case CancelWait c ->
          row(formatOf(c), FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case ReleaseAfter _ ->
          row(13, THIRD, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case RenewWithTtl c -> row(13, THIRD, RENEW, RENEWS, BY_MODE, c, REFUSED, DIRECT, PLAIN);
      case ConfirmWaiter _ ->
          row(11, FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case LockForce c ->
          row(3, FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, budgetOf(c), DIRECT, PLAIN);
      case Transfer _ -> row(3, FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case Proclaim _ -> row(3, FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case BreakDeadlock _ ->
          row(16, SIXTH, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case ForgetJob _ ->
          row(17, SEVENTH, REMOVE, DELETES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case Command.OfBackups c -> ofBackups(c);
      case ServerAlive _ ->
          row(1, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case ServerGone _ ->
          row(8, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case AnnounceAddress _ ->
          row(4, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case PublishKey _ ->
          row(5, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case FirstQuota _ ->
          row(8, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case SetLimits c -> administers(c, c.changesAll() ? 1 : 8, FIRST);
      case Compact c -> administers(c, 1, FIRST).from(SEVENTH, c.grantsRevision() > 0);
      case EtcdCompact c -> administers(c, 13, THIRD);
      case SetQuota c -> administers(c, 13, THIRD).from(FOURTH, c.quota().level() > THIRD);
      case RaiseRevision c -> administers(c, 13, THIRD);
      case SetLeaderZone c -> administers(c, 13, THIRD);
      // The only format that is newer than its level allows. A node proposes this command only
      // after all members have reported that they support the new level.
      case RaiseLevel c -> administers(c, 12, FIRST);
      case ChangeAccess c ->
          row(12, SECOND, SERVICE, GROWS, ALWAYS, NO_OWNER, REFUSED, DIRECT, c).atLeast(levelOf(c));
    };
  }

  /** The row of a command with which an administrator changes a setting of the cluster. */
  private static CommandTraits administers(Audited c, int format, int level) {
    return row(format, level, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
  }

  private static CommandTraits ofTransaction(Txn c) {
    if (c.transaction().hasBounds()) {
      return row(13, THIRD, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, c, PLAIN);
    }
    return c.transaction().onlyRemoves()
        ? row(TxnCodec.formatOf(c), FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, c, PLAIN)
        : row(TxnCodec.formatOf(c), FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, c, PLAIN);
  }

  private static CommandTraits ofIds(Command.OfIds command) {
    return switch (command) {
      case ReserveIds _ -> row(3, FIRST, SERVICE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case TakeIds c -> row(3, FIRST, IDS, GROWS, BY_MODE, NO_OWNER, REFUSED, c, PLAIN);
      case LeaseWorkerId _ -> row(3, FIRST, IDS, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case AdvanceFence _ -> row(3, FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case RemovePool _ ->
          row(8, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
    };
  }

  private static CommandTraits ofLatchesAndPeriods(Command.OfLatchesAndPeriods command) {
    return switch (command) {
      case ArriveLatch _ ->
          row(3, FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case RemoveLatch _ ->
          row(3, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case ClaimOnce c ->
          row(9, FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN)
              .from(SIXTH, c.maxHoldMillis() > 0);
      case FinishOnce _ -> row(3, FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case RemoveOnce _ ->
          row(8, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
    };
  }

  private static CommandTraits ofBackups(Command.OfBackups command) {
    return switch (command) {
      case ClaimBackup _, ReportBackup _ ->
          row(15, FIFTH, RENEW, RENEWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case RetireBackups c -> administers(c, 15, FIFTH);
    };
  }

  private static CommandTraits ofShards(Command.OfShards command) {
    return switch (command) {
      case JoinGroup c ->
          row(14, FOURTH, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN)
              .from(FIFTH, c.options().hasDelays());
      case ResizeGroup c -> row(14, FOURTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case ReleaseShards _ ->
          row(14, FOURTH, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case RemoveWorker c ->
          row(14, FOURTH, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case DeleteGroup c -> row(14, FOURTH, REMOVE, DELETES, BY_MODE, c, REFUSED, DIRECT, PLAIN);
      case GiveBackShards _ ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      // Quotas can refuse a cancellation, so that no client fills the history by alternating.
      case DrainWorkers c when c.cancel() ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case DrainWorkers c -> row(15, FIFTH, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
    };
  }

  private static CommandTraits ofTree(Command.OfTree command) {
    return switch (command) {
      case OpenSession _ ->
          row(15, FIFTH, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case ResumeSession _ ->
          row(15, FIFTH, RENEW, RENEWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case CloseSession _ ->
          row(15, FIFTH, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case RemoveSession c ->
          row(15, FIFTH, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case EditNodes c when c.write().onlyRemoves() ->
          row(16, SIXTH, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c).inParts();
      case EditNodes c ->
          row(16, SIXTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c).inParts();
      case AddPart _ ->
          row(16, SIXTH, WRITE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case RevertNodes c ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c)
              .from(SIXTH, c.batch().hasLargeData())
              .inParts();
      case ImportNodes c ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c).inParts();
      // TreeWrites gives each write a budget of its own.
      case WriteTree c when c.onlyRemoves() ->
          row(15, FIFTH, REMOVE, DELETES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN).inParts();
      case WriteTree _ ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN).inParts();
    };
  }

  /** Whether the command renews a ZooKeeper session. */
  public static boolean renewsSession(Renew renew) {
    return CommandCodec.formatOf(renew.renewals()) == Level.formatMax(FIFTH);
  }

  private static int formatOf(Put put) {
    return put.lease() instanceof OwnTtl ? 2 : 1;
  }

  private static int formatOf(LeaseGrant grant) {
    return grant.labels().isEmpty() ? 1 : 2;
  }

  private static int formatOf(Renew renew) {
    return renew.guards().isEmpty() ? CommandCodec.formatOf(renew.renewals()) : 9;
  }

  private static int formatOf(LockAcquire acquire) {
    return acquire.confirmable() ? 11 : LockRequestCodec.formatOf(acquire);
  }

  private static int formatOf(CancelWait cancel) {
    return cancel.request() == null ? formatOf(cancel.name()) : 8;
  }

  private static int formatOf(LockName name) {
    return name.kind() == LockKind.LOCK ? 1 : 3;
  }

  private static Budget budgetOf(DeletePrefix delete) {
    return new Budget.OfPrefix(delete.prefix());
  }

  private static Budget budgetOf(LockForce force) {
    return new Budget.OfGrants(force.name(), force.token());
  }

  private static int levelOf(ChangeAccess command) {
    return command.change() instanceof AccessChange.PutRole(Role role)
        ? role.permissions().stream().mapToInt(one -> one.on().level()).max().orElse(SECOND)
        : SECOND;
  }

  private static CommandTraits row(
      int format,
      int level,
      RequestPriority priority,
      Effect effect,
      Enforcement enforcement,
      @Nullable OwnerDependent owned,
      Budget budget,
      @Nullable Inspected inspected,
      @Nullable Audited audited) {
    return new CommandTraits(
        format, level, priority, effect, enforcement, owned, budget, inspected, audited, false);
  }

  private CommandTraits inParts() {
    return with(format, level, true);
  }

  /** Raises this row to the level {@code needed} if the command uses a feature of that level. */
  private CommandTraits from(int needed, boolean usesFeature) {
    return usesFeature ? atLeast(needed) : this;
  }

  /** Raises this row to {@code needed} and its format, unless it has that level already. */
  private CommandTraits atLeast(int needed) {
    return level >= needed ? this : with(Level.formatMax(needed), needed, allowsParts);
  }

  private CommandTraits with(int format, int level, boolean parts) {
    return new CommandTraits(
        format, level, priority, effect, enforcement, owned, budget, inspected, audited, parts);
  }
}
