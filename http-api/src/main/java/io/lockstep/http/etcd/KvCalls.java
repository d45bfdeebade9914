package io.lockstep.http.etcd;

import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.key.QueryEvaluator;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Optional;

/** The calls of etcd's KV service. */
final class KvCalls {
  /** The most bytes of keys and values in one response. */
  private static final long RESPONSE_BYTES_MAX = 32 << 20;

  /**
   * The most keys that a range request reads on the event loop. Larger reads use a worker thread.
   */
  private static final long KEYS_READ_ON_LOOP_MAX = 2_000;

  private KvCalls() {}

  static void range(EtcdCall call, ProtoJson message) {
    KeyQuery query = EtcdRange.query(message);
    Consistency consistency =
        message.flag("serializable") ? new Consistency.Stale() : new Consistency.Linearizable();
    Need need = new Need.OnRange(ObjectKind.KEY, Verb.READ, query.range());
    call.read(consistency, need, view -> answerRange(call, view, query));
  }

  private static void answerRange(EtcdCall call, KvView view, KeyQuery query) {
    KeySpace keys = keysAt(view, query.revision());
    if (QueryEvaluator.keysRead(query, keys) <= KEYS_READ_ON_LOOP_MAX) {
      answer(call, view, search(query, keys));
    } else {
      call.offLoop(() -> search(query, keys), found -> answer(call, view, found));
    }
  }

  private static Optional<RangeResponse.Found> search(KeyQuery query, KeySpace keys) {
    return Optional.ofNullable(
            QueryEvaluator.find(query, keys, Integer.MAX_VALUE, RESPONSE_BYTES_MAX))
        .map(RangeResponse.Found::of);
  }

  private static void answer(EtcdCall call, KvView view, Optional<RangeResponse.Found> found) {
    RangeResponse.send(
        call, view.revision(), found.orElseThrow(() -> new EtcdException(EtcdError.TOO_LARGE)));
  }

  /**
   * Returns the keys as of {@code revision}, or the current keys if it is 0. Refuses future and
   * compacted revisions.
   */
  static KeySpace keysAt(KvView view, long revision) {
    if (revision > view.revision()) {
      throw new EtcdException(EtcdError.FUTURE);
    }
    if (revision <= 0) {
      return view.events().keys();
    }
    if (!view.readable(revision)) {
      throw new EtcdException(EtcdError.COMPACTED);
    }
    return view.events().keysAt(revision);
  }

  static void put(EtcdCall call, ProtoJson message) {
    EtcdOp.Put put = OpReader.put(message);
    Command plain = put.plainCommand();
    if (plain == null) {
      submitSingle(call, put);
    } else {
      call.submit(plain, Result.Success.class, (revision, result) -> call.answerHeader(revision));
    }
  }

  static void deleteRange(EtcdCall call, ProtoJson message) {
    submitSingle(call, OpReader.delete(message));
  }

  static void delete(EtcdCall call, Bytes key) {
    if (key.isEmpty()) {
      throw new EtcdException(EtcdError.KEY_NOT_PROVIDED);
    }
    Operation deletion = new Operation.Delete(EtcdRange.range(key, Bytes.EMPTY), 0);
    call.submit(
        new Transaction(List.of(), List.of(deletion), List.of()),
        (revision, done) -> call.answerHeader(revision));
  }

  /** Submits a transaction with only this operation, and responds with its result. */
  private static void submitSingle(EtcdCall call, EtcdOp op) {
    Transaction transaction = new Transaction(List.of(), EtcdOp.steps(List.of(op)), List.of());
    call.submit(
        transaction,
        (revision, done) -> {
          JsonWriter json = call.begin(revision);
          OpResults.writeSingle(json, op, done.results());
          call.end(json, revision);
        });
  }

  static void txn(EtcdCall call, ProtoJson message) {
    EtcdOp.Txn txn = OpReader.txn(message);
    call.submit(
        txn.transaction(),
        (revision, done) -> {
          JsonWriter json = call.begin(revision);
          new OpResults(json, revision, done.results()).write(txn, done);
          call.end(json, revision);
        });
  }

  /**
   * Discards the history before the requested revision. In etcd that revision remains readable, but
   * a Lockstep compaction also removes the revision that it names. So this method compacts up to
   * {@code revision - 1}.
   */
  static void compact(EtcdCall call, ProtoJson message) {
    long revision = message.number("revision");
    call.read(
        Need.on(ObjectKind.CLUSTER, Verb.ADMIN),
        view -> {
          if (revision > view.revision()) {
            throw new EtcdException(EtcdError.FUTURE);
          }
          long compacted = view.compactedRevision();
          if (compacted > 0 && revision <= compacted + 1) {
            throw new EtcdException(EtcdError.COMPACTED);
          }
          if (revision <= 1) {
            call.answerHeader(view.revision());
          } else {
            call.submit(
                new Command.Compact(revision - 1),
                Result.Success.class,
                (at, result) -> call.answerHeader(view.revision()));
          }
        });
  }
}
