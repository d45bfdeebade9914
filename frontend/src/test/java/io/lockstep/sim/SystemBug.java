package io.lockstep.sim;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.random.PlantedKvRules;
import io.lockstep.kv.random.SmallShardSteps;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.core.PlantedLeases;
import io.lockstep.raft.node.CoreFactory;
import io.lockstep.raft.node.RaftHandle;
import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.Transport;
import io.lockstep.service.IdRules;
import io.lockstep.service.ReadCallback;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Planted bugs of the service and of the state machine. */
enum SystemBug implements PlantedBug {
  LEASE_DUE_EARLY(5, "a lease runs for its whole time|nobody is granted a lock in its delay"),
  RETRY_EXECUTED(
      3, "exactly once|a retry gets the first answer|a retry keeps its place in the queue"),
  GUARD_IGNORED(5, "a guarded write needs the present token"),
  GUARD_ACCEPTS_OLDER(5, "a guarded write needs the present token"),
  /** The state machine's own check stops the node. */
  TOKEN_NOT_INCREASING(3, "no part of a node throws"),
  /** A node sends each request to the leader twice. */
  FORWARD_SENT_TWICE(2, "exactly once"),
  /**
   * A progress message covers the newest revision, although earlier events have not been sent yet.
   */
  WATCH_MARK_OVERTAKES(3, "watches are complete and in order"),
  /** A watch resumes one revision too late. */
  WATCH_RESUME_SKIPS(3, "watches are complete and in order"),
  /** A watch repeats the last revision that it has sent. */
  WATCH_RESUME_REPEATS(3, "watches are complete and in order"),
  /** A node reports that its own state is current, however old it is. */
  AGE_FORGOTTEN(17, "histories are linearizable"),
  /** A restored state has no stored answers. */
  ANSWERS_MISSING_AFTER_A_RESTORE(
      3, "apply is a function|one entry has one answer|equal state at equal index"),
  /** Leases last longer in a restored state. */
  DEADLINES_RESET_BY_A_RESTORE(
      3, "apply is a function|one entry has one answer|equal state at equal index"),
  /** The watch hub loses a wake-up. */
  HUB_LOSES_A_WAKEUP(3, "all nodes come to the same state"),
  /** The service is not notified of every publish. */
  PUBLISH_NOT_REPORTED(20, "all nodes come to the same state"),
  /** A full stream drops messages, and never sends them again. */
  FULL_STREAM_LOSES_FRAMES(3, "watches are complete and in order"),
  /** A replayed grant reports the whole time to live as the remaining time. */
  REPLAYED_GRANT_IS_WHOLE(481, "a lease lasts as long as its response promises"),
  /** A stored answer is lost to newer ones before a retry can read it. */
  YOUNG_ANSWERS_FORGOTTEN(
      3, "exactly once|a retry gets the first answer|a retry keeps its place in the queue"),
  /** A full queue refuses a command, but proposes it nevertheless. */
  REFUSED_BUT_TAKEN(21, "a refused request has no effect|exactly once"),
  /** A full queue refuses renewals like all other commands. */
  RENEWALS_REFUSED_UNDER_OVERLOAD(456, "renewals succeed under overload"),
  /** A leader returns ids of its block without confirming that it still leads. */
  IDS_NOT_CONFIRMED(72, "an id is greater than those of calls that ended before"),
  /** A node uses a block of ids although another node has reserved ids since. */
  OUTDATED_BLOCK_GIVEN(35, "an id is greater than those of calls that ended before"),
  /** A lock that is requested in exclusive mode is granted in shared mode. */
  EXCLUSIVE_TAKEN_AS_SHARED(3, "one holder at a time|tokens rise"),
  /** The state machine's own check stops the node. */
  PERMITS_OVERCOMMITTED(9, "no part of a node throws"),
  /** A request for two permits counts as one permit. */
  PERMITS_COUNTED_AS_ONE(9, "never more permits than there are"),
  FORCED_TOKEN_STILL_GUARDS(127, "a guarded write needs the present token"),
  /** A ticket expires much later than its client requested. */
  TICKET_OUTLIVES_ITS_POLLS(3, "no disconnected waiter gets a lock"),
  /** A node mixes up the values of two candidates. */
  ELECTED_WITH_ANOTHERS_VALUE(3, "an elected value is the one campaigned with"),
  /** A latch opens when one party is still missing. */
  LATCH_OPENS_EARLY(3, "a latch opens only when all have arrived"),
  /** Each leader has its own record of the work that is done. */
  PERIOD_OF_EACH_LEADER(155, "work of a period is done once|one holder at a time"),
  WORKER_POOL_OF_EACH_LEADER(34, "one holder at a time|" + WorkerTimes.PROPERTY),
  LOST_WORKER_ID_NOT_RESTED(3, "a lost worker id is not reused at once"),
  /**
   * The first timestamp of a worker comes from the leader's clock, which may have been set back.
   */
  WORKER_TIME_OF_THE_CLOCK(3, WorkerTimes.PROPERTY),
  FENCE_GOES_BACK(9, "sequences and fences only rise"),
  FENCE_OF_EACH_LEADER(9, "a fence never falls"),
  /** Of several requested locks, only the first is granted. */
  ONLY_FIRST_LOCK_ACQUIRED(3, "the locks of one request are granted together"),
  TOGETHER_OVERTAKES(30, "no request overtakes a waiter"),
  /** A waiter is granted a lock although its client is not confirmed to be connected. */
  GRANTED_UNCONFIRMED(4, "no disconnected waiter gets a lock"),
  /** Requests for a single lock always overtake a request for several locks. */
  TOGETHER_STARVES(18, "the first waiter gets its locks when all are free"),
  SHARD_GRANTED_BEFORE_RELEASE(6, ShardTasks.ONE_WORKER),
  FAILED_SHARD_STAYS(30, ShardWorkload.WORKED_ON),
  DELAY_IGNORED(9, "nobody is granted a lock in its delay"),
  /**
   * Voters that learn that the leader is gone elect a new one, while the old leader can still serve
   * lease reads.
   */
  LEASE_READS_DESPITE_HINTS(
      780,
      "histories are linearizable|an id is greater than those of calls that ended before"
          + "|a fence never falls");

