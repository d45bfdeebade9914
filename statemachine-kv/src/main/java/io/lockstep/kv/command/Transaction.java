package io.lockstep.kv.command;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A list of conditions and two branches of operations. {@code then} is executed if all conditions
 * are true, and {@code otherwise} if not. The operations of a branch take effect together at one
 * revision, or not at all.
 *
 * @param otherwise null if there are no operations for false conditions. Then the transaction fails
 *     if a condition is false; a nested one succeeds without an effect
 */
public record Transaction(
    List<Compare> conditions, List<Operation> then, @Nullable List<Operation> otherwise) {
  /** The maximum number of conditions, and of operations in one branch. Part of the format. */
  public static final int ITEMS_MAX = 256;

  /** The maximum number of operations in all branches together. Part of the format. */
  public static final int OPERATIONS_MAX = 1_024;

  /** How deep transactions can be nested. Part of the format. */
  public static final int DEPTH_MAX = 8;

  /** The maximum number of keys that conditions on ranges can read. Part of the format. */
  public static final int COMPARED_KEYS_MAX = 10_000;

  /**
   * The maximum total size of keys and values in the result, unless it has only one key. Part of
   * the format.
   */
  public static final int ANSWER_BYTES_MAX = 1 << 20;

  /**
   * Replaces {@link #ANSWER_BYTES_MAX} for {@link Operation.Find} from {@link Level#THIRD} on. The
   * result has room for two of the largest values, and fits into a message between members.
   */
  public static final int FOUND_BYTES_MAX = 3_584 << 10;

  /** The maximum number of keys that operations can read for their results. Part of the format. */
  public static final int READ_KEYS_MAX = 10_000;

  public Transaction {
    conditions = List.copyOf(conditions);
    then = List.copyOf(then);
    otherwise = otherwise == null ? null : List.copyOf(otherwise);
  }

  /**
   * Whether this transaction deletes keys and cannot make the state grow. Such a transaction is
   * accepted even if there is no space left. A transaction that only reads is refused then, because
   * its log entry takes space and frees none.
   */
  public boolean onlyRemoves() {
    return !anyOperation(Transaction::mayGrow) && anyOperation(Transaction::deletes);
  }

  /** Whether an addition in this transaction, or in a nested one, has bounds. */
  boolean hasBounds() {
    return anyOperation(step ->
        step instanceof Operation.Add add && !add.bounds().isNone()
            || step instanceof Operation.Nested(Transaction inner) && inner.hasBounds());
  }

  /** Whether this transaction, or a nested one, compares a counter or gives one a time to live. */
  boolean needsTenthLevel() {
    for (int i = 0; i < conditions.size(); i++) {
      if (conditions.get(i) instanceof Compare.Keys keys
          && keys.operand() instanceof Operand.Counter) {
        return true;
      }
    }
    return anyOperation(step ->
        step instanceof Operation.Add add && add.ttl() != null
            || step instanceof Operation.Nested(Transaction inner) && inner.needsTenthLevel());
  }

  /** Whether an operation of either branch matches. Does not look into nested transactions. */
  boolean anyOperation(Predicate<Operation> test) {
    return any(then, test) || otherwise != null && any(otherwise, test);
  }

  /** A loop, because a stream takes several times as long, and each member tests each entry. */
  private static boolean any(List<Operation> operations, Predicate<Operation> test) {
    for (int i = 0; i < operations.size(); i++) {
      if (test.test(operations.get(i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayGrow(Operation operation) {
    return switch (operation) {
      case Operation.Put put -> true;
      case Operation.Add add -> true;
      case Operation.Rewrite rewrite -> true;
      case Operation.Get get -> false;
      case Operation.Find find -> false;
      case Operation.Delete delete -> false;
      case Operation.Nested(Transaction inner) -> inner.anyOperation(Transaction::mayGrow);
    };
  }

  private static boolean deletes(Operation operation) {
    return operation instanceof Operation.Delete
        || operation instanceof Operation.Nested(Transaction inner)
            && inner.anyOperation(Transaction::deletes);
  }
}
