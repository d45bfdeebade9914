package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TwoTeams.GREEDY;
import static io.lockstep.kv.TwoTeams.MODEST;
import static io.lockstep.kv.TwoTeams.assertPassed;
import static io.lockstep.kv.TwoTeams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.WorkerOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A team with a budget cannot push the recent history of another team out. */
class SharedHistoryTest {
  private static final String LARGE = "x".repeat(400_000);
  private static final QuotaSubject PREFIX = QuotaSubject.prefix(b("greedy/"));

  private final TwoTeams teams = new TwoTeams(Level.NEWEST);
  private final TestMachine cluster = teams.cluster;

  static List<Named<Consumer<TwoTeams>>> greedyLoops() {
    Command expiring =
        new Command.Put(
            b("greedy/a"),
            b(LARGE),
            "",
            new LeaseBinding.OwnTtl(1_000, 1),
            new KeyCondition.Always(),
            List.of(),
            false);
    Command large = put("greedy/a", LARGE);
    return List.of(
        Named.of("large values", t -> t.apply(GREEDY, large)),
        Named.of("tiny values", t -> repeat(20, () -> t.apply(GREEDY, put("greedy/a", "")))),
        Named.of(
            "put and delete",
            t -> {
              t.apply(GREEDY, large);
              t.apply(GREEDY, delete("greedy/a"));
            }),
        Named.of("expiring keys", t -> t.apply(GREEDY, expiring)),
        Named.of(
            "expiring locks",
            t -> {
              limitHistoryOfUsers(t);
              repeat(20, () -> t.apply(GREEDY, acquireOwn("l" + t.cluster.nextIndex(), 1_000, 0)));
            }),
        Named.of(
            "sequences",
            t -> {
              limitHistoryOfUsers(t);
              repeat(20, () -> t.apply(GREEDY, new Command.TakeIds(b("s"), 1, false)));
            }));
  }

  private static void limitHistoryOfUsers(TwoTeams teams) {
    if (teams.cluster.view().level() >= Level.FOURTH) {
      teams.limitUsers(QuotaLimit.HISTORY_BYTES, 1 << 20);
    }
  }

  private static void repeat(int times, Runnable step) {
    for (int i = 0; i < times; i++) {
      step.run();
    }
  }

  /** Makes a mistake, runs the loop for ten minutes, and returns the result of the revert. */
  private static Result revertAfter(TwoTeams teams, Consumer<TwoTeams> loop) {
    boolean needsBudget = teams.cluster.view().level() >= Level.FIFTH;
    teams.quota(
        PREFIX, Map.of(needsBudget ? QuotaLimit.HISTORY_BYTES : QuotaLimit.BYTES, 1L << 20));
    teams.quota(QuotaSubject.prefix(b("modest/")), Map.of(QuotaLimit.BYTES, 1L << 20));
    teams.apply(MODEST, put("modest/a", LARGE));
    long good = teams.cluster.revision();
    teams.apply(MODEST, delete("modest/a"));
    for (int i = 0; i < 300; i++) {
      teams.cluster.after(2_000);
      loop.accept(teams);
    }
    return teams.apply(MODEST, new Command.Revert(b("modest/"), good, teams.cluster.revision()));
  }

  @ParameterizedTest
  @MethodSource("greedyLoops")
  void modestTeamCanUndoItsMistakeTenMinutesLater(Consumer<TwoTeams> loop) {
    assertEquals(new Result.Reverted(1, 0, 0, 0), revertAfter(teams, loop));
    assertEquals(0, cluster.view().historyShortfallMillis());
  }

  @ParameterizedTest
  @MethodSource("greedyLoops")
  void defaultBudgetOfTheFourthLevelKeepsTheHistory(Consumer<TwoTeams> loop) {
    assertEquals(new Result.Reverted(1, 0, 0, 0), revertAfter(new TwoTeams(Level.FOURTH), loop));
  }

  @Test
  void raiseToTheFifthLevelEndsTheDefaultBudget() {
    TwoTeams old = new TwoTeams(Level.FOURTH);
    old.quota(PREFIX, Map.of(QuotaLimit.KEYS, 10L));
    Command write = put("greedy/a", LARGE);
    repeat(10, () -> old.apply(GREEDY, write));
    assertRefused(QuotaLimit.HISTORY_BYTES, old.apply(GREEDY, write));

    old.cluster.apply(new Command.RaiseLevel(Level.FIFTH));

    repeat(100, () -> assertPassed(old.apply(GREEDY, write)));
    assertEquals(0, old.cluster.view().usage().of(PREFIX, QuotaLimit.HISTORY_BYTES));
  }

  @Test
  void putCostsTheBytesThatItAddsToTheState() {
    teams.limitUsers(QuotaLimit.HISTORY_BYTES, 1 << 20);
    long before = cluster.view().usedBytes();
    for (String key : List.of("a", "b", "a")) {
      assertPassed(teams.apply(GREEDY, put(key, "value")));
    }
    assertEquals(cluster.view().usedBytes() - before, teams.usedByGreedy(QuotaLimit.HISTORY_BYTES));
  }