  private final long seed;
  private final String breaks;

  /** Creates a bug. {@code breaks} lists the properties that it may violate, separated by "|". */
  SystemBug(long seed, String breaks) {
    this.seed = seed;
    this.breaks = breaks;
  }

  @Override
  public long seed() {
    return seed;
  }

  @Override
  public List<String> breaks() {
    return List.of(breaks.split("\\|"));
  }

  /** Returns the rules of a state machine, with the bug if it affects them. */
  static SafetyRules rules(@Nullable SystemBug bug) {
    return switch (bug) {
      case null -> new SmallShardSteps();
      case SHARD_GRANTED_BEFORE_RELEASE -> new PlantedKvRules.ShardGrantedBeforeRelease();
      case FAILED_SHARD_STAYS -> new PlantedKvRules.FailedShardStays();
      case LEASE_DUE_EARLY -> new PlantedKvRules.LeaseDueEarly();
      case RETRY_EXECUTED -> new PlantedKvRules.RetryExecuted();
      case GUARD_IGNORED -> new PlantedKvRules.GuardIgnored();
      case GUARD_ACCEPTS_OLDER -> new PlantedKvRules.GuardAcceptsOlder();
      case TOKEN_NOT_INCREASING -> new PlantedKvRules.TokenNotIncreasing();
      case ANSWERS_MISSING_AFTER_A_RESTORE -> new AfterRestore.AnswersMissing();
      case DEADLINES_RESET_BY_A_RESTORE -> new AfterRestore.DeadlinesReset();
      case PERMITS_OVERCOMMITTED -> new PlantedKvRules.PermitsOvercommitted();
      case FORCED_TOKEN_STILL_GUARDS -> new PlantedKvRules.ForcedStillGuards();
      case LOST_WORKER_ID_NOT_RESTED -> new PlantedKvRules.WorkerIdReusedAtOnce();
      case WORKER_TIME_OF_THE_CLOCK -> new PlantedKvRules.EarlierClocksIgnored();
      case FENCE_GOES_BACK -> new PlantedKvRules.FenceGoesBack();
      case TOGETHER_OVERTAKES -> new PlantedKvRules.OpenLocksOvertakeWaiters();
      case TOGETHER_STARVES -> new PlantedKvRules.SeveralLocksStarve();
      case GRANTED_UNCONFIRMED -> new PlantedKvRules.GrantsWithoutConfirmation();
      case DELAY_IGNORED -> new PlantedKvRules.DelayIgnored();
      case FORWARD_SENT_TWICE,
          WATCH_MARK_OVERTAKES,
          WATCH_RESUME_SKIPS,
          WATCH_RESUME_REPEATS,
          AGE_FORGOTTEN,
          HUB_LOSES_A_WAKEUP,
          PUBLISH_NOT_REPORTED,
          FULL_STREAM_LOSES_FRAMES,
          REPLAYED_GRANT_IS_WHOLE,
          REFUSED_BUT_TAKEN,
          RENEWALS_REFUSED_UNDER_OVERLOAD,
          IDS_NOT_CONFIRMED,
          OUTDATED_BLOCK_GIVEN,
          EXCLUSIVE_TAKEN_AS_SHARED,
          PERMITS_COUNTED_AS_ONE,
          TICKET_OUTLIVES_ITS_POLLS,
          ELECTED_WITH_ANOTHERS_VALUE,
          LATCH_OPENS_EARLY,
          PERIOD_OF_EACH_LEADER,
          WORKER_POOL_OF_EACH_LEADER,
          FENCE_OF_EACH_LEADER,
          ONLY_FIRST_LOCK_ACQUIRED,
          LEASE_READS_DESPITE_HINTS ->
          new SafetyRules();
      case YOUNG_ANSWERS_FORGOTTEN -> new ForgetfulRules();
    };
  }

