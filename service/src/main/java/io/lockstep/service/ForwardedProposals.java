package io.lockstep.service;

import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Proposes the requests that other nodes forward to this leader, or refuses them. */
final class ForwardedProposals {
  private final CoordinatorParts parts;
  private final Admission admission;
  private final MemoryPressure pressure;
  private final ProposalRouter router;
  private final Sweeper sweeper;
  private final AtomicLong delayedAnswerBytes = new AtomicLong();

  ForwardedProposals(
      CoordinatorParts parts,
      Admission admission,
      MemoryPressure pressure,
      ProposalRouter router,
      Sweeper sweeper) {
    this.sweeper = sweeper;
    this.parts = parts;
    this.admission = admission;
    this.pressure = pressure;
    this.router = router;
  }

  void accept(NodeId from, ServiceMessage.Forward message) {
    // A node must not propose a command that only a later version of Lockstep can apply. The sender
    // tries again, and may then find a leader with that version.
    if (!parts.raft().status().isLeader() || !RequestCodec.knows(message.payload())) {
      refuse(from, message, RequestRefusal.NO_LEADER);
    } else if (admission.isShuttingDown() && message.priority() != RequestPriority.SERVICE) {
      refuse(from, message, RequestRefusal.SHUTTING_DOWN);
    } else if (pressure.blocksLarge(message.priority(), message.payload().length())
        || !admission.enter(message.priority(), message.payload().length())) {
      refuse(from, message, RequestRefusal.OVERLOADED);
    } else {
      router.propose(
          new ForwardedProposal(
              from,
              message,
              decodeIfNeeded(message),
              parts,
              admission,
              sweeper,
              delayedAnswerBytes));
    }
  }

  /**
   * Returns the request if the router inspects its command; otherwise null. To save time, it does
   * not decode requests whose priority excludes such a command.
   */
  private @Nullable Request decodeIfNeeded(ServiceMessage.Forward message) {
    boolean needed =
        switch (message.priority()) {
          case RENEW, IDS, ACQUIRE -> true;
          case REMOVE, WRITE, SERVICE -> false;
        };
    if (!needed) {
      return null;
    }
    try {
      Request request = RequestCodec.decode(message.payload());
      return ProposalRouter.inspects(request) ? request : null;
    } catch (Malformed e) {
      // The state machine refuses the request when it is applied.
      return null;
    }
  }

  private void refuse(NodeId from, ServiceMessage.Forward message, RequestRefusal refusal) {
    ServiceMessage answer =
        new ServiceMessage.Refused(message.startNumber(), message.id(), refusal);
    parts.transport().sendService(from, ServiceCodec.encode(answer));
  }
}
