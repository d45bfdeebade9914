package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.ConditionsFalse;
import io.lockstep.kv.command.Failure.DuplicateKey;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.OperationRefused;
import io.lockstep.kv.command.Failure.RevisionUnreadable;
import io.lockstep.kv.command.Failure.TxnTooLarge;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.command.Result.Success;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.TxnBound;
import io.lockstep.kv.key.DuplicateKeyCheck;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.key.QueryEvaluator;
import io.lockstep.kv.key.TxnEvaluator;
import io.lockstep.kv.key.TxnEvaluator.Facts;
import io.lockstep.kv.key.TxnEvaluator.Verdict;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes one transaction. First checks that no key is written twice, then checks the guards (such
 * as {@code If-Lock}), then evaluates the conditions, and finally executes the operations. If a
 * step fails, the transaction changes nothing and returns that failure.
 */
final class Transactions {
  private final Draft draft;
  private final TxnEvaluator evaluator;
  private long deletesLeft;
  private long answerBytes;
  private long readsLeft = Transaction.READ_KEYS_MAX;

  private Transactions(Draft draft) {
    this.draft = draft;
    this.evaluator = new TxnEvaluator(draft.keys, facts(draft), draft.meter);
    this.deletesLeft = draft.limits.keysOfRangeDeleteMax();
  }

  static Result run(Draft draft, Txn command) {
    Bytes duplicate = DuplicateKeyCheck.find(command.transaction());
    if (duplicate != null) {
      return new DuplicateKey(duplicate);
    }
    Failure refusal = Guards.refusal(draft, command.guards());
    if (refusal != null) {
      return refusal;
    }
    Draft.Savepoint before = draft.savepoint();
    Result result = new Transactions(draft).run(command.transaction(), true);
    if (result instanceof Failure) {
      draft.rollBack(before);
    }
    return result;
  }

  /** The locks, leases and fences that conditions refer to, as they are before the transaction. */
  private static Facts facts(Draft draft) {
    LeaseTable leases = draft.leases;
    return new Facts() {
      @Override
      public boolean holds(LockGuard guard) {
        return Guards.holds(draft, guard);
      }

      @Override
      public boolean isAlive(LeaseId lease) {
        return leases.get(lease) != null;
      }

      @Override
      public long fence(Bytes name) {
        return draft.sequencesAndFences.fence(name);
      }
    };
  }

  private Result run(Transaction transaction, boolean outermost) {
    return switch (evaluator.evaluate(transaction.conditions())) {
      case Verdict.Holds() -> branch(true, transaction.then());
      case Verdict.TooLarge() ->
          new TxnTooLarge(TxnBound.KEYS_COMPARED, Transaction.COMPARED_KEYS_MAX);
      case Verdict.False(int condition) -> {
        List<Operation> otherwise = transaction.otherwise();
        yield otherwise == null && outermost
            ? new ConditionsFalse(condition)
            : branch(false, otherwise == null ? List.of() : otherwise);
      }
    };
  }

  private Result branch(boolean then, List<Operation> operations) {
    List<Success> results = new ArrayList<>(operations.size());
    for (int i = 0; i < operations.size(); i++) {
      draft.meter.search(2);
      switch (execute(operations.get(i))) {
        case Success success -> results.add(success);
        case Failure failure -> {
          return new OperationRefused(then, i, failure);
        }
        case Result.OutcomeOnly outcome ->
            throw new IllegalStateException("an operation returned the outcome of a stored answer");
      }
    }
    return new TxnDone(then, results);
  }

  private Result execute(Operation operation) {
    return switch (operation) {
      case Operation.Put(Bytes key, Bytes value, String contentType, LeaseBinding lease) ->
          KeyCommands.put(draft, KeyCommands.plainPut(key, value, contentType, lease));
      case Operation.Add add ->
          KeyCommands.lengthInvalid(draft, add.key())
              ? new KeyLengthInvalid(Limits.keyBytesMax(draft.level))
              : KeyCommands.add(draft, add, draft.keys.get(add.key()));
      case Operation.Get get -> get(get);
      case Operation.Delete(KeyRange range, long limit) -> delete(range, limit);
      case Operation.Find(KeyQuery query) -> find(query);
      case Operation.Rewrite rewrite -> rewrite(rewrite);
      case Operation.Nested(Transaction inner) -> run(inner, false);
    };
  }

  private Result get(Operation.Get get) {
    long count = draft.keys.count(get.range());
    List<KeyRecord> records = new ArrayList<>();
    for (KeyRecord record : draft.keys.first(get.range(), get.limit())) {
      draft.meter.visit(1);
      KeyRecord shown =
          get.keysOnly()
              ? new KeyRecord(record.key(), Bytes.EMPTY, record.contentType(), record.meta())
              : record;
      boolean isFirst = answerBytes == 0;
      answerBytes += shown.weightBytes();
      if (answerBytes > Transaction.ANSWER_BYTES_MAX && !isFirst) {
        return new TxnTooLarge(TxnBound.ANSWER_BYTES, Transaction.ANSWER_BYTES_MAX);
      }
      records.add(shown);
    }
    return new RecordsFound(records, count, count > records.size());
  }

  private Result find(KeyQuery query) {
    KeySpace keys = draft.keys;
    if (query.revision() > 0) {
      EventLog log = draft.log().ofKeys(query.range());
      if (query.revision() < log.oldestForEtcd() || query.revision() > draft.revision()) {
        return new RevisionUnreadable(query.revision(), log.oldestForEtcd(), draft.revision());
      }
      keys = log.keysAt(query.revision(), draft.meter);
    }
    readsLeft -= QueryEvaluator.keysRead(query, keys);
    if (readsLeft < 0) {
      return new TxnTooLarge(TxnBound.KEYS_READ, Transaction.READ_KEYS_MAX);
    }
    long bytesMax =
        draft.level >= Level.THIRD ? Transaction.FOUND_BYTES_MAX : Transaction.ANSWER_BYTES_MAX;
    RecordsFound found =
        QueryEvaluator.find(
            query, keys, Transaction.READ_KEYS_MAX, bytesMax - answerBytes, draft.meter);
    if (found == null) {
      return new TxnTooLarge(TxnBound.ANSWER_BYTES, bytesMax);
    }
    for (KeyRecord record : found.records()) {
      answerBytes += record.weightBytes();
    }
    return found;
  }

  private Result rewrite(Operation.Rewrite rewrite) {
    KeyRecord previous = draft.keys.get(rewrite.key());
    if (previous == null) {
      return new KeyNotFound();
    }
    Operation.Content value = rewrite.value();
    return KeyCommands.put(
        draft,
        value == null
            ? KeyCommands.plainPut(
                rewrite.key(), previous.value(), previous.contentType(), rewrite.lease())
            : KeyCommands.plainPut(rewrite.key(), value.bytes(), value.type(), rewrite.lease()));
  }

  private Result delete(KeyRange range, long limit) {
    long count = draft.keys.count(range);
    long wanted = limit == 0 ? count : Math.min(limit, count);
    if (wanted > deletesLeft) {
      return new TxnTooLarge(TxnBound.KEYS_DELETED, draft.limits.keysOfRangeDeleteMax());
    }
    deletesLeft -= wanted;
    return KeyCommands.removeFirst(draft, range, count, wanted);
  }
}
