package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Request;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A request that another node forwarded to this leader. The outcome is sent back once, as soon as
 * there is a connection. If that message is lost, the other node tells its client that the outcome
 * is unknown.
 */
final class ForwardedProposal extends Proposal {
  /** How long an unsent answer is kept. Clients rarely wait longer. */
  private static final long ANSWER_KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** While the unsent answers exceed this size, further ones become an unknown outcome. */
  private static final long KEPT_BYTES_MAX = 32 << 20;

  private final NodeId from;
  private final ServiceMessage.Forward message;
  private final CoordinatorParts parts;
  private final Admission admission;
  private final Sweeper sweeper;
  private final AtomicLong keptBytes;

  ForwardedProposal(
      NodeId from,
      ServiceMessage.Forward message,
      @Nullable Request decoded,
      CoordinatorParts parts,
      Admission admission,
      Sweeper sweeper,
      AtomicLong keptBytes) {
    super(message.payload(), message.priority(), decoded);
    this.from = from;
    this.message = message;
    this.parts = parts;
    this.admission = admission;
    this.sweeper = sweeper;
    this.keptBytes = keptBytes;
  }

  @Override
  boolean begin() {
    return true;
  }

  @Override
  public void applied(long index, AppliedResult result, Timing timing) {
    reply(new ServiceMessage.Answered(message.startNumber(), message.id(), result, timing));
  }

  @Override
  void refused(RequestRefusal refusal) {
    reply(new ServiceMessage.Refused(message.startNumber(), message.id(), refusal));
  }

  @Override
  void notLeader() {
    refused(RequestRefusal.NO_LEADER);
  }

  @Override
  void unknown() {
    reply(outcomeUnknown());
  }

  private ServiceMessage outcomeUnknown() {
    return new ServiceMessage.OutcomeUnknown(message.startNumber(), message.id());
  }

  private void reply(ServiceMessage answer) {
    admission.leave(priority, payload.length());
    Bytes encoded = ServiceCodec.encode(answer);
    if (!parts.transport().sendService(from, encoded)) {
      long deadlineNanos = parts.clock().nanoTime() + ANSWER_KEPT_NANOS;
      Bytes kept =
          answer instanceof ServiceMessage.Answered && keptBytes.get() > KEPT_BYTES_MAX
              ? ServiceCodec.encode(outcomeUnknown())
              : encoded;
      sweeper.add(new DelayedAnswer(parts.transport(), from, kept, deadlineNanos, keptBytes));
    }
  }
}
