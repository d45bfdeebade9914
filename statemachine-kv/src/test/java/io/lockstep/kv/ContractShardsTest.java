package io.lockstep.kv;

import static io.lockstep.kv.TestGroup.NAME;
import static io.lockstep.kv.TestGroup.TTL;
import static io.lockstep.kv.TestGroup.joinCommand;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.command.WorkerOptions.DEFAULT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LostGrant;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.snapshot.Chunks;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Contract (Shards). */
class ContractShardsTest {
  private static final WorkerOptions GRACE = new WorkerOptions(1, 0, 30_000);

  private final TestMachine cluster = TestMachine.newest();
  private final TestGroup group = new TestGroup(cluster);

  private void start(int count, WorkerOptions options, String... workers) {
    for (String worker : workers) {
      group.join(count, worker, options);
    }
    group.settle();
  }

  @Test
  void fifthWorkerMovesTwelveOfSixtyFourShards() {
    start(64, DEFAULT, "b", "c", "d", "e");
    long before = cluster.revision();
    group.join(64, "a");
    assertEquals(12, group.settle());
    assertEquals(List.of(12, 13, 13, 13, 13), group.counts());
    assertEquals(52, IntStream.range(0, 64).filter(shard -> group.token(shard) <= before).count());
    assertTrue(group.state().isBalanced());
  }

  @Test
  void movingShardPassesOnWithItsReleaseAndGetsAGreaterToken() {
    group.join(2, "a");
    long token = group.token(1);
    group.join(2, "b");
    assertEquals("a", group.owner(1));
    assertTrue(group.accepts(1, token));

    Command release = group.releaseCommand("a", List.of(1));
    long before = cluster.revision();
    assertEquals(new Result.ShardsReleased(1), cluster.apply(release));
    assertEquals(new Result.ShardsReleased(0), cluster.apply(release));
    assertEquals(before + 1, cluster.revision());
    assertEquals("b", group.owner(1));
    assertFalse(group.accepts(1, token));
    assertTrue(group.accepts(1, before + 1));
    assertTrue(group.accepts(0, token));
  }

  @Test
  void releaseOfAShardThatIsNotMovingChangesNothing() {
    group.join(2, "a");
    group.join(2, "b");
    assertEquals(
        new Failure.ShardNotMoving(0), cluster.apply(group.releaseCommand("a", List.of(1, 0))));
    assertEquals(
        new Result.ShardsReleased(0), cluster.apply(group.releaseCommand("b", List.of(1))));
    assertEquals(List.of(2, 0), group.counts());
  }

  @Test
  void ownerThatNeverReleasesIsOverdueAndLosesItsShardsOnlyAtTheEndOfItsLease() {
    LeaseId lease = group.join(4, "a", GRACE);
    group.join(4, "b");
    group.pass(TTL, "a", "b");
    assertEquals(0, group.state().overdueCount(cluster.now));
    group.pass(1, "a", "b");
    assertEquals(2, group.state().overdueCount(cluster.now));

    assertEquals(
        new Result.WorkerRemoved(lease, TTL), cluster.apply(new Command.RemoveWorker(NAME, "a")));
    group.pass(TTL - 7, "a", "b");
    assertEquals(7, ((RenewalResult.Alive) cluster.renewLease(lease)).expiresInMillis());
    group.pass(7, "a", "b");
    assertEquals(List.of(4, 0), group.counts());
    group.pass(1, "b");
    assertEquals(List.of(4), group.counts());
    assertEquals("b", group.owner(0));
  }

  @Test
  void weightsAndMaximaDecideTheSharesAndTheRestIsUnowned() {
    group.join(20, "a", new WorkerOptions(9, 4, 0));
    assertEquals(16, group.state().unowned().size());
    group.join(20, "b", new WorkerOptions(3, 0, 0));
    group.join(20, "c");
    group.settle();
    assertEquals(List.of(4, 12, 4), group.counts());
  }

  @Test
  void movingShardsCountAgainstTheMaximum() {
    group.join(6, "a", new WorkerOptions(1, 4, 0));
    group.join(6, "b");
    group.leave("b");
    assertEquals(List.of(4), group.counts());
    assertEquals(1, group.settle());
    assertEquals(List.of(4), group.counts());
  }

  @Test
  void workerThatReturnsWithinItsGraceGetsItsShardsBack() {
    start(9, GRACE, "a", "b", "c");
    List<Integer> shards = group.worker("b").kept().list();
    long token = group.token(shards.getFirst());
    cluster.apply(Failure.WorkerExists.class, joinCommand(9, "b", GRACE));
    group.pass(TTL + 1, "a", "c");
    assertFalse(group.accepts(shards.getFirst(), token));
    group.pass(30_000, "a", "c");
    assertEquals(3, group.state().reservedCount());

    group.join(9, "b", GRACE);
    assertEquals(0, group.settle());
    assertEquals(shards, group.worker("b").kept().list());
    assertTrue(group.token(shards.getFirst()) > token);
  }

