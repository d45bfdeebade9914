package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.ProposalCompletion;
import org.jspecify.annotations.Nullable;

/** A request that this node proposes to its own log if it leads. */
abstract class Proposal implements ProposalCompletion<AppliedResult> {
  /** The encoded request. */
  final Bytes payload;

  final RequestPriority priority;

  /** The request if {@link ProposalRouter#inspects} its command; null if that is not needed. */
  final @Nullable Request decoded;

  Proposal(Bytes payload, RequestPriority priority, @Nullable Request decoded) {
    this.payload = payload;
    this.priority = priority;
    this.decoded = decoded;
  }

  /**
   * Called when this node holds the request back before proposing it, for example to batch it with
   * other requests.
   */
  void queued() {}

  /** Called once before the request is proposed. Returns false if it must not be proposed. */
  abstract boolean begin();

  /** The request was not applied and never will be. */
  abstract void refused(RequestRefusal refusal);

  /** The request was not applied, because this node does not lead. It may be tried again. */
  abstract void notLeader();

  /** The request may or may not be applied. */
  abstract void unknown();

  @Override
  public final void failed(Outcome outcome) {
    switch (outcome) {
      case Outcome.NotLeader notLeader -> notLeader();
      case Outcome.Overloaded overloaded -> refused(RequestRefusal.OVERLOADED);
      case Outcome.TooLarge large -> refused(RequestRefusal.TOO_LARGE);
      case Outcome.Unknown unknown -> unknown();
      case Outcome.Committed committed -> unknown();
      case Outcome.ReadAt readAt -> unknown();
    }
  }
}
