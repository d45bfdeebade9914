package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.etcd.proto.CompactionRequest;
import io.lockstep.etcd.proto.DeleteRangeRequest;
import io.lockstep.etcd.proto.PutRequest;
import io.lockstep.etcd.proto.TxnRequest;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls of etcd's KV service, except for {@link RangeCall}. */
final class KvCalls {
  private KvCalls() {}

  /**
   * Returns the keys as of {@code revision}, or the current keys if it is 0. Refuses future and
   * compacted revisions. Only the keys in {@code range} may be read.
   */
  static KeySpace keysAt(KvView view, KeyRange range, long revision) {
    if (revision > view.revision()) {
      throw new EtcdException(EtcdError.FUTURE);
    }
    if (revision <= 0) {
      return view.events().keys();
    }
    if (revision < view.events().ofKeys(range).oldestForEtcd()) {
      throw new EtcdException(EtcdError.COMPACTED);
    }
    return view.events().keysAt(revision);
  }

  static void put(EtcdCall call, PutRequest request) {
    EtcdOp.Put put = OpReader.put(request);
    Command plain = put.plainCommand();
    if (plain == null) {
      submitSingle(call, put, results -> OpResults.put(put, results));
    } else {
      call.submit(plain, Result.Success.class, (revision, result) -> call.answerHeader(revision));
    }
  }

  static void deleteRange(EtcdCall call, DeleteRangeRequest request) {
    EtcdOp.DeleteRange delete = OpReader.delete(request);
    submitSingle(call, delete, results -> OpResults.delete(delete, results));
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
  private static void submitSingle(
      EtcdCall call, EtcdOp op, Function<List<Result.Success>, Message.Builder> response) {
    Transaction transaction = new Transaction(List.of(), EtcdOp.steps(List.of(op)), List.of());
    call.submit(
        transaction, (revision, done) -> call.answer(revision, response.apply(done.results())));
  }

  static void txn(EtcdCall call, TxnRequest request) {
    EtcdOp.Txn txn = OpReader.txn(request);
    if (isSerializable(request)) {
      List<Need> needs = new ArrayList<>();
      Needs.of(new Command.Txn(txn.transaction(), List.of()), needs::add);
      call.readStale(
          needs,
          view ->
              call.offLoop(
                  () -> view.read(txn.transaction()),
                  result -> answer(call, txn, view.revision(), result)));
    } else if (LinearizableTxn.accepts(request)) {
      LinearizableTxn.serve(
          call, txn.transaction(), (revision, done) -> answer(call, txn, revision, done));
    } else {
      call.submit(txn.transaction(), (revision, done) -> answer(call, txn, revision, done));
    }
  }

  /** Whether a transaction has operations, and all of them are serializable ranges. */
  private static boolean isSerializable(TxnRequest request) {
    return request.getSuccessCount() + request.getFailureCount() > 0
        && Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
            .allMatch(op -> op.getRequestRange().getSerializable());
  }

  private static void answer(EtcdCall call, EtcdOp.Txn txn, long revision, Result result) {
    if (result instanceof Result.TxnDone done) {
      call.answer(revision, new OpResults(revision, done.results()).txn(txn, done));
    } else {
      call.refuse(EtcdError.of((Failure) result));
    }
  }

  /** Makes the revisions before the requested one unreadable. */
  static void compact(EtcdCall call, CompactionRequest request) {
    call.access().treatAsRoutine(); // Kubernetes compacts every five minutes.

    long revision = request.getRevision();
    call.read(
        Need.on(ObjectKind.CLUSTER, Verb.ADMIN),
        view -> {
          Command command = compaction(view, revision);
          if (command == null) {
            call.answerHeader(view.revision());
          } else {
            call.submit(
                command, Result.Success.class, (at, result) -> call.answerHeader(view.revision()));
          }
        });
  }

  /** Returns the command for a compaction; null if there is nothing to compact. */
  private static @Nullable Command compaction(KvView view, long revision) {
    if (revision > view.revision()) {
      throw new EtcdException(EtcdError.FUTURE);
    }
    long earlier = view.events().etcdCompaction();
    if (revision < 0 || earlier > 0 && revision <= earlier) {
      throw new EtcdException(EtcdError.COMPACTED);
    }
    return revision == 0 ? null : new Command.EtcdCompact(revision);
  }
}
