package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.ConditionsFalse;
import io.lockstep.kv.command.Failure.DuplicateKey;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.OperationRefused;
import io.lockstep.kv.command.Failure.RevisionUnreadable;
import io.lockstep.kv.command.Failure.TxnTooLarge;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Operator;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.command.Result.Success;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.TxnBound;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Contract (Writes and transactions): transactions. Copies all keys before each transaction. */
final class ModelTxns {
  private final KvModel model;
  private TreeMap<Bytes, KeyRecord> before = new TreeMap<>();
  private Set<LeaseId> runningBefore = new TreeSet<>();
  private long keysCompared;
  private long keysDeleted;
  private long bytesRead;
  private long keysRead;

  ModelTxns(KvModel model) {
    this.model = model;
  }

  Result run(Txn txn) {
    Bytes duplicate = firstDuplicate(txn.transaction());
    if (duplicate != null) {
      return new DuplicateKey(duplicate);
    }
    Failure refusal = model.keys.firstFailure(txn.guards(), new Always(), null, false);
    if (refusal != null) {
      return refusal;
    }
    before = new TreeMap<>(model.keys.records);
    Runnable restoreLeases = model.leases.savepoint();
    runningBefore = new TreeSet<>(model.leases.running.keySet());
    keysCompared = 0;
    keysDeleted = 0;
    bytesRead = 0;
    keysRead = 0;
    Result result = run(txn.transaction(), true);
    if (result instanceof Failure) {
      model.keys.records.clear();
      model.keys.records.putAll(before);
      model.history.discardOpenEvents();
      restoreLeases.run();
    }
    return result;
  }

  private Result run(Transaction transaction, boolean outermost) {
    for (int i = 0; i < transaction.conditions().size(); i++) {
      Boolean holds = holds(transaction.conditions().get(i));
      if (holds == null) {
        return new TxnTooLarge(TxnBound.KEYS_COMPARED, 10_000);
      }
      if (!holds) {
        List<Operation> otherwise = transaction.otherwise();
        if (otherwise == null && outermost) {
          return new ConditionsFalse(i);
        }
        return branch(false, otherwise == null ? List.of() : otherwise);
      }
    }
    return branch(true, transaction.then());
  }

  private Result branch(boolean then, List<Operation> operations) {
    List<Success> results = new ArrayList<>();
    for (Operation operation : operations) {
      Result result = execute(operation);
      if (result instanceof Failure failure) {
        return new OperationRefused(then, results.size(), failure);
      }
      results.add((Success) result);
    }
    return new TxnDone(then, results);
  }

  private Result execute(Operation operation) {
    return switch (operation) {
      case Operation.Put put ->
          model.keys.put(
              new Put(
                  put.key(),
                  put.value(),
                  put.contentType(),
                  put.lease(),
                  new Always(),
                  List.of(),
                  false));
      case Operation.Add add ->
          model.keys.add(
              new Add(
                  add.key(), add.delta(), new Always(), List.of(), false, add.bounds(), add.ttl()));
      case Operation.Get get -> get(get);
      case Operation.Delete delete -> delete(delete);
      case Operation.Find find -> find(find.query());
      case Operation.Rewrite rewrite -> rewrite(rewrite);
      case Operation.Nested nested -> run(nested.transaction(), false);
    };
  }

  private Result get(Operation.Get get) {
    List<KeyRecord> all = within(model.keys.records, get.range());
    List<KeyRecord> found = new ArrayList<>();
    for (KeyRecord record : all.subList(0, Math.min(all.size(), get.limit()))) {
      KeyRecord shown =
          get.keysOnly()
              ? new KeyRecord(record.key(), Bytes.EMPTY, record.contentType(), record.meta())
              : record;
      bytesRead += ModelKeys.weight(shown);
      if (bytesRead > 1 << 20 && bytesRead > ModelKeys.weight(shown)) {
        return new TxnTooLarge(TxnBound.ANSWER_BYTES, 1 << 20);
      }
      found.add(shown);
    }
    return new RecordsFound(found, all.size(), all.size() > found.size());
  }

