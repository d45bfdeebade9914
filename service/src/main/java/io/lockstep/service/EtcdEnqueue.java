package io.lockstep.service;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.KeyQuery.Bounds;
import io.lockstep.kv.command.KeyQuery.Order;
import io.lockstep.kv.command.KeyQuery.Target;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Operator;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.key.KeySpace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transaction that enters the queue of a lock or an election of etcd's API. The leader
 * recognizes it, so that it can share a commit with a release: see {@link HandOverCoalescer}.
 *
 * @param put creates the key of the contender
 * @param queue the keys of all contenders
 */
public record EtcdEnqueue(Operation.Put put, KeyRange queue) {
  private static final int FOUND_KEYS_MAX = 2;

  /**
   * Returns null unless the first branch of {@code command} is that of {@link #transaction}. If a
   * client's own transaction has this branch too, only the time of its commit may change.
   */
  static @Nullable EtcdEnqueue of(Command command) {
    if (command instanceof Command.Txn txn
        && txn.transaction().then().size() == 2
        && txn.transaction().then().getFirst() instanceof Operation.Put put
        && txn.transaction().then().getLast() instanceof Operation.Find(KeyQuery query)
        && query.limit() == FOUND_KEYS_MAX
        && query.keysOnly()
        && query.range().contains(put.key())) {
      return new EtcdEnqueue(put, query.range());
    }
    return null;
  }

  /**
   * Creates the key, or else reads it and updates its value. The second result has at most two keys
   * of the queue. That is enough to tell whether another contender exists, and its cost does not
   * depend on the length of the queue.
   */
  public Transaction transaction() {
    KeyRange own = KeyRange.of(put.key());
    Operation findTwo =
        new Operation.Find(
            new KeyQuery(
                queue,
                0,
                FOUND_KEYS_MAX,
                Order.NONE,
                Target.KEY,
                Bounds.NONE,
                /* keysOnly= */ true,
                false));
    Compare otherValue = new Compare.Keys(own, new Operand.Value(put.value()), Operator.NOT_EQUAL);
    Operation.Content content = new Operation.Content(put.value(), put.contentType());
    Operation rewrite = new Operation.Rewrite(put.key(), content, put.lease());
    Transaction updateValue = new Transaction(List.of(otherValue), List.of(rewrite), List.of());
    return new Transaction(
        List.of(new Compare.Keys(own, new Operand.CreateRevision(0), Operator.EQUAL)),
        List.of(put, findTwo),
        List.of(new Operation.Find(KeyQuery.all(own)), findTwo, new Operation.Nested(updateValue)));
  }

  /** Whether the contender is new, and finds a holder and another waiter in {@code keys}. */
  boolean isBehindWaiters(KeySpace keys) {
    return keys.get(put.key()) == null && keys.count(queue) >= 2;
  }
}
