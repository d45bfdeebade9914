package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.KeyWithoutLease;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.NoLeaseToKeep;
import io.lockstep.kv.command.Failure.OperationRefused;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.FirstOutcome;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseBinding.Detach;
import io.lockstep.kv.command.LeaseBinding.KeepLease;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result.Added;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.TtlKeyPut;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.lease.LeaseListing;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.kv.watch.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Writes and transactions; Leases): keys with a TTL, and leases with labels. */
class ContractTtlTest {
  private final TestMachine cluster = new TestMachine();
  private long nextNonce;

  /** Otherwise the put would create a key that never expires. */
  @Test
  void putThatKeepsTheLeaseOfAnExpiredKeyIsRefused() {
    TestMachine newest = TestMachine.newest();
    newest.apply(putWithLease("a", new OwnTtl(1_000, 5)));
    newest.apply(TtlKeyPut.class, putWithLease("b", new OwnTtl(5_000, 6)));
    newest.after(1_001);
    assertEquals(new NoLeaseToKeep(), newest.apply(putWithLease("a", new KeepLease())));
    Operation keeping = new Operation.Put(b("a"), b("x"), "text/plain", new KeepLease());
    Operation other = new Operation.Put(b("c"), b("x"), "text/plain", new Detach());
    Transaction both = new Transaction(List.of(), List.of(other, keeping), List.of());
    assertEquals(
        new OperationRefused(true, 1, new NoLeaseToKeep()), newest.apply(new Txn(both, List.of())));
    assertNull(newest.value("a"));
    assertNull(newest.value("c"));
    assertInstanceOf(KeyPut.class, newest.apply(putWithLease("b", new KeepLease())));
    assertInstanceOf(Added.class, newest.apply(new Add(b("a"), 5, new Always(), List.of(), false)));
    assertEquals("5", newest.value("a"));
  }

  /** Level 1 must apply this entry in the same way as the first release. */
  @Test
  void atTheFirstLevelThatPutMakesAPermanentKey() {
    assertInstanceOf(KeyPut.class, cluster.apply(putWithLease("a", new KeepLease())));
  }

  private static Put putWithLease(String key, LeaseBinding lease) {
    return new Put(b(key), b("v"), "text/plain", lease, new Always(), List.of(), false);
  }

  private LeaseId putWithTtl(String key, long ttlMillis) {
    TtlKeyPut put =
        cluster.apply(TtlKeyPut.class, putWithLease(key, new OwnTtl(ttlMillis, nextNonce++)));
    assertEquals(ttlMillis, put.expiresInMillis());
    return put.meta().lease();
  }

  private RenewalResult renewKey(String key) {
    Renew renew = new Renew(List.of(new Renewal.OfKey(b(key))));
    return cluster.apply(Renewed.class, renew).results().getFirst();
  }

  @Test
  void keyExpiresAfterItsTtlAndNotBefore() {
    putWithTtl("a", 5_000);
    cluster.after(5_000).tick();
    assertEquals("v", cluster.value("a"));
    cluster.after(1).tick();
    assertNull(cluster.value("a"));
    Event.OfKey end = (Event.OfKey) cluster.events(cluster.revision()).getLast();
    assertEquals(Event.KeyChange.EXPIRE, end.change());
  }

  @Test
  void renewalOfAKeyStartsItsTtlAgainAndRaisesNoRevision() {
    LeaseId lease = putWithTtl("a", 5_000);
    long revision = cluster.revision();
    cluster.after(4_000);
    assertEquals(new Alive(lease, 5_000, 5_000), renewKey("a"));
    assertEquals(revision, cluster.revision());
    cluster.after(4_000).tick();
    assertEquals("v", cluster.value("a"));
    cluster.after(1_001).tick();
    assertNull(cluster.value("a"));
    assertEquals(new Refused(new KeyNotFound()), renewKey("a"));
    cluster.apply(put("b", "x"));
    assertEquals(new Refused(new KeyWithoutLease()), renewKey("b"));
  }

  @Test
  void renewalOfAKeyWithAnOutdatedTokenIsRefused() {
    LeaseId lease = putWithTtl("a", 5_000);
    LockGranted grant = cluster.lock("l", cluster.lease(60_000));
    Renew guarded =
        new Renew(
            List.of(new Renewal.OfKey(b("a"))), List.of(new LockGuard(b("l"), grant.token())));
    cluster.after(3_000);
    Renewed renewed = cluster.apply(Renewed.class, guarded);
    assertEquals(List.of(new Alive(lease, 5_000, 5_000)), renewed.results());
    cluster.apply(release("l", grant.token()));
    long revision = cluster.revision();
    cluster.after(3_000);
    assertEquals(new StaleToken(b("l"), grant.token(), 0), cluster.apply(guarded));
    assertEquals(revision, cluster.revision());
    assertEquals(2_000, cluster.view().lease(lease, 0).expiresInMillis());
  }

