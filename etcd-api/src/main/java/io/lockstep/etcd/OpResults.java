package io.lockstep.etcd;

import static io.lockstep.etcd.Conversions.toKeyValue;

import io.lockstep.etcd.proto.DeleteRangeResponse;
import io.lockstep.etcd.proto.PutResponse;
import io.lockstep.etcd.proto.ResponseHeader;
import io.lockstep.etcd.proto.ResponseOp;
import io.lockstep.etcd.proto.TxnResponse;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.command.Result.Success;
import io.lockstep.kv.command.Result.TxnDone;
import java.util.Iterator;
import java.util.List;

/**
 * Converts the results of operations. Each result in a transaction has its own revision. Results
 * before the first change to a key get the revision that preceded the transaction. All later
 * results, including that of the change, get the transaction's revision.
 */
final class OpResults {
  private final long before;
  private final long after;
  private boolean changed;

  /**
   * Creates a converter for the results of a command that was applied at revision {@code after}.
   */
  OpResults(long after, List<Success> results) {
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

  /** The response of a transaction, without its header. */
  TxnResponse.Builder txn(EtcdOp.Txn txn, TxnDone done) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(done.then());
    Iterator<Success> results = done.results().iterator();
    for (EtcdOp op : done.then() ? txn.success() : txn.failure()) {
      response.addResponses(response(op, results));
    }
    return response;
  }

  private ResponseOp.Builder response(EtcdOp op, Iterator<Success> results) {
    ResponseOp.Builder response = ResponseOp.newBuilder();
    return switch (op) {
      case EtcdOp.Txn txn -> {
        TxnDone done = Mutations.expect(TxnDone.class, results.next());
        yield response.setResponseTxn(
            txn(txn, done).setHeader(ResponseHeader.getDefaultInstance()));
      }
      case EtcdOp.Range _ ->
          response.setResponseRange(
              EtcdRange.response(found(take(results, false))).setHeader(header()));
      case EtcdOp.Put put ->
          response.setResponsePut(
              put(put, take(results, put.returnPrevious())).setHeader(header()));
      case EtcdOp.DeleteRange delete ->
          response.setResponseDeleteRange(
              delete(delete, take(results, delete.returnPrevious())).setHeader(header()));
    };
  }

  /** Takes the results of one operation. An operation that returns old values has two. */
  private List<Success> take(Iterator<Success> results, boolean returnPrevious) {
    List<Success> own =
        returnPrevious ? List.of(results.next(), results.next()) : List.of(results.next());
    changed |= changes(own);
    return own;
  }

  /** The header for the operation whose results were taken last. */
  private ResponseHeader.Builder header() {
    return ResponseHeader.newBuilder().setRevision(changed ? after : before);
  }

  /** The response of a put, without its header. */
  static PutResponse.Builder put(EtcdOp.Put put, List<Success> results) {
    PutResponse.Builder response = PutResponse.newBuilder();
    if (put.returnPrevious()) {
      found(results).records().forEach(record -> response.setPrevKv(toKeyValue(record)));
    }
    return response;
  }

  /** The response of a deletion, without its header. */
  static DeleteRangeResponse.Builder delete(EtcdOp.DeleteRange delete, List<Success> results) {
    DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
    if (delete.returnPrevious()) {
      found(results).records().forEach(record -> response.addPrevKvs(toKeyValue(record)));
    }
    return response.setDeleted(Mutations.expect(KeysDeleted.class, results.getLast()).deleted());
  }

  private static RecordsFound found(List<Success> results) {
    return Mutations.expect(RecordsFound.class, results.getFirst());
  }
}
