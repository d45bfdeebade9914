package io.lockstep.kv.key;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds keys that a transaction writes twice. A key can change only once in a revision. So a
 * transaction is refused if one of its branches puts a key twice, or both puts and deletes a key.
 * The check reads only the transaction: it does not matter which keys exist.
 */
public final class DuplicateKeyCheck {
  private final TreeSet<Bytes> puts = new TreeSet<>();
  private final List<KeyRange> deletes = new ArrayList<>();

  /** The lowest duplicate found so far. */
  private @Nullable Bytes duplicate;

  private DuplicateKeyCheck() {}

  /** The lowest key that a branch of {@code transaction} writes twice; null if there is none. */
  public static @Nullable Bytes find(Transaction transaction) {
    return ofBothBranches(transaction).duplicate;
  }

  private static DuplicateKeyCheck ofBothBranches(Transaction transaction) {
    DuplicateKeyCheck writes = ofBranch(transaction.then());
    List<Operation> otherwise = transaction.otherwise();
    if (otherwise != null) {
      DuplicateKeyCheck others = ofBranch(otherwise);
      writes.puts.addAll(others.puts);
      writes.deletes.addAll(others.deletes);
      writes.report(others.duplicate);
    }
    return writes;
  }

  private static DuplicateKeyCheck ofBranch(List<Operation> operations) {
    DuplicateKeyCheck writes = new DuplicateKeyCheck();
    for (Operation operation : operations) {
      switch (operation) {
        case Operation.Put put -> writes.put(put.key());
        case Operation.Add add -> writes.put(add.key());
        case Operation.Rewrite rewrite -> writes.put(rewrite.key());
        case Operation.Get get -> {}
        case Operation.Find find -> {}
        case Operation.Delete delete -> writes.delete(delete.range());
        case Operation.Nested(Transaction inner) -> writes.addAll(ofBothBranches(inner));
      }
    }
    return writes;
  }

  private void addAll(DuplicateKeyCheck inner) {
    report(inner.duplicate);
    // Only one branch of the inner transaction is executed, so both branches may write the same
    // key. Check their keys against this outer branch, but not against each other.
    inner.puts.forEach(this::check);
    inner.deletes.forEach(this::check);
    puts.addAll(inner.puts);
    deletes.addAll(inner.deletes);
  }

  private void put(Bytes key) {
    if (!puts.add(key) || isDeleted(key)) {
      report(key);
    }
  }

  /** Reports {@code key} if this branch already puts or deletes it. */
  private void check(Bytes key) {
    if (puts.contains(key) || isDeleted(key)) {
      report(key);
    }
  }

  private boolean isDeleted(Bytes key) {
    for (KeyRange range : deletes) {
      if (range.contains(key)) {
        return true;
      }
    }
    return false;
  }

  private void delete(KeyRange range) {
    check(range);
    deletes.add(range);
  }

  /** Reports the first key in {@code range} that this branch already puts. */
  private void check(KeyRange range) {
    Bytes first = puts.ceiling(range.from());
    if (first != null && range.isBeforeEnd(first)) {
      report(first);
    }
  }

  private void report(@Nullable Bytes key) {
    if (key != null && (duplicate == null || key.compareTo(duplicate) < 0)) {
      duplicate = key;
    }
  }
}
