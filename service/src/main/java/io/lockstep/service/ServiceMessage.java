package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import org.jspecify.annotations.Nullable;

/**
 * The messages between the services of two nodes.
 *
 * <p>A request is forwarded once at most: a node that does not lead refuses it, so that there are
 * no loops. An answer carries the start number of its request. If the requesting node has restarted
 * since, it ignores the answer.
 */
sealed interface ServiceMessage {
  /** Identifies the run of the node that sent the request. */
  long startNumber();

  /** Identifies the request within that run. */
  long id();

  /**
   * Asks the leader to propose a request.
   *
   * @param payload the encoded request
   */
  record Forward(long startNumber, long id, RequestPriority priority, Bytes payload)
      implements ServiceMessage {}

  /**
   * The forwarded request was applied.
   *
   * @param timing measured by the leader
   */
  record Answered(long startNumber, long id, AppliedResult applied, Timing timing)
      implements ServiceMessage {}

  /** The forwarded request was not applied and never will be. */
  record Refused(long startNumber, long id, RequestRefusal refusal) implements ServiceMessage {}

  /** The forwarded request may or may not be applied. */
  record OutcomeUnknown(long startNumber, long id) implements ServiceMessage {}

  /**
   * Requests the confirmation of a waiter whose lock will soon be free. If its client is connected,
   * the receiver submits a {@code ConfirmWaiter} command; otherwise it does not answer.
   *
   * @param lease the lease that the grant will have
   */
  record RequestConfirmation(long startNumber, long id, LeaseId lease, TicketId ticket)
      implements ServiceMessage {}

  /** Requests a membership change from the leader. */
  record RequestChange(long startNumber, long id, MembershipChange change)
      implements ServiceMessage {}

  /** The outcome of a membership change. */
  record ChangeAnswered(long startNumber, long id, ChangeOutcome outcome)
      implements ServiceMessage {}

  /**
   * Requests a leadership transfer from the leader. Has no answer.
   *
   * @param to the new leader; null to let the current leader choose
   */
  record RequestTransfer(long startNumber, long id, @Nullable NodeId to)
      implements ServiceMessage {}

  /** The sender's report about itself. Has no answer. */
  record Report(long startNumber, long id, MemberReport report) implements ServiceMessage {}

  /** Tells the leader whether the sender is a {@link QuietFollower}. Has no answer. */
  record Quiet(long startNumber, long id, boolean isQuiet) implements ServiceMessage {}

  /**
   * Asks a member for its wall clock.
   *
   * @param id the sender's monotonic clock, in milliseconds
   */
  record ClockQuery(long startNumber, long id) implements ServiceMessage {}

  /**
   * The answer to a {@link ClockQuery}, in milliseconds since 1970.
   *
   * @param ownMillis the sender's wall clock
   * @param agreedMillis the cluster's wall time; 0 if the sender does not know it
   */
  record ClockAnswer(long startNumber, long id, long ownMillis, long agreedMillis)
      implements ServiceMessage {}
}
