package io.lockstep.kv;

import static io.lockstep.kv.LeaseUsers.write;
import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static io.lockstep.kv.TestMachine.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.Failure.OperationRefused;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.snapshot.Chunks;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Permissions): a lease belongs to the user whose request created it. */
class ContractLeaseOwnersTest {
  private LeaseUsers users = usersAt(Level.THIRD);

  /** Alice and Bob have the same permissions. */
  private static LeaseUsers usersAt(int level) {
    LeaseUsers users = new LeaseUsers(level);
    users.role("team", write(ObjectKind.LOCK, ""), write(ObjectKind.KEY, ""));
    users.user("alice", List.of("team"));
    users.user("bob", List.of("team"));
    return users;
  }

  private LockGranted lock(String user, String name) {
    return users.apply(user, LockGranted.class, acquireOwn(name, 10_000, 0));
  }

  private LeaseId waitFor(String user, String name) {
    LockQueued queued = users.apply(user, LockQueued.class, acquireOwn(name, 10_000, 1_000));
    return new LeaseId(queued.ticket().index(), queued.ticket().nonce());
  }

  private static Command txn(Operation... steps) {
    return new Txn(new Transaction(List.of(), List.of(steps), null), List.of());
  }

  private static Operation putWithTtl(String key, long ttlMillis, long nonce) {
    return new Operation.Put(b(key), b(""), "", new OwnTtl(ttlMillis, nonce));
  }

  private LeaseId leaseOf(String key) {
    return users.cluster.view().get(b(key)).meta().lease();
  }

  private void assertOnlyFor(String owner, String other, LeaseId lease) {
    users.apply(owner, Renewed.class, renew(lease));
    users.apply(other, Forbidden.class, renew(lease));
    users.apply(other, Forbidden.class, new LeaseRevoke(lease));
    users.apply(other, Forbidden.class, TestMachine.put("attached", "", lease));
  }

  @Test
  void leaseOfALockBelongsToItsHolder() {
    assertOnlyFor("alice", "bob", lock("alice", "l").lease());
  }

  @Test
  void leasesOfKeysBelongToTheirWriter() {
    Command both = txn(putWithTtl("a", 5_000, Long.MIN_VALUE), putWithTtl("b", 5_000, 2));
    users.apply("alice", Result.TxnDone.class, both);
    assertOnlyFor("alice", "bob", leaseOf("a"));
    assertOnlyFor("alice", "bob", leaseOf("b"));
  }

  @Test
  void userWhoSharesALockMayReadItsLease() {
    Need read = new Need.OnLease(lock("alice", "l").lease(), Verb.READ);
    users.user("eve", List.of());
    assertTrue(users.cluster.view().authorization("bob").allows(read));
    assertFalse(users.cluster.view().authorization("eve").allows(read));
  }

  @Test
  void leaseOfAWaiterBelongsToTheWaiterAndNotToTheUserWhoReleases() {
    LockGranted held = lock("alice", "l");
    LeaseId next = waitFor("bob", "l");
    KvStateMachine copy = Chunks.restored(Chunks.of(users.cluster.machine));
    assertEquals("bob", users.owners().get(next));
    assertEquals(users.cluster.view().stateHash(), copy.view().stateHash());
    users.apply("alice", LockReleased.class, release("l", held.token()));
    assertOnlyFor("bob", "alice", next);
    assertEquals(1, users.owners().size());
  }

  @Test
  void endedWaitsAndRefusedRequestsLeaveNoOwner() {
    lock("alice", "l");
    waitFor("bob", "l");
    users.apply("bob", acquireOwn("l", 10_000, 0));
    users.cluster.after(1_001).tick();
    assertEquals(1, users.owners().size());
    users.cluster.after(10_000).tick();
    assertEquals(0, users.owners().size());
  }

  @Test
  void refusedTransactionKeepsTheOwnerOfAKeyThatItWouldDelete() {
    users.apply("alice", Result.TxnDone.class, txn(putWithTtl("a", 5_000, 1)));
    Operation delete = new Operation.Delete(KeyRange.of(b("a")), 0);
    users.apply("bob", OperationRefused.class, txn(delete, putWithTtl("b", 1, 1)));
    assertOnlyFor("alice", "bob", leaseOf("a"));
  }

  @Test
  void leasesOfTheSecondLevelStayWithoutOwner() {
    users = usersAt(Level.SECOND);
    LockGranted held = lock("alice", "l");
    final LeaseId next = waitFor("alice", "l");
    assertEquals(0, users.owners().size());
    users.raise(Level.THIRD);
    users.user("eve", List.of());
    users.apply("bob", Renewed.class, renew(held.lease()));
    users.apply("eve", Forbidden.class, renew(held.lease()));
    users.apply("alice", LockReleased.class, release("l", held.token()));
    users.apply("bob", Renewed.class, renew(next));
    assertNull(users.owners().get(next));
  }

  @Test
  void restoreKeepsOnlyTheOwnersOfLeasesThatStayAlive() {
    LeaseId withKey = lock("alice", "l").lease();
    users.apply("alice", KeyPut.class, TestMachine.put("k", "", withKey));
    lock("alice", "without keys");
    waitFor("bob", "l");
    users = new LeaseUsers(users.cluster.restored(0));
    assertEquals(1, users.owners().size());
    assertEquals("alice", users.owners().get(withKey));
  }
}
