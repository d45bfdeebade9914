package io.lockstep.etcd;

import io.lockstep.frontend.resource.Mutations;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Operator;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.command.Result.Success;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.EtcdEnqueue;
import io.lockstep.service.RequestRefusal;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A request that waits for a lock or an election. It follows etcd's recipe: it creates a key under
 * the prefix {@code name/}, attaches the key to the client's lease, and waits until no older key
 * has that prefix. If the client disconnects while it waits, the key is deleted. Runs only on the
 * request's event loop.
 */
final class Contender {
  private static final long DELETE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final EtcdCall call;
  private final ContenderKeys contenders;
  private final Bytes key;
  private final long lease;
  private final WinHandler onWin;
  private long created;
  private long enqueuedAt;

  /** Called when the contender's key is the oldest. */
  interface WinHandler {
    /**
     * Responds to the client.
     *
     * @param enqueuedAt the revision at which the key was created or found
     * @param current a revision at which the key was the oldest
     */
    void won(Contender winner, long enqueuedAt, long current);
  }

  Contender(EtcdCall call, Bytes name, long lease, WinHandler onWin) {
    this.call = call;
    this.contenders = ContenderKeys.of(name);
    this.key = contenders.key(lease);
    this.lease = lease;
    this.onWin = onWin;
  }

  /** The condition that the key has this create revision; 0 means that the key does not exist. */
  static Compare createdAt(Bytes key, long revision) {
    return OpReader.compareNumber(
        KeyRange.of(key), Operator.EQUAL, revision, Operand.CreateRevision::new);
  }

  EtcdCall call() {
    return call;
  }

  ContenderKeys contenders() {
    return contenders;
  }

  Bytes key() {
    return key;
  }

  /** The revision at which the key was created. */
  long created() {
    return created;
  }

  long lease() {
    return lease;
  }

  /**
   * Creates the contender's key, or reuses it if it already exists for this lease. Then waits until
   * the key is the oldest.
   */
  void enqueue(Bytes value) {
    String type = EtcdOp.contentType(value);
    LeaseBinding binding = new LeaseBinding.Attach(new LeaseId(0, lease));
    Operation.Put put = new Operation.Put(key, value, type, binding);
    call.submitEvenIfDisconnected(
        new EtcdEnqueue(put, contenders.range()).transaction(), this::enqueued);
  }

  private void enqueued(long revision, TxnDone done) {
    // If the key existed with a different value, etcd updates it in a second transaction and
    // reports the revision of the first. Report the same revision here.
    enqueuedAt = valueChanged(done) ? revision - 1 : revision;
    Success own = done.results().getFirst();
    created =
        done.then()
            ? Mutations.expect(KeyPut.class, own).meta().createRevision()
            : Mutations.expect(RecordsFound.class, own)
                .records()
                .getFirst()
                .meta()
                .createRevision();
    RecordsFound some = Mutations.expect(RecordsFound.class, done.results().get(1));
    if (call.isOver()) {
      deleteKey();
    } else if (some.records().size() == 1) {
      won(revision);
    } else {
      PredecessorWatch watch = new PredecessorWatch(this);
      call.onDisconnect(() -> {
        watch.cancel();
        deleteKey();
      });
      call.waitForClients();
      watch.start(revision);
    }
  }

  private static boolean valueChanged(TxnDone done) {
    return !done.then() && Mutations.expect(TxnDone.class, done.results().getLast()).then();
  }

  /** Reports that the contender has won: its key was the oldest at {@code revision}. */
  void won(long revision) {
    onWin.won(this, enqueuedAt, revision);
  }

  /**
   * Responds with an error because this node cannot continue the wait. If the node is stopping or
   * has diverged, it leaves the key in place, because the client may retry on another node. The key
   * is then deleted when its lease ends.
   */
  void refused(RequestRefusal refusal) {
    if (refusal == RequestRefusal.OVERLOADED || refusal == RequestRefusal.NOT_REACHED) {
      deleteKey();
    }
    call.refuse(EtcdError.of(refusal));
  }

  /**
   * Deletes the client's key. Submits the command as the node, so that it succeeds even if the
   * client's permission has been revoked.
   */
  private void deleteKey() {
    Transaction delete =
        new Transaction(
            List.of(createdAt(key, created)),
            List.of(new Operation.Delete(KeyRange.of(key), 0)),
            List.of());
    Coordinator coordinator = call.coordinator();
    coordinator.submit(
        new Request(Principal.NODES, null, new Command.Txn(delete, List.of())),
        coordinator.clock().nanoTime() + DELETE_NANOS,
        result -> {});
  }
}