  @Test
  void joinCostsAboutTheHistoryOfItsGrantsAndTheirEnd() {
    teams.limitUsers(QuotaLimit.HISTORY_BYTES, 4 << 20);
    Result.GroupJoined joined = (Result.GroupJoined) teams.apply(GREEDY, join(10_000, "a"));
    long charged = teams.usedByGreedy(QuotaLimit.HISTORY_BYTES);
    repeat(10, cluster::tick);
    assertPassed(teams.apply(GREEDY, new Command.LeaseRevoke(joined.lease())));

    long created = cluster.view().events().weightBytes();
    assertTrue(Math.abs(charged - created) < created / 20, charged + " for " + created);
    assertPassed(teams.apply(GREEDY, put("greedy/a", "1")));
  }

  @Test
  void releaseOfShardsIsChargedButNeverRefused() {
    Result.GroupJoined first = (Result.GroupJoined) teams.apply(GREEDY, join(2, "a"));
    ShardToken moving = new ShardToken(1, cluster.revision());
    assertPassed(teams.apply(MODEST, join(2, "b")));
    teams.limitUsers(QuotaLimit.HISTORY_BYTES, 1);
    assertPassed(teams.apply(GREEDY, put("greedy/a", "1")));
    long used = teams.usedByGreedy(QuotaLimit.HISTORY_BYTES);
    long before = cluster.revision();

    assertEquals(
        new Result.ShardsReleased(1),
        teams.apply(GREEDY, new Command.ReleaseShards(b("g"), first.lease(), List.of(moving))));
    assertEquals(
        cluster.view().events().nominalWeightAfter(before),
        teams.usedByGreedy(QuotaLimit.HISTORY_BYTES) - used);
  }

  private static Command join(int count, String worker) {
    return new Command.JoinGroup(b("g"), count, worker, WorkerOptions.DEFAULT, 60_000, 1);
  }

  @ParameterizedTest
  @MethodSource("greedyLoops")
  void thirdLevelLosesTheHistoryAndReportsIt(Consumer<TwoTeams> loop) {
    TwoTeams old = new TwoTeams(Level.THIRD);

    assertInstanceOf(Failure.class, revertAfter(old, loop));
    assertTrue(old.cluster.view().historyShortfallMillis() > 3_000_000);
    assertEquals(0, old.cluster.view().at(5_000_000).historyShortfallMillis());
    assertEquals(0, old.cluster.restored(0).view().historyShortfallMillis());
  }

  @Test
  void steadyTeamBesideAGreedyOneIsNeverRefused() {
    limitHistoryOfUsers(teams);
    for (int second = 0; second < 4_000; second++) {
      cluster.after(1_000);
      repeat(3, () -> teams.apply(GREEDY, put("greedy/a", "1")));
      assertPassed(teams.apply(MODEST, put("modest/a", "1")));
    }
  }

  @Test
  void refusedWritePassesLaterWithTheSameKeyEvenIfItExceedsTheBudget() {
    teams.quota(PREFIX, Map.of(QuotaLimit.HISTORY_BYTES, 300_000L));
    Command write = put("greedy/a", LARGE);
    assertPassed(teams.keyed(GREEDY, "lockstep-session:s:1", write).result());
    long revision = cluster.revision();

    assertRefused(
        QuotaLimit.HISTORY_BYTES, teams.keyed(GREEDY, "lockstep-session:s:2", write).result());
    assertEquals(revision, cluster.revision());
    assertTrue(teams.keyed(GREEDY, "lockstep-session:s:1", write).replayed());
    assertPassed(teams.apply(GREEDY, delete("greedy/a")));
    cluster.after(900_000);
    assertPassed(teams.keyed(GREEDY, "lockstep-session:s:2", write).result());
  }

  @Test
  void otherLimitsOfAUserDoNotThrottleItsLocks() {
    teams.limitUsers(QuotaLimit.LOCKS, 100);
    for (int i = 0; i < 2_000; i++) {
      assertPassed(teams.apply(GREEDY, acquireOwn("l", 1_000, 0)));
      assertPassed(teams.apply(GREEDY, TestMachine.release("l", cluster.holderToken("l"))));
    }
  }

  @Test
  void largerBudgetReplacesTheDefaultOfTheFourthLevel() {
    TwoTeams old = new TwoTeams(Level.FOURTH);
    old.quota(PREFIX, Map.of(QuotaLimit.HISTORY_BYTES, QuotaLimit.VALUE_MAX));
    repeat(40, () -> assertPassed(old.apply(GREEDY, put("greedy/a", LARGE))));
  }

  @Test
  void budgetNeedsTheFourthLevel() {
    Quota quota = new Quota(PREFIX, new TreeMap<>(Map.of(QuotaLimit.HISTORY_BYTES, 1L)));
    assertEquals(
        new Failure.LevelTooLow(4),
        new TwoTeams(Level.THIRD).cluster.apply(new Command.SetQuota(quota)));
  }
}