  private Result find(KeyQuery query) {
    Map<Bytes, KeyRecord> records = model.keys.records;
    if (query.revision() > 0) {
      Map<Bytes, KeyRecord> past = model.history.keysAt(query.revision());
      if (past == null) {
        return new RevisionUnreadable(
            query.revision(), model.history.oldest(), model.history.revision());
      }
      records = past;
    }
    List<KeyRecord> all = within(records, query.range());
    if (query.countOnly()) {
      return new RecordsFound(List.of(), all.size(), false);
    }
    List<KeyRecord> matching = new ArrayList<>();
    for (KeyRecord record : all) {
      // An unsorted query stops once it has found limit + 1 records.
      boolean isComplete =
          query.order() == KeyQuery.Order.NONE
              && query.bounds().equals(KeyQuery.Bounds.NONE)
              && query.limit() > 0
              && matching.size() > query.limit();
      keysRead += isComplete ? 0 : 1;
      if (!isComplete && within(query.bounds(), record.meta())) {
        matching.add(record);
      }
    }
    if (keysRead > 10_000) {
      return new TxnTooLarge(TxnBound.KEYS_READ, 10_000);
    }
    matching.sort((one, other) ->
        query.order() == KeyQuery.Order.DESCENDING
            ? order(query.target(), other, one)
            : order(query.target(), one, other));
    List<KeyRecord> found = new ArrayList<>();
    for (KeyRecord record : matching) {
      if (query.limit() > 0 && found.size() == query.limit()) {
        break;
      }
      found.add(
          query.keysOnly()
              ? new KeyRecord(record.key(), Bytes.EMPTY, record.contentType(), record.meta())
              : record);
    }
    bytesRead += found.stream().mapToLong(ModelKeys::weight).sum();
    long bytesMax = model.level >= 3 ? 3_584 << 10 : 1 << 20;
    return bytesRead > bytesMax
        ? new TxnTooLarge(TxnBound.ANSWER_BYTES, bytesMax)
        : new RecordsFound(found, all.size(), matching.size() > found.size());
  }

  private static boolean within(KeyQuery.Bounds bounds, KeyMeta meta) {
    return (bounds.modMin() == 0 || bounds.modMin() <= meta.modRevision())
        && (bounds.modMax() == 0 || bounds.modMax() >= meta.modRevision())
        && (bounds.createMin() == 0 || bounds.createMin() <= meta.createRevision())
        && (bounds.createMax() == 0 || bounds.createMax() >= meta.createRevision());
  }

  /** Whether a transaction compares a counter, or gives one a time to live. */
  static boolean needsTenthLevel(Transaction txn) {
    List<Operation> steps = new ArrayList<>(txn.then());
    steps.addAll(txn.otherwise() == null ? List.of() : txn.otherwise());
    return txn.conditions().stream()
            .anyMatch(one -> one instanceof Compare.Keys(_, Operand.Counter _, _))
        || steps.stream()
            .anyMatch(step ->
                step instanceof Operation.Add add && add.ttl() != null
                    || step instanceof Operation.Nested(Transaction inner)
                        && needsTenthLevel(inner));
  }

  private static int order(KeyQuery.Target target, KeyRecord one, KeyRecord other) {
    return switch (target) {
      case KEY -> one.key().compareTo(other.key());
      case VERSION -> Long.compare(one.meta().version(), other.meta().version());
      case CREATE_REVISION ->
          Long.compare(one.meta().createRevision(), other.meta().createRevision());
      case MOD_REVISION -> Long.compare(one.meta().modRevision(), other.meta().modRevision());
      case VALUE -> one.value().compareTo(other.value());
    };
  }

  private Result rewrite(Operation.Rewrite rewrite) {
    KeyRecord old = model.keys.records.get(rewrite.key());
    if (old == null) {
      return new KeyNotFound();
    }
    Operation.Content value = rewrite.value();
    return model.keys.put(
        new Put(
            rewrite.key(),
            value == null ? old.value() : value.bytes(),
            value == null ? old.contentType() : value.type(),
            rewrite.lease(),
            new Always(),
            List.of(),
            false));
  }

  private Result delete(Operation.Delete delete) {
    List<KeyRecord> all = within(model.keys.records, delete.range());
    long count = delete.limit() == 0 ? all.size() : Math.min(all.size(), delete.limit());
    keysDeleted += count;
    if (keysDeleted > model.limits.keysOfRangeDeleteMax()) {
      return new TxnTooLarge(TxnBound.KEYS_DELETED, model.limits.keysOfRangeDeleteMax());
    }
    for (int i = 0; i < count; i++) {
      model.keys.remove(all.get(i).key(), KeyChange.DELETE);
    }
    return new KeysDeleted(count, count < all.size());
  }

  private static List<KeyRecord> within(Map<Bytes, KeyRecord> records, KeyRange range) {
    return records.values().stream().filter(record -> range.contains(record.key())).toList();
  }

