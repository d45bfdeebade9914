package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.resource.Mutations;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.command.Result.Success;
import io.lockstep.kv.command.Result.TxnDone;
import java.util.Iterator;
import java.util.List;

/**
 * Writes the results of operations. Each result in a transaction has its own revision. Results
 * before the first change to a key get the revision that preceded the transaction. All later
 * results, including that of the change, get the transaction's revision.
 */
final class OpResults {
  private final JsonWriter json;
  private final long before;
  private final long after;
  private boolean changed;

  /** Creates a writer for the results of a command that was applied at revision {@code after}. */
  OpResults(JsonWriter json, long after, List<Success> results) {
    this.json = json;
    this.after = after;
    this.before = changes(results) ? after - 1 : after;
  }

  private static boolean changes(List<Success> results) {
    for (Success result : results) {
      boolean changesKeys =
          result instanceof KeyPut
              || result instanceof KeysDeleted deleted && deleted.deleted() > 0
              || result instanceof TxnDone done && changes(done.results());
      if (changesKeys) {
        return true;
      }
    }
    return false;
  }

  /** Writes the result of a single operation as fields of the open object. */
  static void writeSingle(JsonWriter json, EtcdOp op, List<Success> results) {
    new OpResults(json, 0, results).fields(op, results.iterator());
  }

  /** Writes the result of a transaction as fields of the open object. */
  void write(EtcdOp.Txn txn, TxnDone done) {
    ProtoJsonWriter.flag(json, "succeeded", done.then());
    List<EtcdOp> ops = done.then() ? txn.success() : txn.failure();
    if (ops.isEmpty()) {
      return;
    }
    json.name("responses").beginArray();
    Iterator<Success> results = done.results().iterator();
    for (EtcdOp op : ops) {
      json.begin().name(nameOf(op)).begin();
      write(op, results);
      json.end().end();
    }
    json.endArray();
  }

  private void write(EtcdOp op, Iterator<Success> results) {
    if (op instanceof EtcdOp.Txn txn) {
      json.name("header").begin().end();
      write(txn, Mutations.expect(TxnDone.class, results.next()));
      return;
    }
    List<Success> own =
        op instanceof EtcdOp.Put put && put.returnPrevious()
                || op instanceof EtcdOp.DeleteRange delete && delete.returnPrevious()
            ? List.of(results.next(), results.next())
            : List.of(results.next());
    changed |= changes(own);
    json.name("header").begin();
    ProtoJsonWriter.number(json, "revision", changed ? after : before);
    json.end();
    fields(op, own.iterator());
  }

  private void fields(EtcdOp op, Iterator<Success> results) {
    switch (op) {
      case EtcdOp.Range range -> EtcdRange.write(json, found(results));
      case EtcdOp.Put put -> {
        if (put.returnPrevious()) {
          RecordsFound found = found(results);
          if (!found.records().isEmpty()) {
            json.name("prev_kv");
            ProtoJsonWriter.key(json, found.records().getFirst());
          }
        }
      }
      case EtcdOp.DeleteRange delete -> {
        RecordsFound previous = delete.returnPrevious() ? found(results) : null;
        KeysDeleted deleted = Mutations.expect(KeysDeleted.class, results.next());
        ProtoJsonWriter.number(json, "deleted", deleted.deleted());
        if (previous != null) {
          EtcdRange.keys(json, "prev_kvs", previous.records());
        }
      }
      case EtcdOp.Txn txn ->
          throw new IllegalStateException("a transaction is not a single operation");
    }
  }

  private static RecordsFound found(Iterator<Success> results) {
    return Mutations.expect(Result.RecordsFound.class, results.next());
  }

  private static String nameOf(EtcdOp op) {
    return switch (op) {
      case EtcdOp.Range range -> "response_range";
      case EtcdOp.Put put -> "response_put";
      case EtcdOp.DeleteRange delete -> "response_delete_range";
      case EtcdOp.Txn txn -> "response_txn";
    };
  }
}
