package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Failure.OperationRefused;
import io.lockstep.kv.command.Failure.TxnTooLarge;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.TxnBound;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.peer.PeerOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The sizes of values and of the results of transactions, below and at the third level. */
class ContractLargeValuesTest {
  private static final String LARGEST = "x".repeat(1_536 << 10);

  private final TestMachine cluster = new TestMachine();

  @Test
  void thirdLevelRaisesTheLimitForValues() {
    cluster.apply(new RaiseLevel(Level.SECOND));
    assertEquals(new ValueTooLarge(512 << 10), cluster.apply(put("a", LARGEST)));
    cluster.apply(new RaiseLevel(Level.THIRD));
    cluster.apply(KeyPut.class, put("a", LARGEST));
    assertEquals(new ValueTooLarge(1_536 << 10), cluster.apply(put("a", LARGEST + "x")));
  }

  @Test
  void limitThatAnOperatorHasLoweredStays() {
    cluster.setLimit(Limit.VALUE_BYTES_MAX, 4_096);
    cluster.apply(new RaiseLevel(Level.THIRD));
    assertEquals(4_096, cluster.view().limits().valueBytesMax());
    cluster.setLimit(Limit.VALUE_BYTES_MAX, 512 << 10);
    cluster.apply(new RaiseLevel(Level.THIRD));
    assertEquals(512 << 10, cluster.view().limits().valueBytesMax());
  }

  @Test
  void largestValuesAndTheirHistorySurviveASnapshot() {
    cluster.apply(new RaiseLevel(Level.THIRD));
    cluster.apply(KeyPut.class, put("a", LARGEST));
    cluster.apply(KeyPut.class, put("a", LARGEST.replace('x', 'y')));
    KvView restored = Chunks.restored(Chunks.of(cluster.machine.snapshot())).view();
    assertEquals(cluster.view().stateHash(), restored.stateHash());
  }

  @Test
  void queriesReadOneMebibyteBelowTheThirdLevel() {
    cluster.apply(new RaiseLevel(Level.SECOND));
    cluster.apply(KeyPut.class, put("a", "x".repeat(512 << 10)));
    assertTooLarge(1 << 20, find("a"), find("a"));
  }

  @Test
  void queriesReadTwoOfTheLargestValuesInAResultThatAMemberCanForward() {
    cluster.apply(new RaiseLevel(Level.THIRD));
    cluster.apply(KeyPut.class, put("a", LARGEST));
    cluster.apply(KeyPut.class, put("b", "x".repeat(511 << 10)));
    AppliedResult applied = cluster.submit(txn(find("a"), find("a"), find("b")));
    assertInstanceOf(TxnDone.class, applied.result());
    assertTrue(ResultCodec.encode(applied).length() < PeerOptions.Limits.DEFAULT.serviceBytesMax());
    assertTooLarge(3_584 << 10, find("a"), find("a"), find("b"), find("b"));
  }

  @Test
  void getReadsALargeValueOnlyAlone() {
    cluster.apply(new RaiseLevel(Level.THIRD));
    cluster.apply(KeyPut.class, put("a", LARGEST));
    Operation get = new Operation.Get(KeyRange.of(b("a")), 1, false);
    cluster.apply(TxnDone.class, txn(get));
    assertTooLarge(1 << 20, get, get);
  }

  private void assertTooLarge(long limit, Operation... operations) {
    assertEquals(
        new TxnTooLarge(TxnBound.ANSWER_BYTES, limit),
        cluster.apply(OperationRefused.class, txn(operations)).cause());
  }

  private static Operation find(String key) {
    return new Operation.Find(KeyQuery.all(KeyRange.of(b(key))));
  }

  private static Command txn(Operation... operations) {
    return new Command.Txn(new Transaction(List.of(), List.of(operations), null), List.of());
  }
}
