package io.lockstep.kv.command;

import static io.lockstep.kv.command.Budget.EXEMPT;
import static io.lockstep.kv.command.Budget.REFUSED;
import static io.lockstep.kv.command.CommandTraits.Effect.ADMINISTERS;
import static io.lockstep.kv.command.CommandTraits.Effect.CHANGES;
import static io.lockstep.kv.command.CommandTraits.Effect.CONFIGURES;
import static io.lockstep.kv.command.CommandTraits.Effect.DELETES;
import static io.lockstep.kv.command.CommandTraits.Effect.GROWS;
import static io.lockstep.kv.command.CommandTraits.Effect.RELEASES;
import static io.lockstep.kv.command.CommandTraits.Effect.RENEWS;
import static io.lockstep.kv.command.CommandTraits.Enforcement.ALWAYS;
import static io.lockstep.kv.command.CommandTraits.Enforcement.BY_MODE;
import static io.lockstep.kv.command.Level.EIGHTH;
import static io.lockstep.kv.command.Level.ELEVENTH;
import static io.lockstep.kv.command.Level.FIFTH;
import static io.lockstep.kv.command.Level.FIRST;
import static io.lockstep.kv.command.Level.FOURTH;
import static io.lockstep.kv.command.Level.NINTH;
import static io.lockstep.kv.command.Level.SECOND;
import static io.lockstep.kv.command.Level.SEVENTH;
import static io.lockstep.kv.command.Level.SIXTH;
import static io.lockstep.kv.command.Level.TENTH;
import static io.lockstep.kv.command.Level.THIRD;
import static io.lockstep.kv.command.RequestPriority.ACQUIRE;
import static io.lockstep.kv.command.RequestPriority.IDS;
import static io.lockstep.kv.command.RequestPriority.REMOVE;
import static io.lockstep.kv.command.RequestPriority.RENEW;
import static io.lockstep.kv.command.RequestPriority.SERVICE;
import static io.lockstep.kv.command.RequestPriority.WRITE;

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
    /**
     * An operator changes a setting, and the state can grow. Below level 10 it is {@link #GROWS}.
     */
    CONFIGURES,
    /** The command extends a lease or a claim, so a repetition does no harm. */
    RENEWS,
    /** The command ends a grant, a wait, a claim or a lease, or passes a grant on. */
    RELEASES,
    /** The command removes keys or another object. */
    DELETES,
    /** A user changes state of bounded size. Below level 9 it has the effect of the next one. */
    CHANGES,
    /** A node or an administrator changes state of bounded size. */
    ADMINISTERS
  }

  /** The values of {@link AuthMode} in which the permissions of a command are enforced. */
  public enum Enforcement {
    /** Only if the mode enforces them for the client. */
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

  /** The row of a command with the statements of its request. A schedule raises its level. */
  public static CommandTraits of(Command command, RunInfo run) {
    return of(command).from(EIGHTH, run.due() != null).from(NINTH, run.withdrawsSchedule());
  }

  public boolean grows() {
    return effect == GROWS || effect == CONFIGURES;
  }

  public boolean isAlwaysEnforced() {
    return enforcement == ALWAYS;
  }

  /** The table. The first matching row applies, so variants precede their command. */
  private static CommandTraits table(Command command) {
    return switch (command) {
      case Command.OfBackups c -> ofBackups(c);
      case Command.OfCluster c -> ofCluster(c);
      case Command.OfIds c -> ofIds(c);
      case Command.OfJobs c -> ofJobs(c);
      case Command.OfLatchesAndPeriods c -> ofLatchesAndPeriods(c);
      case Command.OfShards c -> ofShards(c);
      case Command.OfTree c -> ofTree(c);
      case Command.Put c ->
          row(formatOf(c), FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.Delete _ ->
          row(1, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.DeletePrefix c ->
          row(1, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, budgetOf(c), DIRECT, PLAIN);
      case Command.Add c ->
          row(2, FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN)
              .from(THIRD, !c.bounds().isNone())
              .from(TENTH, c.ttl() != null);
      case Command.Revert c -> row(13, THIRD, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case Command.Undo c ->
          row(14, FOURTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c)
              .from(FIFTH, c.isStep());
      case Command.Txn c ->
          ofTransaction(c)
              .atLeast(GuardCodec.levelOf(c.transaction()))
              .from(TENTH, c.transaction().needsTenthLevel());
      case Command.LeaseGrant c ->
          row(formatOf(c), FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.NamedLeaseGrant _ ->
          row(3, FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.Renew c ->
          row(formatOf(c), FIRST, RENEW, RENEWS, BY_MODE, c, REFUSED, c, PLAIN)
              .from(FIFTH, renewsSession(c));
      case Command.LeaseRevoke _ ->
          row(1, FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case Command.LockAcquire c ->
          row(formatOf(c), FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, c, PLAIN)
              .from(SIXTH, !c.intent().isNone());
      case Command.LockRelease c ->
          row(formatOf(c.name()), FIRST, RENEW, RELEASES, BY_MODE, c, EXEMPT, c, PLAIN);
      case Command.CancelWait c ->
          row(formatOf(c), FIRST, RENEW, RELEASES, BY_MODE, c, EXEMPT, DIRECT, PLAIN);
      case Command.ReleaseAfter c ->
          row(13, THIRD, RENEW, RELEASES, BY_MODE, c, EXEMPT, DIRECT, PLAIN);
      case Command.RenewWithTtl c ->
          row(13, THIRD, RENEW, RENEWS, BY_MODE, c, REFUSED, DIRECT, PLAIN);
      case Command.ConfirmWaiter _ ->
          row(11, FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.LockForce c ->
          row(3, FIRST, RENEW, RELEASES, BY_MODE, NO_OWNER, budgetOf(c), DIRECT, PLAIN)
              .from(TENTH, c.lease() != null);
      case Command.Transfer c -> row(3, FIRST, RENEW, RELEASES, BY_MODE, c, EXEMPT, DIRECT, PLAIN);
      case Command.Proclaim c -> row(3, FIRST, WRITE, GROWS, BY_MODE, c, REFUSED, DIRECT, PLAIN);
      case Command.BreakDeadlock _ ->
          row(16, SIXTH, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
    };
  }

  private static CommandTraits ofJobs(Command.OfJobs command) {
    return switch (command) {
      case Command.ForgetJob _ ->
          row(17, SEVENTH, REMOVE, DELETES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case Command.FailStart _ ->
          row(18, EIGHTH, WRITE, GROWS, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      // With this priority, an operator can pause a job on a node that is full or overloaded.
      case Command.PauseJob _ ->
          row(18, EIGHTH, SERVICE, CHANGES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
    };
  }

  private static CommandTraits ofCluster(Command.OfCluster command) {
    return switch (command) {
      case Command.ServerAlive _ ->
          row(1, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.ServerGone _ ->
          row(8, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case Command.AnnounceAddress _ ->
          row(4, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.PublishKey _ ->
          row(5, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.FirstQuota _ ->
          row(8, FIRST, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.SetLimits c -> administers(c, c.changesAll() ? 1 : 8, FIRST);
      case Command.Compact c ->
          administers(c, 1, FIRST)
              .from(SEVENTH, c.grantsRevision() > 0)
              .from(ELEVENTH, c.countersRevision() > 0);
      case Command.EtcdCompact c -> administers(c, 13, THIRD);
      case Command.SetQuota c -> administers(c, 13, THIRD).from(FOURTH, c.quota().level() > THIRD);
      case Command.RaiseRevision c -> administers(c, 13, THIRD);
      case Command.SetLeaderZone c -> administers(c, 13, THIRD);
      // The only format that is newer than its level allows. A node proposes this command only
      // after all members have reported that they support the new level.
      case Command.RaiseLevel c -> administers(c, 12, FIRST);
      case Command.ChangeAccess c ->
          row(12, SECOND, SERVICE, CONFIGURES, ALWAYS, NO_OWNER, REFUSED, DIRECT, c)
              .atLeast(levelOf(c));
    };
  }

  /** The row of a command with which an administrator changes a setting of the cluster. */
  private static CommandTraits administers(Audited c, int format, int level) {
    return row(format, level, SERVICE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
  }

  private static CommandTraits ofTransaction(Command.Txn c) {
    if (c.transaction().hasBounds()) {
      return row(13, THIRD, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, c, PLAIN);
    }
    return c.transaction().onlyRemoves()
        ? row(TxnCodec.formatOf(c), FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, c, PLAIN)
        : row(TxnCodec.formatOf(c), FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, c, PLAIN);
  }

  private static CommandTraits ofIds(Command.OfIds command) {
    return switch (command) {
      case Command.ReserveIds _ ->
          row(3, FIRST, SERVICE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.TakeIds c -> row(3, FIRST, IDS, GROWS, BY_MODE, NO_OWNER, REFUSED, c, PLAIN);
      case Command.SetSequence c ->
          row(20, TENTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c)
              .from(ELEVENTH, c.force());
      case Command.LeaseWorkerId c ->
          row(3, FIRST, IDS, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN)
              .from(ELEVENTH, c.layout() != null);
      case Command.AdvanceFence _ ->
          row(3, FIRST, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.RemovePool _ ->
          row(8, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
    };
  }

  private static CommandTraits ofLatchesAndPeriods(Command.OfLatchesAndPeriods command) {
    return switch (command) {
      case Command.ArriveLatch _ ->
          row(3, FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.RemoveLatch _ ->
          row(3, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.ClaimOnce c ->
          row(9, FIRST, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN)
              .from(SIXTH, c.maxHoldMillis() > 0)
              .from(TENTH, c.lengthMillis() > 0);
      case Command.FinishOnce c ->
          row(3, FIRST, RENEW, RELEASES, BY_MODE, c, EXEMPT, DIRECT, PLAIN);
      case Command.ReopenPeriod _ ->
          row(18, EIGHTH, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.RemoveOnce _ ->
          row(8, FIRST, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
    };
  }

  private static CommandTraits ofBackups(Command.OfBackups command) {
    return switch (command) {
      case Command.ClaimBackup c ->
          row(15, FIFTH, RENEW, RENEWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN)
              .from(ELEVENTH, c.afterRevocation());
      case Command.ReportBackup _ ->
          row(15, FIFTH, RENEW, RENEWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.RetireBackups c -> administers(c, 15, FIFTH);
    };
  }

  private static CommandTraits ofShards(Command.OfShards command) {
    return switch (command) {
      case Command.JoinGroup c ->
          row(14, FOURTH, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN)
              .from(FIFTH, c.options().hasDelays());
      case Command.ResizeGroup c ->
          row(14, FOURTH, WRITE, CONFIGURES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c)
              .from(TENTH, !c.keepsTasks() || c.ifCount() > 0);
      case Command.ReleaseShards c ->
          row(14, FOURTH, RENEW, RELEASES, BY_MODE, c, REFUSED, DIRECT, PLAIN);
      case Command.RemoveWorker c ->
          row(14, FOURTH, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case Command.DeleteGroup c ->
          row(14, FOURTH, REMOVE, DELETES, BY_MODE, c, REFUSED, DIRECT, PLAIN);
      case Command.GiveBackShards c ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, c, REFUSED, DIRECT, PLAIN);
      // Quotas can refuse a cancellation, so that no client fills the history by alternating.
      case Command.DrainWorkers c when c.cancel() ->
          row(15, FIFTH, WRITE, CONFIGURES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case Command.DrainWorkers c ->
          row(15, FIFTH, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
    };
  }

  private static CommandTraits ofTree(Command.OfTree command) {
    return switch (command) {
      case Command.OpenSession _ ->
          row(15, FIFTH, ACQUIRE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.ResumeSession _ ->
          row(15, FIFTH, RENEW, RENEWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.CloseSession _ ->
          row(15, FIFTH, RENEW, RELEASES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN);
      case Command.RemoveSession c ->
          row(15, FIFTH, RENEW, RELEASES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c);
      case Command.EditNodes c when c.write().onlyRemoves() ->
          row(16, SIXTH, REMOVE, DELETES, BY_MODE, NO_OWNER, REFUSED, DIRECT, c).inParts();
      case Command.EditNodes c ->
          row(16, SIXTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c).inParts();
      case Command.AddPart _ ->
          row(16, SIXTH, WRITE, ADMINISTERS, BY_MODE, NO_OWNER, REFUSED, DIRECT, PLAIN);
      case Command.RevertNodes c ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c)
              .from(SIXTH, c.batch().hasLargeData())
              .inParts();
      case Command.ImportNodes c ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, NO_OWNER, REFUSED, DIRECT, c).inParts();
      // TreeWrites gives each write a budget of its own.
      case Command.WriteTree c when c.onlyRemoves() ->
          row(15, FIFTH, REMOVE, DELETES, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN).inParts();
      case Command.WriteTree _ ->
          row(15, FIFTH, WRITE, GROWS, BY_MODE, NO_OWNER, EXEMPT, DIRECT, PLAIN).inParts();
    };
  }

  /** Whether the command renews a ZooKeeper session. */
  public static boolean renewsSession(Command.Renew renew) {
    return CommandCodec.formatOf(renew.renewals()) == Level.formatMax(FIFTH);
  }

  private static int formatOf(Command.Put put) {
    return put.lease() instanceof OwnTtl ? 2 : 1;
  }

  private static int formatOf(Command.LeaseGrant grant) {
    return grant.labels().isEmpty() ? 1 : 2;
  }

  private static int formatOf(Command.Renew renew) {
    return renew.guards().isEmpty() ? CommandCodec.formatOf(renew.renewals()) : 9;
  }

  private static int formatOf(Command.LockAcquire acquire) {
    return acquire.confirmable() ? 11 : LockRequestCodec.formatOf(acquire);
  }

  private static int formatOf(Command.CancelWait cancel) {
    return cancel.request() == null ? formatOf(cancel.name()) : 8;
  }

  private static int formatOf(LockName name) {
    return name.kind() == LockKind.LOCK ? 1 : 3;
  }

  private static Budget budgetOf(Command.DeletePrefix delete) {
    return new Budget.OfPrefix(delete.prefix());
  }

  private static Budget budgetOf(Command.LockForce force) {
    return force.lease() == null ? new Budget.OfGrants(force.name(), force.token()) : EXEMPT;
  }

  private static int levelOf(Command.ChangeAccess command) {
    if (command.change().equals(new AccessChange.SetMode(AuthMode.TRUST_LOOPBACK))) {
      return Level.TENTH;
    }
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
