package io.lockstep.etcd;

import io.lockstep.frontend.request.Utf8;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operation of etcd's KV service. It becomes one or more operations of a Lockstep transaction.
 */
sealed interface EtcdOp {
  /** Appends the Lockstep operations that execute this operation. */
  void addTo(List<Operation> steps);

  /** Guesses the content type of a value, because etcd's clients do not send one. */
  static String contentType(Bytes value) {
    return Utf8.valid(value) ? "text/plain; charset=utf-8" : "application/octet-stream";
  }

  static List<Operation> steps(List<EtcdOp> ops) {
    List<Operation> steps = new ArrayList<>(ops.size());
    ops.forEach(op -> op.addTo(steps));
    return steps;
  }

  record Range(KeyQuery query) implements EtcdOp {
    @Override
    public void addTo(List<Operation> steps) {
      steps.add(new Operation.Find(query));
    }
  }

  /**
   * Writes a key.
   *
   * @param lease the lease id, or 0 for no lease
   * @param returnPrevious whether the response has the old value
   * @param keepValue whether to change only the lease: {@code ignore_value} in etcd
   * @param keepLease whether to change only the value: {@code ignore_lease} in etcd
   */
  record Put(
      Bytes key,
      Bytes value,
      long lease,
      boolean returnPrevious,
      boolean keepValue,
      boolean keepLease)
      implements EtcdOp {

    @Override
    public void addTo(List<Operation> steps) {
      if (returnPrevious) {
        steps.add(new Operation.Find(KeyQuery.all(KeyRange.of(key))));
      }
      if (keepValue) {
        steps.add(new Operation.Rewrite(key, null, binding()));
      } else if (keepLease) {
        steps.add(
            new Operation.Rewrite(
                key, new Operation.Content(value, contentType(value)), binding()));
      } else {
        steps.add(new Operation.Put(key, value, contentType(value), binding()));
      }
    }

    /**
     * Returns this put as a single command, which is cheaper than a transaction; null if the put
     * needs a transaction.
     */
    @Nullable Command plainCommand() {
      return returnPrevious || keepValue || keepLease
          ? null
          : new Command.Put(
              key,
              value,
              contentType(value),
              binding(),
              new KeyCondition.Always(),
              List.of(),
              false);
    }

    private LeaseBinding binding() {
      if (keepLease) {
        return new LeaseBinding.KeepLease();
      }
      return lease == 0
          ? new LeaseBinding.Detach()
          : new LeaseBinding.Attach(new LeaseId(0, lease));
    }
  }

  /**
   * Deletes keys.
   *
   * @param returnPrevious whether the response has the old values
   */
  record DeleteRange(KeyRange range, boolean returnPrevious) implements EtcdOp {
    @Override
    public void addTo(List<Operation> steps) {
      if (returnPrevious) {
        steps.add(new Operation.Find(KeyQuery.all(range)));
      }
      steps.add(new Operation.Delete(range, 0));
    }
  }

  record Txn(List<Compare> conditions, List<EtcdOp> success, List<EtcdOp> failure)
      implements EtcdOp {
    public Txn {
      conditions = List.copyOf(conditions);
      success = List.copyOf(success);
      failure = List.copyOf(failure);
    }

    @Override
    public void addTo(List<Operation> steps) {
      steps.add(new Operation.Nested(transaction()));
    }

    Transaction transaction() {
      return new Transaction(conditions, steps(success), steps(failure));
    }
  }
}
