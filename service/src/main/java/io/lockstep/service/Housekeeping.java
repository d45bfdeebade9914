package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.watch.RevisionClock;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.TransferCause;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The periodic work of a node, on the service loop.
 *
 * <p>Every node sends its {@link MemberReport} and announces its addresses and public key. A leader
 * also sets up a new cluster, raises the level of an older one, compacts the history, removes the
 * waiters of ended processes, detects when its commits stall, and transfers the leadership to a
 * healthy voter or to the preferred zone.
 */
final class Housekeeping {
  /**
   * The interval between runs until a new cluster has its quota. It is short because clients wait
   * for the setup.
   */
  private static final long SETUP_MILLIS = 20;

  /** The longest time for which the setup of a new cluster waits for a slow member. */
  private static final long READINESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The same limit for a member that sends nothing: the time of two reports. */
  private static final long SILENCE_MILLIS = 2_000;

  private static final long SUBMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** More than the second between the empty entries of an idle leader. */
  private static final long CLOCK_LAG_MILLIS_MAX = 3_000;

  private final CoordinatorParts parts;
  private final CoordinatorOptions options;
  private final ProposalRouter router;
  private final Admission admission;
  private final String principal;
  private final MemberAnnouncer announcer;
  private final DisconnectReports disconnectReports;
  private final MemberReports memberReports;
  private final MemberLevels levels;
  private final LevelUpgrade upgrade;
  private final MemoryPressure pressure;
  private final WallClock time;
  private final WrongClocks wrongClocks;
  private final LeaderHealth health;
  private final CompactionSchedule compactions;
  private final LeaderPlacement placement;
  private boolean commandInFlight;
  private final QuietFollower quiet;
  private final CommitProgress progress;
  private final LeaderContact leaderContact;

  /** The last time at which this node knew no leader. */
  private long leaderKnownSinceNanos;

  private volatile boolean awaitsSetup = true;

  Housekeeping(
      CoordinatorParts parts,
      CoordinatorOptions options,
      ProposalRouter router,
      Admission admission,
      MembershipRequests membership,
      DisconnectReports disconnectReports,
      MemberReports memberReports,
      MemoryPressure pressure,
      WallClock time,
      QuietFollower quiet,
      String principal) {
    this.parts = parts;
    this.options = options;
    this.router = router;
    this.admission = admission;
    this.principal = principal;
    this.disconnectReports = disconnectReports;
    this.memberReports = memberReports;
    this.levels = new MemberLevels(parts, memberReports);
    this.upgrade = new LevelUpgrade(levels);
    this.pressure = pressure;
    this.time = time;
    this.quiet = quiet;
    this.wrongClocks = new WrongClocks(parts, time);
    this.health = new LeaderHealth(parts, memberReports);
    this.announcer = new MemberAnnouncer(parts, router, membership, principal);
    this.leaderContact = new LeaderContact(parts);
    this.progress = new CommitProgress(options.stallMillisMax());
    this.leaderKnownSinceNanos = parts.clock().nanoTime();
    this.compactions = new CompactionSchedule(leaderKnownSinceNanos);
    this.placement = new LeaderPlacement(parts.self(), this::reportIfConnected);
  }

  /** Schedules the next run, which schedules the one after it, until this node shuts down. */
  void scheduleNextRun() {
    long millis = isNew(parts.views().get()) ? SETUP_MILLIS : options.housekeepingMillis();
    parts.service().executeAfter(TimeUnit.MILLISECONDS.toNanos(millis), this::run);
  }

  MemberLevels levels() {
    return levels;
  }

  WrongClocks wrongClocks() {
    return wrongClocks;
  }

  /** See {@link LeaderContact#isLost}. */
  boolean hasLostLeader() {
    return leaderContact.isLost();
  }

  /** See {@link Coordinator#isSettingUp}. Callable from any thread. */
  boolean isSettingUp() {
    return awaitsSetup && isNew(parts.views().get());
  }

  /** Ends the wait for the report of a member that is slow, silent or older. */
  private void limitWaitForSetup(RaftStatus status, long now) {
    if (status.leader() == null) {
      leaderKnownSinceNanos = now;
    } else if (isSettingUp()) {
      long waitedNanos = now - leaderKnownSinceNanos;
      awaitsSetup =
          waitedNanos < READINESS_NANOS
              && !levels.hasMemberBelow(Level.NEWEST)
              && (TimeUnit.NANOSECONDS.toMillis(waitedNanos) < SILENCE_MILLIS
                  || status.membership().members().stream().allMatch(this::isInContact));
    }
  }

