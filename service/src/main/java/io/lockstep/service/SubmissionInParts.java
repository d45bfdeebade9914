package io.lockstep.service;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.raft.bytes.Bytes;

/**
 * Submits a command of the tree that is too large for one entry. One part is in flight at a time,
 * so renewals pass between the parts. Only the last part has an effect. Thread-safe.
 */
final class SubmissionInParts {
  private static final int PART_BYTES = 512 << 10;

  private final CoordinatorParts node;
  private final ProposalRouter router;
  private final Command command;
  private final Bytes payload;
  private final long deadlineNanos;
  private final long timeoutNanos;
  private final SubmissionCallback callback;

  SubmissionInParts(
      CoordinatorParts node,
      ProposalRouter router,
      Command command,
      Bytes payload,
      long deadlineNanos,
      SubmissionCallback callback) {
    this.node = node;
    this.router = router;
    this.command = command;
    this.payload = payload;
    this.deadlineNanos = deadlineNanos;
    this.timeoutNanos = deadlineNanos - node.clock().nanoTime();
    this.callback = callback;
  }

  void begin() {
    if (CommandTraits.of(command).allowsParts() && payload.length() <= AddPart.TOTAL_BYTES_MAX) {
      submit(node.nonces().getAsLong(), 0);
    } else {
      refuse(RequestRefusal.TOO_LARGE);
    }
  }

  private void submit(long id, int offset) {
    int end = Math.min(payload.length(), offset + PART_BYTES);
    AddPart part = new AddPart(id, payload.length(), offset, payload.slice(offset, end));
    // ZooKeeper's requests have no deadline. On a thin link, no attempt would finish within one.
    long deadline =
        command instanceof Command.WriteTree
            ? node.clock().nanoTime() + timeoutNanos
            : deadlineNanos;
    router.submit(
        new Request(Principal.NODES, null, part), deadline, result -> answered(part, result));
  }

  private void answered(AddPart part, SubmissionResult result) {
    if (result instanceof SubmissionResult.Done done
        && done.applied().result() instanceof TreeResult.PartAdded(boolean isAdded)) {
      if (isAdded) {
        submit(part.id(), part.offset() + part.bytes().length());
      } else {
        refuse(RequestRefusal.OVERLOADED);
      }
    } else if (part.isLast() || result instanceof SubmissionResult.NotApplied) {
      callback.answer(result);
    } else {
      refuse(RequestRefusal.OVERLOADED);
    }
  }

  private void refuse(RequestRefusal refusal) {
    callback.answer(new SubmissionResult.NotApplied(refusal));
  }
}