  /** Returns the rules for a node's ids, with the bug if it affects them. */
  static IdRules idRules(@Nullable SystemBug bug) {
    return switch (bug) {
      case IDS_NOT_CONFIRMED ->
          new IdRules() {
            @Override
            protected void confirm(ReadRound round, ReadCallback sink) {
              sink.current();
            }
          };
      case OUTDATED_BLOCK_GIVEN ->
          new IdRules() {
            @Override
            protected boolean isBlockValid(Sequence sequence, long since) {
              return true;
            }
          };
      case null, default -> new IdRules();
    };
  }

  /** Returns the result that a node reports for a result of its state machine. */
  static AppliedResult reported(@Nullable SystemBug bug, AppliedResult applied) {
    return bug == REPLAYED_GRANT_IS_WHOLE
            && applied.replayed()
            && applied.result() instanceof Result.LockGranted granted
        ? new AppliedResult(applied.index(), applied.revision(), true, withWholeTtl(granted))
        : applied;
  }

  private static Result withWholeTtl(Result.LockGranted granted) {
    return new Result.LockGranted(
        granted.name(),
        granted.mode(),
        granted.token(),
        granted.lease(),
        granted.ticket(),
        granted.ttlMillis(),
        granted.ttlMillis(),
        granted.otherNames(),
        granted.permits());
  }

  /** Whether the service is notified of this publish. */
  static boolean isNotified(@Nullable SystemBug bug, int publish) {
    return bug != PUBLISH_NOT_REPORTED || publish % 4 != 0;
  }

  /** Returns the handle through which the service uses the log. */
  static RaftHandle<AppliedResult> handle(@Nullable SystemBug bug, RaftHandle<AppliedResult> real) {
    return switch (bug) {
      case REFUSED_BUT_TAKEN -> new PlantedHandle.RefusesAfterProposing(real);
      case RENEWALS_REFUSED_UNDER_OVERLOAD -> new PlantedHandle.RefusesRenewals(real);
      case null, default -> {
        var rule = bug == null ? null : CommandRewriteBugs.rule(bug);
        yield rule == null ? real : new PlantedHandle.RewritesCommands(real, rule);
      }
    };
  }

  /**
   * Returns the revision to resume after, for a watch that has received everything up to {@code
   * complete}.
   */
  static long resumeAfter(@Nullable SystemBug bug, long complete) {
    if (bug == WATCH_RESUME_SKIPS) {
      return complete + 1;
    }
    return bug == WATCH_RESUME_REPEATS ? Math.max(0, complete - 1) : complete;
  }

  /** Returns the age that a node reports for its state. */
  static long age(@Nullable SystemBug bug, long ageNanos) {
    return bug == AGE_FORGOTTEN ? 0 : ageNanos;
  }

  /**
   * Returns the revision of a progress message for a watch at {@code position}, while {@code head}
   * is published.
   */
  static long mark(@Nullable SystemBug bug, long position, long head) {
    return bug == WATCH_MARK_OVERTAKES ? Math.max(position, head) : position;
  }

  @Override
  public CoreFactory core(CoreFactory real) {
    return this == LEASE_READS_DESPITE_HINTS ? PlantedLeases.trustsHints() : real;
  }

  @Override
  public Transport transport(Transport real) {
    return this == FORWARD_SENT_TWICE ? new TwiceTransport(real) : real;
  }

  /**
   * Sends each message between services twice. A repeated response is ignored, but a repeated
   * request is not.
   */
  private record TwiceTransport(Transport real) implements Transport {
    @Override
    public void start(Receiver receiver) {
      real.start(receiver);
    }

    @Override
    public void send(NodeId to, Message message) {
      real.send(to, message);
    }

    @Override
    public boolean sendService(NodeId to, Bytes payload) {
      real.sendService(to, payload);
      return real.sendService(to, payload);
    }

    @Override
    public void sendSnapshot(NodeId to, long term, SnapshotSource snapshot, SnapshotSent done) {
      real.sendSnapshot(to, term, snapshot, done);
    }

    @Override
    public boolean connected(NodeId peer) {
      return real.connected(peer);
    }
  }
}
