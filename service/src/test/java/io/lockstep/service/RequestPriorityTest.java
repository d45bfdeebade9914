package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** On a full disk, a transaction is admitted only if it deletes keys and writes none. */
class RequestPriorityTest {
  private static final KeyRange KEY = KeyRange.of(Bytes.utf8("k"));
  private static final Operation ADD = new Operation.Add(Bytes.utf8("n"), 1);
  private static final Operation GET = new Operation.Get(KEY, 1, false);
  private static final Operation DELETE = new Operation.Delete(KEY, 0);

  private static RequestPriority of(List<Operation> then, List<Operation> otherwise) {
    return CommandTraits.of(new Command.Txn(new Transaction(List.of(), then, otherwise), List.of()))
        .priority();
  }

  private static Operation nested(Operation... then) {
    return new Operation.Nested(new Transaction(List.of(), List.of(then), null));
  }

  @Test
  void transactionThatOnlyDeletesHasThePriorityOfDeletes() {
    assertEquals(RequestPriority.REMOVE, of(List.of(DELETE), null));
    assertEquals(RequestPriority.REMOVE, of(List.of(GET, DELETE), List.of(GET)));
    assertEquals(RequestPriority.REMOVE, of(List.of(GET), List.of(DELETE)));
    assertEquals(RequestPriority.REMOVE, of(List.of(nested(DELETE)), null));
  }

  @Test
  void transactionThatMayWriteOrOnlyReadsHasThePriorityOfWrites() {
    assertEquals(RequestPriority.WRITE, of(List.of(GET), null));
    assertEquals(RequestPriority.WRITE, of(List.of(), List.of()));
    assertEquals(RequestPriority.WRITE, of(List.of(DELETE, ADD), null));
    assertEquals(RequestPriority.WRITE, of(List.of(DELETE), List.of(ADD)));
    assertEquals(RequestPriority.WRITE, of(List.of(DELETE, nested(ADD)), null));
    assertEquals(RequestPriority.WRITE, of(List.of(nested(GET)), null));
  }
}