  /** Returns null if too many keys are compared. */
  private @Nullable Boolean holds(Compare condition) {
    return switch (condition) {
      case Compare.Keys keys -> {
        List<KeyRecord> all = within(before, keys.range());
        keysCompared += all.size();
        if (keysCompared > 10_000) {
          yield null;
        }
        yield all.isEmpty() ? holds(keys, null) : all.stream().allMatch(one -> holds(keys, one));
      }
      case Compare.Existence existence ->
          within(before, existence.range()).isEmpty() != existence.exists();
      case Compare.LockHeld(LockGuard guard) -> model.guards.failure(guard) == null;
      case Compare.FenceAt(Bytes fence, long token, Operator operator) -> {
        int side = Long.compare(model.ids.fences.getOrDefault(fence, 0L), token);
        yield switch (operator) {
          case EQUAL -> side == 0;
          case NOT_EQUAL -> side != 0;
          case LESS -> side < 0;
          case GREATER -> side > 0;
        };
      }
      case Compare.LeaseAlive alive -> runningBefore.contains(alive.lease()) == alive.alive();
    };
  }

  private static boolean holds(Compare.Keys keys, @Nullable KeyRecord record) {
    return switch (keys.operand()) {
      case Operand.ModRevision e ->
          holds(keys.operator(), record == null ? 0 : record.meta().modRevision(), e.revision());
      case Operand.CreateRevision e ->
          holds(keys.operator(), record == null ? 0 : record.meta().createRevision(), e.revision());
      case Operand.Version e ->
          holds(keys.operator(), record == null ? 0 : record.meta().version(), e.version());
      case Operand.Value e ->
          record != null && holds(keys.operator(), record.value().compareTo(e.value()), 0);
      case Operand.Counter e -> {
        String number = ModelKeys.number(record, true);
        yield number != null && holds(keys.operator(), Long.parseLong(number), e.value());
      }
      case Operand.OfLease e ->
          holds(
              keys.operator(), order(record == null ? null : record.meta().lease(), e.lease()), 0);
    };
  }

  private static int order(@Nullable LeaseId one, @Nullable LeaseId other) {
    if (one == null || other == null) {
      return Boolean.compare(one != null, other != null);
    }
    return one.compareTo(other);
  }

  private static boolean holds(Operator operator, long left, long right) {
    return switch (operator) {
      case EQUAL -> left == right;
      case NOT_EQUAL -> left != right;
      case LESS -> left < right;
      case GREATER -> left > right;
    };
  }

  /** The range of a write, and whether it puts a single key. */
  private record Write(KeyRange range, boolean put) {}

  /**
   * Contract (Writes and transactions): a key is written once in a transaction. Compares each pair
   * of writes of a branch.
   */
  private static @Nullable Bytes firstDuplicate(Transaction transaction) {
    TreeSet<Bytes> keys = new TreeSet<>();
    addDuplicates(keys, transaction);
    return keys.isEmpty() ? null : keys.first();
  }

  private static void addDuplicates(Set<Bytes> keys, Transaction transaction) {
    addDuplicates(keys, transaction.then());
    List<Operation> otherwise = transaction.otherwise();
    if (otherwise != null) {
      addDuplicates(keys, otherwise);
    }
  }

  private static void addDuplicates(Set<Bytes> keys, List<Operation> operations) {
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i) instanceof Operation.Nested(Transaction inner)) {
        addDuplicates(keys, inner);
      }
      for (int j = 0; j < i; j++) {
        for (Write one : writes(operations.get(i))) {
          for (Write other : writes(operations.get(j))) {
            if (one.put() && other.range().contains(one.range().from())) {
              keys.add(one.range().from());
            }
            if (other.put() && one.range().contains(other.range().from())) {
              keys.add(other.range().from());
            }
          }
        }
      }
    }
  }

  private static List<Write> writes(Operation operation) {
    return switch (operation) {
      case Operation.Put put -> List.of(new Write(KeyRange.of(put.key()), true));
      case Operation.Add add -> List.of(new Write(KeyRange.of(add.key()), true));
      case Operation.Rewrite one -> List.of(new Write(KeyRange.of(one.key()), true));
      case Operation.Get get -> List.of();
      case Operation.Find find -> List.of();
      case Operation.Delete delete -> List.of(new Write(delete.range(), false));
      case Operation.Nested(Transaction inner) -> {
        List<Write> all = new ArrayList<>();
        inner.then().forEach(one -> all.addAll(writes(one)));
        List<Operation> otherwise = inner.otherwise();
        if (otherwise != null) {
          otherwise.forEach(one -> all.addAll(writes(one)));
        }
        yield all;
      }
    };
  }
}
