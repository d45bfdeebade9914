package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static io.lockstep.kv.TestMachine.renew;
import static io.lockstep.kv.TwoTeams.GREEDY;
import static io.lockstep.kv.TwoTeams.MODEST;
import static io.lockstep.kv.TwoTeams.assertPassed;
import static io.lockstep.kv.TwoTeams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One user cannot take the table of stored answers away from another. */
class SharedAnswersTest {
  private final TwoTeams teams = new TwoTeams(Level.NEWEST);
  private final TestMachine cluster = teams.cluster;

  @Test
  void requestsThatFreeNothingStoreNoAnswersAboveTheQuota() {
    teams.limitUsers(QuotaLimit.STORED_ANSWERS, 1);
    LeaseId lease = cluster.lease(60_000);
    teams.keyed(GREEDY, "first", put("a", "1"));

    assertRefused(QuotaLimit.STORED_ANSWERS, teams.keyed(GREEDY, "d", delete("none")).result());
    assertRefused(
        QuotaLimit.STORED_ANSWERS,
        teams.keyed(GREEDY, "t", readAndDelete("none", "none")).result());
    assertRefused(
        QuotaLimit.STORED_ANSWERS, teams.keyed(GREEDY, "u", readAndDelete("other", "a")).result());
    assertInstanceOf(
        Failure.NotHolder.class, teams.keyed(GREEDY, "r", release("none", 1)).result());
    assertPassed(teams.keyed(GREEDY, "n", renew(lease)).result());
    assertEquals(1, teams.usedByGreedy(QuotaLimit.STORED_ANSWERS));

    assertPassed(teams.keyed(GREEDY, "v", readAndDelete("a", "a")).result());
    assertTrue(teams.keyed(GREEDY, "v", readAndDelete("a", "a")).replayed());
  }

  private static Command readAndDelete(String read, String deleted) {
    List<Operation> steps =
        List.of(
            new Operation.Get(KeyRange.of(b(read)), 1, false),
            new Operation.Delete(KeyRange.of(b(deleted)), 0));
    return new Command.Txn(new Transaction(List.of(), steps, null), List.of());
  }

  @Test
  void releasePassesAFullTableAndItsRetryLeavesTheNextGrant() {
    cluster.setLimit(Limit.STORED_ANSWERS_MAX, 2);
    LeaseId lease = cluster.lease(60_000);
    Command release = new Command.LockRelease(b("l"), new GrantReference.ByLease(lease));
    for (int i = 0; i < 10; i++) {
      cluster.lock("l", lease);
      assertPassed(teams.keyed(MODEST, "r" + i, release).result());
    }
    long token = cluster.lock("l", lease).token();

    assertTrue(teams.keyed(MODEST, "r9", release).replayed());
    assertEquals(token, cluster.holderToken("l"));
  }

  @ParameterizedTest
  @MethodSource("tableLimits")
  void userWithoutAQuotaLeavesRoomForAnother(Map.Entry<Limit, Long> limit) {
    cluster.setLimit(limit.getKey(), limit.getValue());
    for (int i = 0; i < 2_000; i++) {
      teams.apply(GREEDY, put("a", "1"));
      teams.keyed(GREEDY, "d" + i, delete("a"));
    }

    assertInstanceOf(Failure.AnswersFull.class, teams.keyed(GREEDY, "p", put("a", "1")).result());
    for (int i = 0; i < 100; i++) {
      assertPassed(teams.keyed(MODEST, "p" + i, put("b", "1")).result());
    }
  }

  static List<Map.Entry<Limit, Long>> tableLimits() {
    return List.of(
        Map.entry(Limit.STORED_ANSWERS_MAX, 1_000L), Map.entry(Limit.QUOTA_BYTES, 1L << 20));
  }

  @Test
  void acquiringWithoutAKeyStopsWhileReleasesAreFarAboveTheQuota() {
    teams.limitUsers(QuotaLimit.STORED_ANSWERS, 10);
    for (int i = 0; i < 500; i++) {
      if (teams.apply(GREEDY, acquireOwn("l", 60_000, 0)) instanceof Result.LockGranted grant) {
        assertPassed(teams.keyed(GREEDY, "r" + i, release("l", grant.token())).result());
      }
    }

    assertEquals(110, teams.usedByGreedy(QuotaLimit.STORED_ANSWERS));
    cluster.after(60_000);
    assertPassed(teams.apply(GREEDY, acquireOwn("l", 60_000, 0)));
  }

  @Test
  void renewalWithoutRoomStillSupersedesTheEarlierRequestsOfItsSession() {
    teams.keyed(GREEDY, "lockstep-session:s:1", put("a", "1"));
    teams.limitUsers(QuotaLimit.STORED_ANSWERS, 0);

    assertPassed(
        teams.keyed(GREEDY, "lockstep-session:s:2", renew(cluster.lease(60_000))).result());
    assertInstanceOf(
        Failure.RequestSuperseded.class,
        teams.keyed(GREEDY, "lockstep-session:s:1", put("a", "1")).result());
  }
}
