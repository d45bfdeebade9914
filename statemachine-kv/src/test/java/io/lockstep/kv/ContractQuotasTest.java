package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.EntryKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Contract (Quotas): the cases that {@link QuotaRandomTest} does not reach. */
class ContractQuotasTest {
  private static final QuotaSubject ANN = QuotaSubject.user("ann");

  private final TestMachine cluster = TestMachine.newest();
  private final LeaseUsers users = new LeaseUsers(cluster);

  @BeforeEach
  void createUser() {
    users.user("ann", List.of());
  }

  private static Command quota(QuotaSubject subject, QuotaLimit limit, long max) {
    return new Command.SetQuota(new Quota(subject, new TreeMap<>(Map.of(limit, max))));
  }

  private AppliedResult keyed(String user, String key, Command command) {
    Request request = new Request(user, new RequestKey(user, b(key), b(key)), command);
    return cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request));
  }

  @Test
  void fullAnswersOfOneUserRefuseOnlyItsGrowthUntilTheyAreOld() {
    cluster.apply(Result.Done.class, quota(ANN, QuotaLimit.STORED_ANSWERS, 2));
    keyed("bob", "b1", put("b", "1"));
    keyed("ann", "a1", put("a", "1"));
    keyed("ann", "lockstep-session:s:1", put("a", "2"));

    assertEquals(
        new Failure.QuotaReached(ANN, QuotaLimit.STORED_ANSWERS, 2, 2),
        keyed("ann", "a2", put("a", "3")).result());
    assertInstanceOf(
        Result.KeyPut.class, keyed("ann", "lockstep-session:s:2", put("a", "4")).result());
    assertInstanceOf(Result.KeyPut.class, keyed("bob", "b2", put("b", "2")).result());
    assertInstanceOf(
        Result.KeysDeleted.class, keyed("ann", "a3", TestMachine.delete("a")).result());
    assertTrue(keyed("ann", "a1", put("a", "1")).replayed());

    cluster.after(cluster.view().limits().storedAnswerMillisMin());
    assertInstanceOf(Result.KeyPut.class, keyed("ann", "a2", put("a", "3")).result());
    assertEquals(2, cluster.view().usage().of(ANN, QuotaLimit.STORED_ANSWERS));
    assertTrue(keyed("bob", "b1", put("b", "1")).replayed());
  }

  @Test
  void restoreKeepsQuotasAndFreesTheLocksOfUsers() {
    cluster.apply(quota(ANN, QuotaLimit.LOCKS, 1));
    users.apply("ann", Result.LockGranted.class, TestMachine.acquireOwn("a", 60_000, 0));
    LeaseUsers restored = new LeaseUsers(cluster.restored(0));

    restored.apply("ann", Result.LockGranted.class, TestMachine.acquireOwn("b", 60_000, 0));
    restored.apply("ann", Failure.QuotaReached.class, TestMachine.acquireOwn("c", 60_000, 0));
  }

  @Test
  void revertMayNotTakeAPrefixAboveItsQuotaButMayShrinkIt() {
    QuotaSubject app = QuotaSubject.prefix(b("app/"));
    cluster.apply(put("app/a", "1"));
    long one = cluster.revision();
    cluster.apply(put("app/b", "1"));
    cluster.apply(put("app/c", "1"));
    long three = cluster.revision();
    cluster.apply(TestMachine.delete("app/c"));
    cluster.apply(put("app/a", "2"));
    cluster.apply(Result.Done.class, quota(app, QuotaLimit.KEYS, 0));
    long two = cluster.revision();

    assertEquals(
        new Failure.QuotaReached(app, QuotaLimit.KEYS, 0, 2),
        cluster.apply(new Command.Revert(b("app/"), three, two)));
    assertEquals(two, cluster.revision());
    assertEquals("2", cluster.value("app/a"));
    assertEquals(
        new Result.Reverted(0, 1, 1, 0), cluster.apply(new Command.Revert(b("app/"), one, two)));
  }

  @Test
  void removedUserLosesItsQuota() {
    cluster.apply(quota(ANN, QuotaLimit.LOCKS, 1));
    users.change(new AccessChange.RemoveUser("ann"));

    assertEquals(List.of(), cluster.view().usage().quotas().all());
  }

  @Test
  void fullTableRefusesOnlyNewQuotas() {
    for (int i = 0; i < QuotaTable.QUOTAS_MAX; i++) {
      cluster.apply(Result.Done.class, quota(QuotaSubject.prefix(b("p" + i)), QuotaLimit.KEYS, 1));
    }

    cluster.apply(Failure.TooManyQuotas.class, quota(ANN, QuotaLimit.LOCKS, 1));
    cluster.apply(Result.Done.class, quota(QuotaSubject.prefix(b("p1")), QuotaLimit.KEYS, 2));
    assertEquals(
        List.of("p1", "p12", "p123"),
        cluster.view().usage().quotas().covering(b("p1234"), new WorkMeter()).stream()
            .map(quota -> quota.subject().name().utf8())
            .toList());
  }

  @Test
  void quotaNeedsTheThirdLevel() {
    assertEquals(
        new Failure.LevelTooLow(3), new TestMachine().apply(quota(ANN, QuotaLimit.LOCKS, 1)));
  }
}
