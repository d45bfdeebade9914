package io.lockstep.kv;

import static io.lockstep.kv.TestGroup.NAME;
import static io.lockstep.kv.TestGroup.TTL;
import static io.lockstep.kv.command.WorkerOptions.DEFAULT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.WorkerOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Contract (Shards): draining, delays, crash loops and ties. */
class ContractDeploymentsTest {
  private static final WorkerOptions INITIAL_DELAY = new WorkerOptions(1, 0, 0, 3_000, 0);
  private static final WorkerOptions REBALANCE_DELAY = new WorkerOptions(1, 0, 0, 0, 60_000);
  private static final WorkerOptions GRACE = new WorkerOptions(1, 0, 100_000);

  private final TestGroup group = new TestGroup(TestMachine.newest());

  private void start(WorkerOptions options, String... workers) {
    for (String worker : workers) {
      group.join(24, worker, options);
      group.settle();
    }
  }

  @Test
  void initialDelayLetsWorkersThatStartApartGetEachShardOnce() {
    List<String> joined = new ArrayList<>();
    for (String worker : List.of("a", "b", "c")) {
      group.join(24, worker, INITIAL_DELAY);
      joined.add(worker);
      group.pass(2_999, joined.toArray(String[]::new));
      assertEquals(0, group.grantCount());
      assertFalse(group.state().hasProblems(group.cluster.now));
    }
    group.pass(1);
    assertEquals(24, group.grantCount());
    assertTrue(group.state().isBalanced());
  }

  @Test
  void furtherJoinsExtendTheInitialDelayToAtMostFiveTimes() {
    for (int i = 0; i < 6; i++) {
      assertEquals(0, group.grantCount());
      group.join(24, "w" + i, INITIAL_DELAY);
      group.pass(2_500, "w0");
    }
    assertEquals(24, group.grantCount());
  }

  @Test
  void rollingUpdateMovesEachShardOnce() {
    start(DEFAULT, "old0", "old1", "old2");
    long before = group.grantCount();
    for (int i = 0; i < 3; i++) {
      group.join(24, "new" + i, REBALANCE_DELAY);
      assertEquals(0, group.settle());
      group.drain("old" + i);
      assertEquals(8, group.settle());
      group.leave("old" + i);
    }
    assertEquals(24, group.grantCount() - before);
    assertTrue(group.state().isBalanced());
  }

  @Test
  void drainingWorkersKeepTheirShardsUntilTheInitialDelayOfTheNewOnesEnds() {
    start(DEFAULT, "old0", "old1", "old2");
    long before = group.grantCount();
    group.drain("old0", "old1", "old2");
    start(INITIAL_DELAY, "new0", "new1", "new2");
    assertEquals(List.of(0, 0, 0, 8, 8, 8), group.counts());
    group.pass(3_000);
    group.settle();
    assertEquals(List.of(8, 8, 8, 0, 0, 0), group.counts());
    assertEquals(24, group.grantCount() - before);
  }

  @Test
  void delayedWorkerGetsNoneOfTheShardsThatMoveForAnother() {
    start(DEFAULT, "a");
    start(REBALANCE_DELAY, "b");
    start(DEFAULT, "c");
    assertEquals(List.of(16, 0, 8), group.counts());
    group.pass(60_000, "a", "b", "c");
    assertEquals(8, group.settle());
    assertEquals(List.of(8, 8, 8), group.counts());
  }

  @Test
  void drainingWorkerKeepsWhatTheOthersHaveNoRoomFor() {
    start(DEFAULT, "a");
    start(new WorkerOptions(1, 15, 0), "b");
    group.drain("a");
    group.settle();
    assertEquals(List.of(9, 15), group.counts());
    group.cluster.apply(new Command.DrainWorkers(NAME, List.of("a"), true));
    group.settle();
    assertEquals(List.of(12, 12), group.counts());
  }

  @Test
  void drainingTakesNoWorkFromTheLastWorkerThatCanDoIt() {
    start(DEFAULT, "a", "broken");
    group.giveBack("broken", group.worker("broken").kept().list());
    group.settle();
    group.drain("a");
    assertEquals(0, group.settle());
    assertEquals(List.of(24, 0), group.counts());
    start(DEFAULT, "c");
    assertEquals(0, group.worker("a").ownedCount());
  }

  @Test
  void drainedWorkerHasNoGrace() {
    start(GRACE, "a", "b", "c");
    group.leave("a");
    group.drain("a", "b");
    group.leave("b");
    group.settle();
    assertEquals(List.of(0, 24), group.counts());
  }

  @Test
  void drainWithAnUnknownNameChangesNothing() {
    start(DEFAULT, "a", "b");
    assertEquals(
        new Failure.WorkerNotFound(),
        group.cluster.apply(new Command.DrainWorkers(NAME, List.of("a", "c"), false)));
    assertEquals(0, group.state().drainingCount());
  }

  @Test
  void crashLoopUsesUpTheGraceAndGetsNoShardsUntilItEnds() {
    start(GRACE, "a", "b");
    for (int restart = 0; restart < 2; restart++) {
      group.leave("b");
      group.pass(40_000, "a");
      assertEquals(12 * restart, group.state().longReservedCount(group.cluster.now));
      group.join(24, "b", GRACE);
      assertEquals(0, group.settle());
      assertEquals(List.of(12, 12), group.counts());
    }
    group.leave("b");
    group.pass(20_001, "a");
    assertEquals(List.of(24, 0), group.counts());

    group.join(24, "b", GRACE);
    group.pass(TTL + 60_000 - 1, "a", "b");
    assertEquals(0, group.settle());
    assertTrue(group.worker("b").isInCrashLoop(group.cluster.now));
    group.pass(1);
    assertEquals(12, group.settle());
    group.leave("b");
    group.pass(100_000, "a");
    assertEquals(12, group.state().reservedCount(), "the grace is whole again");
  }

  @Test
  void leaseThatExpiresSoonAfterAReturnUsesGraceToo() {
    WorkerOptions shortGrace = new WorkerOptions(1, 0, TTL);
    start(shortGrace, "a", "b");
    group.leave("b");
    group.join(24, "b", shortGrace);
    group.pass(TTL + 1, "a");
    assertEquals(List.of(24, 0), group.counts());
  }

  @Test
  void smallGroupsSpreadOverWorkersThatJoinOneAfterTheOther() {
    Map<String, Integer> owned = new TreeMap<>();
    for (int i = 0; i < 120; i++) {
      TestGroup small = new TestGroup(group.cluster, TestMachine.b("group-" + i));
      for (String host : List.of("a", "b", "c")) {
        small.join(2, host);
        small.settle();
      }
      List.of(0, 1).forEach(shard -> owned.merge(small.owner(shard), 1, Integer::sum));
    }
    assertEquals(3, owned.size());
    assertTrue(owned.values().stream().allMatch(count -> count >= 65), owned::toString);
  }

  @Test
  void restartsWithGraceMoveNothingAfterTheLevelWasRaised() {
    TestGroup old = TestGroup.atFourthLevel();
    List<String> workers = List.of("a", "b", "c", "d", "e", "f", "g", "h");
    workers.forEach(worker -> old.join(2, worker, GRACE));
    old.settle();
    List<Integer> before = old.counts();
    old.cluster.apply(new Command.RaiseLevel(Level.FIFTH));
    for (String worker : workers) {
      old.leave(worker);
      old.join(2, worker, GRACE);
      assertEquals(0, old.settle());
      assertEquals(before, old.counts());
    }
  }
}
