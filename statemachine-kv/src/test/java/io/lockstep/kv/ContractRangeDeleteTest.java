package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.watch.Revision;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Keys): a range delete removes many keys in one revision. */
class ContractRangeDeleteTest {
  private static final int KEYS = 100_000;
  private static final Operation DELETE = new Operation.Delete(KeyRange.prefix(b("dir/")), 0);

  private TestMachine cluster = TestMachine.newest();

  private static Command txn(List<Operation> operations) {
    return new Command.Txn(new Transaction(List.of(), operations, List.of()), List.of());
  }

  private void fill(int keys, boolean withTtl) {
    for (int first = 0; first < keys; first += 250) {
      List<Operation> puts = new ArrayList<>();
      for (int i = first; i < first + 250; i++) {
        puts.add(
            new Operation.Put(
                b("dir/" + i),
                b("v"),
                "",
                withTtl ? new LeaseBinding.OwnTtl(60_000, i) : new LeaseBinding.Detach()));
      }
      cluster.apply(Result.TxnDone.class, txn(puts));
    }
  }

  @Test
  void largeRangeIsDeletedInOneRevisionWithoutATreeChangeForEachKey() {
    cluster.setLimit(Limit.QUOTA_BYTES, 100 << 20);
    cluster.apply(put("dir", "before"));
    fill(KEYS, false);
    long before = cluster.revision();
    Operation marker = new Operation.Put(b("a"), b("deleted"), "", new LeaseBinding.Detach());

    long bytes =
        Allocations.of(() -> cluster.apply(Result.TxnDone.class, txn(List.of(DELETE, marker))));

    assertTrue(bytes < 150L * KEYS, bytes + " bytes");
    assertEquals(before + 1, cluster.revision());
    assertEquals(2, cluster.view().metrics().keys());
    assertNotNull(cluster.view().get(b("dir/777"), before));
    Revision revision = cluster.view().events().latest();
    assertEquals(KEYS + 1, revision.events().size());
    assertEquals(
        cluster.view().stateHash(), Chunks.restored(Chunks.of(cluster.machine)).view().stateHash());
  }

  @Test
  void largeRangeWithALeaseForEachKeyFitsIntoTheBudget() {
    fill(KEYS, true);
    cluster.apply(Result.TxnDone.class, txn(List.of(DELETE)));
    assertEquals(0, cluster.view().metrics().keys());
    assertEquals(0, cluster.view().metrics().leases());
  }

  @Test
  void upgradeRaisesTheDefaultLimit() {
    cluster = new TestMachine();
    cluster.apply(new Command.RaiseLevel(Level.THIRD));
    fill(12_000, false);
    cluster.apply(Failure.OperationRefused.class, txn(List.of(DELETE)));
    cluster.apply(new Command.RaiseLevel(Level.FOURTH));
    cluster.apply(Result.TxnDone.class, txn(List.of(DELETE)));
  }

  @Test
  void upgradeKeepsALoweredLimit() {
    cluster = new TestMachine();
    cluster.setLimit(Limit.KEYS_OF_RANGE_DELETE_MAX, 500);
    cluster.apply(new Command.RaiseLevel(Level.FOURTH));
    assertEquals(500, cluster.view().limits().keysOfRangeDeleteMax());
  }
}