  @Test
  void absentWorkerGetsNoFurtherShardsAndLosesItsOwnAfterTheGrace() {
    start(9, GRACE, "a", "b", "c");
    group.leave("b");
    group.leave("c");
    cluster.apply(Result.WorkerRemoved.class, new Command.RemoveWorker(NAME, "c"));
    assertEquals(List.of(6, 0), group.counts());
    group.pass(30_001, "a");
    assertEquals(List.of(9), group.counts());
  }

  @Test
  void shardAboveALoweredCountKeepsItsOwnerAlsoIfTheCountRisesAgain() {
    start(4, DEFAULT, "a", "b");
    long token = group.token(3);
    group.resizeKeepingTasks(2);
    assertEquals(new Failure.CountDiffers(4, 2), cluster.apply(joinCommand(4, "c", DEFAULT)));
    group.resizeKeepingTasks(6);
    assertTrue(group.accepts(3, token));
    group.settle();
    assertEquals(List.of(3, 3), group.counts());
    group.resizeKeepingTasks(2);
    group.settle();
    assertEquals(List.of(1, 1), group.counts());
    assertNull(group.owner(3));
  }

  @Test
  void groupOutlivesItsWorkersUntilItIsDeleted() {
    assertEquals(new Failure.GroupNotFound(), cluster.apply(joinCommand(0, "a", DEFAULT)));
    group.join(3, "a");
    assertEquals(new Failure.NameInUse(1, 0), cluster.apply(new Command.DeleteGroup(NAME)));
    group.pass(TTL + 1);
    assertEquals(3, group.state().unowned().size());
    assertEquals(Long.MAX_VALUE, cluster.machine.nextDueMillis());
    cluster.apply(Result.Done.class, new Command.DeleteGroup(NAME));
    assertEquals(0, cluster.view().shards().weightBytes());
  }

  @Test
  void retryOfAJoinReportsTheTimeLeftOrTheEndOfTheLease() {
    Command join = joinCommand(3, "a", DEFAULT);
    LeaseId lease = ((Result.GroupJoined) cluster.submit("key", join).result()).lease();
    assertEquals(
        new Result.GroupJoined(3, lease, TTL, TTL - 100),
        cluster.after(100).submit("key", join).result());
    assertInstanceOf(Failure.LeaseEnded.class, cluster.after(TTL).submit("key", join).result());
  }

  @Test
  void restoreEndsTheWorkersAndKeepsTheGroup() {
    LeaseId plain = group.join(2, "a");
    LeaseId withKey = group.join(2, "b");
    group.settle();
    cluster.apply(TestMachine.put("address", "b", withKey));
    long token = group.token(1);

    TestGroup restored = new TestGroup(cluster.restored(0));
    assertFalse(restored.accepts(1, token));
    assertInstanceOf(RenewalResult.Refused.class, restored.cluster.renewLease(plain));
    assertEquals(
        List.of(new LostGrant(ObjectKind.SHARD, b("orders/1"), token)),
        ((RenewalResult.Alive) restored.cluster.renewLease(withKey)).grants().lost().grants());
    restored.join(0, "b");
    assertEquals(List.of(2), restored.counts());
    assertTrue(restored.token(1) > cluster.revision());
  }

  @Test
  void guardWithAnotherSpellingOfTheShardDoesNotHold() {
    group.join(2, "a");
    for (String name :
        List.of(
            "orders", "orders/", "orders/01", "orders/+1", "/1", "1", "", "orders/4294967297")) {
      cluster.apply(Failure.StaleToken.class, TestGroup.guardedPut(name, group.token(1)));
    }
  }

  @Test
  void largestGroupIsAssignedInBoundedSteps() {
    group.join(10_000, "first");
    assertEquals(List.of(1_000), group.counts());
    assertEquals(9, group.runSteps());
    for (int i = 1; i < ShardLimits.WORKERS_MAX; i++) {
      int moving = group.state().moves().size();
      group.join(10_000, "w" + i);
      assertTrue(group.state().moves().size() - moving <= 1_000);
    }
    assertEquals(new Failure.TooManyWorkers(1_000), cluster.apply(joinCommand(0, "more", DEFAULT)));
    assertEquals(
        cluster.view().stateHash(), Chunks.restored(Chunks.of(cluster.machine)).view().stateHash());
    assertEquals(9_990, group.settle());
    assertEquals(Collections.nCopies(1_000, 10), group.counts());
  }