  private boolean isInContact(NodeId member) {
    MemberReports.Known known = memberReports.of(member);
    return (known != null && known.ageMillis() < SILENCE_MILLIS)
        || parts.transport().isStarting(member);
  }

  private void run() {
    if (admission.isShuttingDown()) {
      return;
    }
    RaftStatus status = parts.raft().status();
    long now = parts.clock().nanoTime();
    boolean commitsNothing =
        progress.isStalled(status.lastLog().index(), status.commitIndex(), now);
    admission.setProgress(status.isLeader(), commitsNothing);
    leaderContact.check(now);
    disconnectReports.submitDue(now);
    memberReports.sendDue(status, now);
    pressure.check(now);
    quiet.check(status);
    wrongClocks.logChanges();
    health.check(status, now);
    limitWaitForSetup(status, now);
    KvView view = parts.views().get();
    compactions.recordQuota(view);
    upgrade.warnIfBlocked(view, status.leader() != null && !isSettingUp(), now);
    placeLeader(status, view, now);
    boolean upToDate =
        status.firstIndexOfTerm() > 0 && view.appliedIndex() >= status.firstIndexOfTerm();
    if (status.isLeader() && upToDate && !commandInFlight) {
      submitDue(view, now);
    }
    if (view.appliedIndex() >= status.commitIndex()) {
      announcer.announceChanges(status, view, now);
    }
    scheduleNextRun();
  }

  private void placeLeader(RaftStatus status, KvView view, long now) {
    NodeId target =
        placement.due(
            view.members().leaderZone(), status.leader(), status.membership().voters(), now);
    if (target != null) {
      parts.raft().transferLeadership(target, TransferCause.ZONE);
    }
  }

  private MemberReports.@Nullable Known reportIfConnected(NodeId member) {
    boolean connected = member.equals(parts.self()) || parts.transport().connected(member);
    return connected ? memberReports.of(member) : null;
  }

  private void submitDue(KvView view, long now) {
    Command due = isNew(view) ? setupDue(view) : upgrade.due(view);
    if (due == null && !isNew(view)) {
      due = compactions.due(view, now);
    }
    if (due == null && isRevisionClockBehind(view)) {
      // This compaction removes nothing. Like every command, it carries the wall time.
      due = new Command.Compact(view.compactedRevision());
    }
    if (due != null) {
      submit(due, now);
    }
  }

  /**
   * Whether an expiry would get too early a time. Without commands, the times of revisions follow
   * cluster time, which stops while the cluster has no leader. Tokens cause no empty entries, so
   * only a command records their age on an idle cluster.
   */
  private boolean isRevisionClockBehind(KvView view) {
    RevisionClock clock = view.events().clock();
    long now = view.clusterTimeMillis();
    return (view.metrics().nextDueMillis() != Long.MAX_VALUE
            || view.access().mayHaveExpiryAfter(now))
        && parts.raft().status().lastLog().index() == view.appliedIndex()
        && clock.lagMillis(time.millis(), now) > CLOCK_LAG_MILLIS_MAX;
  }

  /**
   * Whether the cluster has no quota yet. Setting the quota is the last setup step of a new
   * cluster. Later the quota can be changed, but not removed.
   */
  boolean isNew(KvView view) {
    return view.limits().quotaBytes() == 0 && parts.quotaBytes() > 0;
  }

  /**
   * The next command that sets up a new cluster: the level, the mode of permissions, and the quota.
   * Null while the leader waits for reports of the members.
   */
  private @Nullable Command setupDue(KvView view) {
    int level = levels.hasMemberBelow(Level.NEWEST) ? Level.OLDEST_SERVED : Level.NEWEST;
    if (view.level() < level) {
      boolean waits = awaitsSetup && !levels.blocking(level).isEmpty();
      return waits || levels.hasMemberBelow(level) ? null : new Command.RaiseLevel(level);
    }
    AccessTable access = view.access();
    AuthMode mode = parts.initialAuthMode();
    if (access.mode() != AuthMode.OFF || mode == AuthMode.OFF) {
      return new Command.FirstQuota(parts.quotaBytes());
    }
    return new Command.ChangeAccess(access.condition(view.level()), new AccessChange.SetMode(mode));
  }

  private void submit(Command command, long now) {
    commandInFlight = true;
    router.submitAlways(
        new Request(principal, null, command),
        now + SUBMIT_NANOS,
        result -> parts.service().execute(() -> commandInFlight = false));
  }
}
