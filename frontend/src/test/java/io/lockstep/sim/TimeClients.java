package io.lockstep.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.auth.Permissions;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Sequence;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.ReadCallback;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;

/**
 * Clients at all nodes of a {@link ScriptedSystem} that use what depends on the wall time: auth
 * tokens, periods, stamps, worker ids and the times of revisions. They compare each with true time.
 */
final class TimeClients {
  /** How exact the cluster's time must be. */
  private static final long SLACK_MILLIS = 1_000;

  /** Each change of the leader can lengthen a token by less than a second. */
  private static final long LENGTHENED_MILLIS_MAX = 3_000;

  private static final long TIMEOUT_NANOS = 2 * SECOND;
  private static final long WORKER_TTL_MILLIS = 5_000;
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
  private static final String USER = "app";
  private static final Bytes NAME = Bytes.utf8("clocked");

  private enum Checked {
    VALID_TOKEN,
    EXPIRED_TOKEN,
    CLAIMED_PERIOD,
    DONE_PERIOD,
    STAMP,
    WORKER_ID,
    REVISION
  }

  /** A token that ends between two moments of true time. */
  private record Token(String id, long earliestEndMillis, long latestEndMillis) {}

  private final ScriptedSystem system;
  private final LongUnaryOperator trueClock;
  private final IntFunction<LongUnaryOperator> hostClocks;
  private final Set<Checked> checked = EnumSet.noneOf(Checked.class);
  private final List<Token> tokens = new ArrayList<>();
  private final Map<String, Long> firstRefusalMillis = new TreeMap<>();
  private final Set<Long> ids = new TreeSet<>();
  private final Set<Long> stamps = new TreeSet<>();
  private final Map<Integer, Long> workerLimits = new TreeMap<>();
  private boolean hasRunTheJob;
  private int issued;

  /** Each clock returns its milliseconds at a moment of the simulation. */
  TimeClients(
      ScriptedSystem system,
      LongUnaryOperator trueClock,
      IntFunction<LongUnaryOperator> hostClocks) {
    this.system = system;
    this.trueClock = trueClock;
    this.hostClocks = hostClocks;
  }

  /** Starts the clients. The cluster must have a leader. */
  void start() {
    var user = new AccessChange.PutUser(USER, List.of(), null);
    submit(anyNode(), new Command.ChangeAccess(0, user), _ -> {});
    system.script.runFor(SECOND);
    issueToken(Duration.ofHours(1).toMillis());
    issueToken(Duration.ofDays(30).toMillis());
    repeat(2 * SECOND, () -> issueToken(system.chance.between(2_000, 20_000)));
    repeat(100 * MILLI, this::checkTokensAndRevision);
    repeat(500 * MILLI, this::runDailyJob);
    repeat(300 * MILLI, this::takeStamp);
    repeat(SECOND, this::leaseWorkerId);
  }

  void assertEachHasWorked() {
    assertEquals(EnumSet.allOf(Checked.class), checked);
  }

  private void issueToken(long ttlMillis) {
    String id = "t" + ++issued;
    Bytes hash = Bytes.utf8(("%0" + AccessToken.HASH_BYTES + "d").formatted(issued));
    var add = new AccessChange.AddToken(USER, id, "", hash, List.of(), ttlMillis);
    long sent = now();
    submit(
        anyNode(),
        new Command.ChangeAccess(0, add),
        result -> {
          check(result instanceof Result.AccessChanged, "a token is issued", result);
          tokens.add(new Token(id, sent + ttlMillis, now() + ttlMillis));
        });
  }

  /** A node confirms that its state is current before it refuses a token. */
  private void checkTokensAndRevision() {
    List<Token> known = List.copyOf(tokens);
    onNode(
        anyNode(),
        coordinator ->
            coordinator.read(
                coordinator.clock().nanoTime() + TIMEOUT_NANOS,
                new ReadCallback() {
                  @Override
                  public void current() {
                    known.forEach(token -> checkToken(coordinator, token));
                    long time = coordinator.view().events().latest().stamp().timeMillis();
                    check(time <= now() + SLACK_MILLIS, "no revision is in the future", time);
                    checked.add(Checked.REVISION);
                  }

                  @Override
                  public void refused(RequestRefusal refusal) {}
                }));
  }

