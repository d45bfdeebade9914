package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static io.lockstep.kv.TwoTeams.GREEDY;
import static io.lockstep.kv.TwoTeams.MODEST;
import static io.lockstep.kv.TwoTeams.assertPassed;
import static io.lockstep.kv.TwoTeams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.apply.Usage;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A user with a quota cannot fill the quota of the cluster with any kind of object. */
class SharedStateTest {
  private static final String PADDING = "n".repeat(900);

  private final TwoTeams teams = new TwoTeams(Level.NEWEST);
  private final TestMachine cluster = teams.cluster;

  /** Creates an object, and returns the result. */
  interface Creation {
    Result create(TwoTeams teams, String user, String name);
  }

  static List<Named<Creation>> objects() {
    return List.of(
        Named.of("keys", (t, user, name) -> t.apply(user, put(name, "1"))),
        Named.of("leases", (t, user, _) -> t.apply(user, new Command.LeaseGrant(60_000, 1))),
        Named.of("locks", (t, user, name) -> t.apply(user, acquireOwn(name, 60_000, 0))),
        Named.of(
            "waiters of one lock", (t, user, _) -> t.apply(user, acquireOwn("l", 60_000, 60_000))),
        Named.of("idle locks", SharedStateTest::idleLock),
        Named.of(
            "sequences", (t, user, name) -> t.apply(user, new Command.TakeIds(b(name), 1, false))),
        Named.of("fences", (t, user, name) -> t.apply(user, new Command.AdvanceFence(b(name), 1))),
        Named.of(
            "latches",
            (t, user, name) -> t.apply(user, new Command.ArriveLatch(b(name), 2, b(user)))),
        Named.of("periods", SharedStateTest::finishedPeriod),
        Named.of("worker pools", SharedStateTest::unusedPool));
  }

  private static Result idleLock(TwoTeams teams, String user, String name) {
    Result result = teams.apply(user, acquireOwn(name, 60_000, 0));
    return result instanceof Result.LockGranted grant
        ? teams.apply(user, release(name, grant.token()))
        : result;
  }

  private static Result finishedPeriod(TwoTeams teams, String user, String name) {
    Result result = teams.apply(user, new Command.ClaimOnce(b(name), b("p"), 60_000, 1));
    return result instanceof Result.PeriodClaimed claim
        ? teams.apply(user, new Command.FinishOnce(b(name), claim.token()))
        : result;
  }

  private static Result unusedPool(TwoTeams teams, String user, String name) {
    Result result = teams.apply(user, new Command.LeaseWorkerId(b(name), 4, 60_000, 1, 1));
    return result instanceof Result.WorkerLeased worker
        ? teams.apply(user, new Command.LeaseRevoke(worker.lease()))
        : result;
  }

  @ParameterizedTest
  @MethodSource("objects")
  void greedyUserIsRefusedAndModestUserIsNot(Creation creation) {
    cluster.setLimit(Limit.QUOTA_BYTES, 1 << 20);
    cluster.setLimit(Limit.WAITERS_ON_LOCK_MAX, 100);
    for (String user : List.of(GREEDY, MODEST)) {
      teams.quota(QuotaSubject.prefix(b(user)), Map.of(QuotaLimit.BYTES, 10_000L));
      teams.quota(
          QuotaSubject.user(user),
          Map.of(
              QuotaLimit.LEASES,
              20L,
              QuotaLimit.LOCKS,
              10L,
              QuotaLimit.OBJECT_BYTES,
              10_000L,
              QuotaLimit.HISTORY_BYTES,
              100_000L));
    }
    for (int i = 0; i < 1_000; i++) {
      creation.create(teams, GREEDY, GREEDY + i + PADDING);
    }

    assertInstanceOf(Failure.QuotaReached.class, creation.create(teams, GREEDY, GREEDY + PADDING));
    assertPassed(creation.create(teams, MODEST, MODEST + PADDING));
    assertTrue(cluster.view().usedBytes() < 256 << 10);
  }

  @Test
  void objectsAtTheLimitStayUsable() {
    teams.limitUsers(QuotaLimit.OBJECT_BYTES, 200);
    assertPassed(teams.apply(GREEDY, new Command.AdvanceFence(b("f"), 1)));

    assertRefused(
        QuotaLimit.OBJECT_BYTES, teams.apply(GREEDY, new Command.AdvanceFence(b("g"), 1)));
    assertRefused(
        QuotaLimit.OBJECT_BYTES, teams.apply(GREEDY, new Command.TakeIds(b("s"), 1, false)));
    assertRefused(QuotaLimit.OBJECT_BYTES, finishedPeriod(teams, GREEDY, "o"));
    assertPassed(teams.apply(GREEDY, new Command.AdvanceFence(b("f"), 2)));
  }

  @Test
  void chargesSurviveASnapshotAndEndWhenAnyUserRemovesTheObject() throws IOException {
    teams.quota(
        QuotaSubject.user(GREEDY),
        Map.of(QuotaLimit.OBJECT_BYTES, 10_000L, QuotaLimit.HISTORY_BYTES, 100_000L));
    teams.apply(GREEDY, new Command.ArriveLatch(b("n"), 2, b("a")));
    finishedPeriod(teams, GREEDY, "n");
    unusedPool(teams, GREEDY, "n");
    teams.apply(GREEDY, new Command.ClaimOnce(b("expires"), b("p"), 1_000, 1));

    State copy = KvSnapshot.read(Chunks.source(Chunks.of((KvSnapshot) cluster.machine.snapshot())));
    assertEquals(cluster.view().stateHash(), copy.digest());
    for (QuotaLimit limit : List.of(QuotaLimit.OBJECT_BYTES, QuotaLimit.HISTORY_BYTES)) {
      assertTrue(teams.usedByGreedy(limit) > 0);
      assertEquals(teams.usedByGreedy(limit), new Usage(copy).of(QuotaSubject.user(GREEDY), limit));
    }

    cluster.after(120_000);
    assertPassed(teams.apply(MODEST, new Command.RemoveLatch(b("n"))));
    assertPassed(teams.apply(MODEST, new Command.RemoveOnce(b("n"))));
    assertPassed(teams.apply(MODEST, new Command.RemovePool(b("n"))));
    assertEquals(0, teams.usedByGreedy(QuotaLimit.OBJECT_BYTES));
  }

  @Test
  void fullListsOfIdleLocksAndEndedLeasesRefuseNoUser() {
    cluster.setLimit(Limit.IDLE_LOCKS_MAX, 10);
    cluster.setLimit(Limit.ENDED_LEASES_MAX, 10);
    var first = (Result.LockGranted) teams.apply(MODEST, acquireOwn("m", 60_000, 0));
    teams.apply(MODEST, release("m", first.token()));
    for (int i = 0; i < 100; i++) {
      assertPassed(idleLock(teams, GREEDY, "g" + i));
    }

    var next = (Result.LockGranted) teams.apply(MODEST, acquireOwn("m", 60_000, 0));
    assertTrue(next.token() > first.token());
    assertInstanceOf(Failure.LeaseEnded.class, cluster.view().missingLeaseFailure(first.lease()));
  }
}
