package io.lockstep.http.etcd;

import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Operator;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Parses the operations of etcd's KV service. Applies the same checks that etcd makes before it
 * looks at the store.
 */
final class OpReader {
  private static final int OPS_MAX = 128;
  private static final List<String> RESULTS = List.of("EQUAL", "GREATER", "LESS", "NOT_EQUAL");
  private static final List<String> TARGETS = List.of("VERSION", "CREATE", "MOD", "VALUE", "LEASE");

  private OpReader() {}

  static EtcdOp.Put put(ProtoJson message) {
    Bytes key = message.bytes("key");
    if (key.isEmpty()) {
      throw new EtcdException(EtcdError.KEY_NOT_PROVIDED);
    }
    if (key.length() > Limits.KEY_BYTES_MAX) {
      throw new EtcdException(EtcdError.TOO_LARGE);
    }
    EtcdOp.Put put =
        new EtcdOp.Put(
            key,
            message.bytes("value"),
            message.number("lease"),
            message.flag("prev_kv"),
            message.flag("ignore_value"),
            message.flag("ignore_lease"));
    if (put.keepValue() && !put.value().isEmpty()) {
      throw new EtcdException(EtcdError.VALUE_PROVIDED);
    }
    if (put.keepLease() && put.lease() != 0) {
      throw new EtcdException(EtcdError.LEASE_PROVIDED);
    }
    return put;
  }

  static EtcdOp.DeleteRange delete(ProtoJson message) {
    return new EtcdOp.DeleteRange(EtcdRange.range(message), message.flag("prev_kv"));
  }

  static EtcdOp.Txn txn(ProtoJson message) {
    EtcdOp.Txn txn = txn(message, OPS_MAX, 1);
    if (BranchKeys.overlap(txn.success()) || BranchKeys.overlap(txn.failure())) {
      throw new EtcdException(EtcdError.DUPLICATE_KEY);
    }
    if (steps(txn.transaction()) > Transaction.OPERATIONS_MAX) {
      throw new EtcdException(EtcdError.TOO_MANY_OPS);
    }
    return txn;
  }

  private static int steps(Transaction transaction) {
    List<Operation> otherwise = transaction.otherwise();
    return steps(transaction.then()) + (otherwise == null ? 0 : steps(otherwise));
  }

  private static int steps(List<Operation> operations) {
    int sum = operations.size();
    for (Operation operation : operations) {
      sum += operation instanceof Operation.Nested nested ? steps(nested.transaction()) : 0;
    }
    return sum;
  }

  /**
   * Parses a transaction. As in etcd, none of its three lists may have more than {@code opsMax}
   * items. The limit for a nested transaction is {@code opsMax} minus the length of the longest
   * list.
   */
  private static EtcdOp.Txn txn(ProtoJson message, int opsMax, int depth) {
    List<ProtoJson> compares = message.messages("compare");
    List<ProtoJson> success = message.messages("success");
    List<ProtoJson> failure = message.messages("failure");
    int longest = Math.max(compares.size(), Math.max(success.size(), failure.size()));
    if (longest > opsMax || depth > Transaction.DEPTH_MAX) {
      throw new EtcdException(EtcdError.TOO_MANY_OPS);
    }
    List<Compare> conditions = new ArrayList<>(compares.size());
    for (ProtoJson compare : compares) {
      Compare condition = compare(compare);
      if (condition != null) {
        conditions.add(condition);
      }
    }
    return new EtcdOp.Txn(
        conditions, ops(success, opsMax - longest, depth), ops(failure, opsMax - longest, depth));
  }

  private static List<EtcdOp> ops(List<ProtoJson> messages, int opsMax, int depth) {
    List<EtcdOp> ops = new ArrayList<>(messages.size());
    for (ProtoJson message : messages) {
      ops.add(op(message, opsMax, depth));
    }
    return ops;
  }

  private static EtcdOp op(ProtoJson message, int opsMax, int depth) {
    ProtoJson range = message.message("request_range");
    ProtoJson put = message.message("request_put");
    ProtoJson delete = message.message("request_delete_range");
    ProtoJson txn = message.message("request_txn");
    if (range != null) {
      return new EtcdOp.Range(EtcdRange.query(range));
    }
    if (put != null) {
      return put(put);
    }
    if (delete != null) {
      return delete(delete);
    }
    if (txn != null) {
      return txn(txn, opsMax, depth + 1);
    }
    throw new EtcdException(EtcdError.KEY_NOT_FOUND);
  }

  /** Parses a comparison. Returns null if it is always true. */
  private static @Nullable Compare compare(ProtoJson message) {
    KeyRange range = EtcdRange.range(message);
    Operator operator =
        switch (RESULTS.get(message.enumIndex("result", RESULTS))) {
          case "GREATER" -> Operator.GREATER;
          case "LESS" -> Operator.LESS;
          case "NOT_EQUAL" -> Operator.NOT_EQUAL;
          default -> Operator.EQUAL;
        };
    return switch (TARGETS.get(message.enumIndex("target", TARGETS))) {
      case "VERSION" -> number(range, operator, message.number("version"), Operand.Version::new);
      case "CREATE" ->
          number(range, operator, message.number("create_revision"), Operand.CreateRevision::new);
      case "MOD" ->
          number(range, operator, message.number("mod_revision"), Operand.ModRevision::new);
      case "LEASE" -> {
        long lease = message.number("lease");
        yield new Compare.Keys(
            range, new Operand.OfLease(lease == 0 ? null : new LeaseId(0, lease)), operator);
      }
      default -> new Compare.Keys(range, new Operand.Value(message.bytes("value")), operator);
    };
  }

  /**
   * Returns a condition that compares a version or revision with {@code number}. Versions and
   * revisions are never negative, so a negative {@code number} gives a constant result. Then this
   * method returns null for "always true", and an unsatisfiable condition for "always false".
   */
  private static @Nullable Compare number(
      KeyRange range, Operator operator, long number, LongFunction<Operand> operand) {
    if (number >= 0) {
      return new Compare.Keys(range, operand.apply(number), operator);
    }
    return switch (operator) {
      case NOT_EQUAL, GREATER -> null;
      case EQUAL, LESS -> new Compare.Existence(new KeyRange(Bytes.EMPTY, Bytes.EMPTY), true);
    };
  }
}