  @Test
  void newTtlReplacesTheFormerLeaseOfTheKey() {
    LeaseId first = putWithTtl("a", 2_000);
    LeaseId second = putWithTtl("a", 9_000);
    assertNotEquals(first, second);
    assertNull(cluster.view().lease(first, 0), "the former lease has ended");
    cluster.after(5_000).tick();
    assertEquals("v", cluster.value("a"));
  }

  @Test
  void leaseOfAKeyEndsWithTheKeyAndWithoutAnEvent() {
    LeaseId deleted = putWithTtl("a", 60_000);
    cluster.apply(delete("a"));
    assertNull(cluster.view().lease(deleted, 0));
    assertEquals(1, cluster.events(cluster.revision()).size());
    LeaseId detached = putWithTtl("b", 60_000);
    cluster.apply(put("b", "for good"));
    assertNull(cluster.view().lease(detached, 0));
    cluster.after(70_000).tick();
    assertEquals("for good", cluster.value("b"));
    assertEquals(0, cluster.view().metrics().leases());
  }

  @Test
  void putThatKeepsTheLeaseKeepsTheRemainingTime() {
    LeaseId lease = putWithTtl("a", 5_000);
    cluster.after(3_000);
    cluster.apply(putWithLease("a", new KeepLease()));
    cluster.apply(new Add(b("n"), 1, new Always(), List.of(), false));
    assertEquals(lease, cluster.view().get(b("a")).meta().lease());
    assertEquals(2_000, cluster.view().lease(lease, 0).expiresInMillis());
  }

  @Test
  void leaseOfAKeyStaysWhileAnotherKeyIsOnIt() {
    LeaseId lease = putWithTtl("a", 60_000);
    cluster.apply(put("b", "x", lease));
    cluster.apply(delete("a"));
    assertEquals(1, cluster.view().lease(lease, 9).keyCount());
    LockGranted grant = cluster.apply(LockGranted.class, acquire("l", lease, 0));
    cluster.apply(release("l", grant.token()));
    assertEquals("x", cluster.value("b"), "the release of a lock keeps the keys");
    cluster.apply(delete("b"));
    assertNull(cluster.view().lease(lease, 0));
  }

  @Test
  void ttlOfAKeyOutsideTheLimitsIsRefused() {
    assertInstanceOf(TtlOutOfRange.class, cluster.apply(putWithLease("a", new OwnTtl(999, 1))));
    assertInstanceOf(
        TtlOutOfRange.class, cluster.apply(putWithLease("a", new OwnTtl(86_400_001, 1))));
    assertNull(cluster.value("a"));
    assertEquals(0, cluster.view().metrics().leases());
  }

  @Test
  void replayedPutReportsTheRemainingTime() {
    Put put = putWithLease("a", new OwnTtl(5_000, 1));
    cluster.submit("key", put);
    AppliedResult soon = cluster.after(2_000).submit("key", put);
    assertEquals(3_000, ((TtlKeyPut) soon.result()).expiresInMillis());
    AppliedResult late = cluster.after(9_000).submit("key", put);
    assertInstanceOf(LeaseEnded.class, late.result());
    assertEquals(FirstOutcome.APPLIED, late.first());
    assertNull(cluster.value("a"));
  }

  @Test
  void leasesAreListedByTheirLabels() {
    Label host = new Label("host", "db1");
    Label role = new Label("role", "cron");
    LeaseId both = grantLease(host, role);
    LeaseId one = grantLease(host);
    grantLease();
    LeaseListing first = cluster.view().leases(null, labels -> labels.contains(host), 1, 100, null);
    assertEquals(List.of(both), first.items().stream().map(LeaseView::id).toList());
    LeaseListing second =
        cluster.view().leases(first.next(), labels -> labels.contains(host), 9, 100, null);
    assertEquals(List.of(one), second.items().stream().map(LeaseView::id).toList());
    assertNull(second.next());
    assertEquals(List.of(host, role), cluster.view().lease(both, 0).labels());
    LeaseListing bounded = cluster.view().leases(null, labels -> false, 9, 2, null);
    assertEquals(one, bounded.next(), "the search ended after two leases");
  }

  private LeaseId grantLease(Label... labels) {
    return cluster
        .apply(LeaseGranted.class, new LeaseGrant(60_000, nextNonce++, List.of(labels)))
        .lease();
  }
}