  private void checkToken(Coordinator coordinator, Token token) {
    Caller caller = Caller.of(new Principal(USER, token.id()), "token");
    if (new Permissions(coordinator).isKnown(() -> caller, coordinator.view())) {
      long refused = firstRefusalMillis.getOrDefault(token.id(), now());
      check(now() <= refused + SLACK_MILLIS, "no token returns", token);
      check(now() <= token.latestEndMillis() + LENGTHENED_MILLIS_MAX, "a token ends", token);
      checked.add(Checked.VALID_TOKEN);
    } else {
      check(now() >= token.earliestEndMillis() - SLACK_MILLIS, "no token ends early", token);
      firstRefusalMillis.putIfAbsent(token.id(), now());
      checked.add(Checked.EXPIRED_TOKEN);
    }
  }

  /** The client runs on the host of its node, and names the period by the clock of that host. */
  private void runDailyJob() {
    int node = anyNode();
    long host = hostClocks.apply(node).applyAsLong(system.simulation.now());
    Bytes period = Bytes.utf8(Instant.ofEpochMilli(host - host % DAY_MILLIS).toString());
    long nonce = system.chance.nextLong();
    submit(
        node,
        new Command.ClaimOnce(NAME, period, DAY_MILLIS, nonce, /* maxHoldMillis= */ 0, DAY_MILLIS),
        result -> {
          if (result instanceof Result.PeriodClaimed claimed) {
            check(!hasRunTheJob, "no period runs twice", claimed);
            hasRunTheJob = true;
            checked.add(Checked.CLAIMED_PERIOD);
            submit(node, new Command.FinishOnce(NAME, claimed.token()), _ -> {});
          } else if (result instanceof Failure.PeriodDone) {
            checked.add(Checked.DONE_PERIOD);
          }
        });
  }

  private void takeStamp() {
    long sent = now();
    submit(
        anyNode(),
        new Command.TakeIds(NAME, 1, /* stamped= */ true),
        result -> {
          if (result instanceof Result.IdsTaken taken) {
            check(ids.add(taken.first()) && stamps.add(taken.stampFirst()), "no id repeats", taken);
            long time = taken.stampFirst() >> Sequence.STAMP_COUNT_BITS;
            long reservedMillis = 3_000; // A new leader begins above the reserved stamps.
            boolean isNear =
                time >= sent - SLACK_MILLIS && time <= now() + reservedMillis + SLACK_MILLIS;
            check(isNear, "a stamp has the time", taken);
            checked.add(Checked.STAMP);
          }
        });
  }

  private void leaseWorkerId() {
    int node = anyNode();
    long sent = now();
    long nonce = system.chance.nextLong();
    submit(
        node,
        new Command.LeaseWorkerId(NAME, /* bits= */ 2, WORKER_TTL_MILLIS, nonce, 0),
        result -> {
          if (result instanceof Result.WorkerLeased leased) {
            long limit = leased.maxTimestampMillis();
            Long earlier = workerLimits.put(leased.number(), limit);
            check(
                earlier == null || earlier <= leased.minTimestampMillis(),
                WorkerTimes.PROPERTY,
                leased);
            long time = limit - WORKER_TTL_MILLIS;
            boolean isNear = time >= sent - SLACK_MILLIS && time <= now() + SLACK_MILLIS;
            check(isNear, "the limit of a worker id is one TTL ahead", leased);
            checked.add(Checked.WORKER_ID);
            submit(node, new Command.LeaseRevoke(leased.lease()), _ -> {});
          }
        });
  }

  /** Sends a command once, and passes on its result if it gets one. */
  private void submit(int node, Command command, Consumer<Result> then) {
    onNode(
        node,
        coordinator ->
            coordinator.submit(
                new Request(Principal.NODES, null, command),
                coordinator.clock().nanoTime() + TIMEOUT_NANOS,
                answer -> {
                  if (answer instanceof SubmissionResult.Done done) {
                    then.accept(done.applied().result());
                  }
                }));
  }

  private void onNode(int node, Consumer<Coordinator> task) {
    if (system.cluster.node(node).service() instanceof ServiceProcess process) {
      process.onThread(task);
    }
  }

  private void repeat(long nanos, Runnable task) {
    system.simulation.after(
        system.chance.between(nanos / 2, 3 * nanos / 2),
        () -> {
          task.run();
          repeat(nanos, task);
        });
  }

  private void check(boolean holds, String property, Object subject) {
    if (!holds) {
      system.cluster.fail(property, subject + " at " + now());
    }
  }

  private int anyNode() {
    return system.chance.below(system.cluster.nodes().size());
  }

  private long now() {
    return trueClock.applyAsLong(system.simulation.now());
  }
}
