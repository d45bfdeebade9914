package io.lockstep.etcd;

import io.lockstep.etcd.proto.RequestOp;
import io.lockstep.etcd.proto.TxnRequest;
import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Transaction;
import io.lockstep.service.RequestRefusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers a small transaction that only reads as a linearizable read, without a log entry. It has
 * the checks of a command. Whenever the state of this node gives no certain success, the
 * transaction goes through the log, which then decides its result. Runs only on the call's loop.
 */
final class LinearizableTxn {
  /** Far below the size of an entry, so that the log decides whether a request is too large. */
  private static final int REQUEST_BYTES_MAX = 64 << 10;

  /** The work on the event loop: enough for about 2,000 keys. */
  private static final long WORK_UNITS_MAX = 500_000;

  private final EtcdCall call;
  private final Command.Txn command;
  private final EtcdCall.ResultHandler<TxnDone> handler;

  private LinearizableTxn(
      EtcdCall call, Transaction transaction, EtcdCall.ResultHandler<TxnDone> handler) {
    this.call = call;
    this.command = new Command.Txn(transaction, List.of());
    this.handler = handler;
  }

  static boolean accepts(TxnRequest request) {
    return onlyReads(request) && request.getSerializedSize() <= REQUEST_BYTES_MAX;
  }

  private static boolean onlyReads(TxnRequest request) {
    return onlyReads(request.getSuccessList()) && onlyReads(request.getFailureList());
  }

  private static boolean onlyReads(List<RequestOp> branch) {
    return branch.stream()
        .allMatch(
            op -> op.hasRequestRange() || op.hasRequestTxn() && onlyReads(op.getRequestTxn()));
  }

  static void serve(
      EtcdCall call, Transaction transaction, EtcdCall.ResultHandler<TxnDone> handler) {
    LinearizableTxn txn = new LinearizableTxn(call, transaction, handler);
    call.access()
        .whenAllowed(new AccessCheck.ForCommand(txn.command), () -> call.confirm(txn::confirmed));
  }

  private void confirmed(@Nullable RequestRefusal refusal) {
    if (refusal == RequestRefusal.NO_LEADER || refusal == RequestRefusal.NOT_CONFIRMED) {
      call.refuse(EtcdError.of(refusal));
      return;
    }
    KvView view = call.coordinator().local().view();
    if (refusal == null
        && isDecisive(view)
        && view.read(command.transaction(), WORK_UNITS_MAX) instanceof TxnDone done) {
      handler.handle(view.revision(), done);
    } else {
      call.submitAllowed(command, handler);
    }
  }

  /** An entry would first end the overdue leases of its keys, and check the permissions again. */
  private boolean isDecisive(KvView view) {
    String principal = call.identity().get().principal().text();
    return call.coordinator().mayServe()
        && !view.isUnloaded()
        && !view.mayHaveOverdueLease()
        && (!view.access().isEnforcedFor(principal)
            || view.authorization(principal).missing(command) == null);
  }
}