  @Test
  void permissionOnTheGroupCoversItsShardsAndTheLeaseButNotTheCount() {
    LeaseUsers users = new LeaseUsers(Level.NEWEST);
    users.role(
        "worker",
        new Permission(ObjectKind.SHARD, KeyRange.of(NAME), false, true, false),
        LeaseUsers.write(ObjectKind.KEY, ""));
    users.user("ann", List.of("worker"));
    LeaseId lease =
        users.apply("ann", Result.GroupJoined.class, joinCommand(2, "a", DEFAULT)).lease();
    users.apply(
        "ann", Result.KeyPut.class, TestGroup.guardedPut("orders/1", users.cluster.revision()));
    users.apply("ann", Result.Renewed.class, TestMachine.renew(lease));
    users.apply("ann", Failure.Forbidden.class, new Command.ResizeGroup(NAME, 3, false));
    users.apply("ann", Failure.Forbidden.class, new Command.RemoveWorker(NAME, "a"));
    users.role("worker");
    users.apply("ann", Failure.Forbidden.class, TestMachine.renew(lease));
  }

  @Test
  void groupCountsAgainstTheQuotaOfItsCreatorUntilItIsDeleted() {
    TwoTeams teams = new TwoTeams(Level.NEWEST);
    teams.limitUsers(QuotaLimit.OBJECT_BYTES, 15_000);
    TwoTeams.assertRefused(
        QuotaLimit.OBJECT_BYTES, teams.apply(TwoTeams.GREEDY, joinCommand(100, "a", DEFAULT)));
    TwoTeams.assertPassed(teams.apply(TwoTeams.GREEDY, joinCommand(64, "a", DEFAULT)));
    TwoTeams.assertRefused(
        QuotaLimit.OBJECT_BYTES,
        teams.apply(TwoTeams.GREEDY, new Command.ResizeGroup(NAME, 100, false)));
    TwoTeams.assertRefused(
        QuotaLimit.OBJECT_BYTES, teams.apply(TwoTeams.GREEDY, joinCommand(64, "b", DEFAULT)));
    assertEquals(13_088, teams.usedByGreedy(QuotaLimit.OBJECT_BYTES));
    assertEquals(1, teams.usedByGreedy(QuotaLimit.LEASES));
    teams.cluster.after(TTL + 1).apply(Result.Done.class, new Command.DeleteGroup(NAME));
    assertEquals(0, teams.usedByGreedy(QuotaLimit.OBJECT_BYTES));
  }

  @Test
  void commandsGuardsAndPermissionsNeedTheFourthLevel() {
    TestMachine third = new TestMachine();
    third.apply(new Command.RaiseLevel(Level.THIRD));
    Role role = new Role("worker", List.of(LeaseUsers.write(ObjectKind.SHARD, "")));
    for (Command command :
        List.of(
            joinCommand(1, "a", DEFAULT),
            TestGroup.guardedPut("orders/0", 2),
            new Command.ChangeAccess(0, new AccessChange.PutRole(role)))) {
      assertEquals(
          new Failure.LevelTooLow(Level.FOURTH),
          new LeaseUsers(third).apply(Principal.NODES, command));
    }
  }

  private static Command.JoinGroup create(String name) {
    return new Command.JoinGroup(TestMachine.b(name), 1, "w", DEFAULT, TTL, 1);
  }

  @Test
  void onlyTheFourthLevelLimitsTheNumberOfGroups() {
    TestMachine old = new TestMachine();
    old.apply(new Command.RaiseLevel(Level.FOURTH));
    for (int i = 0; i < 10_000; i++) {
      old.apply(Result.GroupJoined.class, create("run-" + i));
    }
    assertEquals(new Failure.TooManyGroups(10_000), old.apply(create("other")));
    old.apply(new Command.RaiseLevel(Level.FIFTH));
    old.apply(Result.GroupJoined.class, create("other"));
  }

  @Test
  void creatorDeletesItsGroupWithoutAdminAlsoAfterARestore() {
    LeaseUsers users = new LeaseUsers(cluster);
    users.role("worker", LeaseUsers.write(ObjectKind.SHARD, ""));
    users.user("ann", List.of("worker"));
    users.user("bob", List.of("worker"));
    users.change(new AccessChange.SetMode(AuthMode.ENFORCE));
    assertInstanceOf(Result.GroupJoined.class, users.apply("ann", create("run")));
    Command delete = new Command.DeleteGroup(TestMachine.b("run"));
    assertInstanceOf(Failure.Forbidden.class, users.apply("ann", delete));

    LeaseUsers restored = new LeaseUsers(cluster.restored(0));

    assertInstanceOf(Failure.Forbidden.class, restored.apply("bob", delete));
    assertEquals(new Result.Done(), restored.apply("ann", delete));
    assertEquals(new Failure.GroupNotFound(), restored.apply("ann", delete));
  }
}
