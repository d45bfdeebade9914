package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.node.ProposalCompletion;
import io.lockstep.raft.node.Timing;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Lets the release of a lock and the confirmation of the next waiter share one commit, so that the
 * lock is passed on sooner. Used on the leader.
 *
 * <p>The leader holds a release back for at most 2 ms, and meanwhile asks the next waiter's node to
 * confirm that its client is connected. The confirmation is proposed directly after the release. If
 * the holder's lease outlives the grant, the release is not held back. The holder could request the
 * lock again, and that request must not overtake the release.
 *
 * <p>The previous holder often requests the lock again at about the same time. A commit of its own
 * for that request would delay the release. So a request that has to queue behind other waiters is
 * deferrable, and shares the next commit. This also holds for the locks of etcd's API.
 *
 * <p>Thread-safe. A confirmation is proposed at once, on the calling thread. Otherwise a later
 * message from the same node could overtake it. For example, a client's retry could overtake the
 * report that this client has disconnected.
 */
final class HandOverCoalescer {
  /** How long a release is held back at most: many times the usual round trip between nodes. */
  private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final CoordinatorParts parts;
  private final LevelGate gate;
  private final Consumer<Waiter> confirmLocally;

  /** The releases that are held back, by the ticket of the next waiter. */
  private final ConcurrentHashMap<TicketId, HeldRelease> held = new ConcurrentHashMap<>();

  private record HeldRelease(Proposal release, long sinceNanos) {}

  /**
   * Creates an instance without held releases.
   *
   * @param confirmLocally confirms a waiter whose client is connected to this node; callable from
   *     any thread
   */
  HandOverCoalescer(CoordinatorParts parts, Consumer<Waiter> confirmLocally) {
    this.parts = parts;
    this.gate = new LevelGate(parts);
    this.confirmLocally = confirmLocally;
  }

  /** Proposes a release, at once or after it was held back. */
  void release(Proposal release, LockRelease command) {
    Waiter next = parts.views().get().waiters().nextWaiter(command.name(), command.grant());
    if (next == null) {
      propose(release, release);
    } else {
      release.queued();
      hold(new HeldRelease(release, parts.clock().nanoTime()), next);
    }
  }

  /** Proposes the confirmation of a waiter, after the release that is held back for it. */
  void confirm(Proposal confirmation, ConfirmWaiter command) {
    HeldRelease release = held.remove(command.ticket());
    if (release != null) {
      // Deferrable, or the raft loop could take the release before the confirmation is queued.
      propose(release, true);
    }
    propose(confirmation, confirmation);
  }

  /** Proposes a request for a lock. */
  void acquire(Proposal acquisition, LockAcquire command) {
    boolean queues =
        command.ticketWaitMillis() > 0
            && parts.views().get().waiters().hasWaiters(command.names().getFirst());
    proposeAcquisition(acquisition, queues);
  }

  /** Proposes a request for a lock or an election of etcd's API. */
  void enqueue(Proposal acquisition, EtcdEnqueue command) {
    proposeAcquisition(acquisition, command.isBehindWaiters(parts.views().get().events().keys()));
  }

  private void proposeAcquisition(Proposal acquisition, boolean queues) {
    propose(acquisition, queues ? new DelayedCompletion(acquisition, 0, true) : acquisition);
  }

  private void hold(HeldRelease release, Waiter next) {
    TicketId ticket = next.ticket();
    // Store the release before requesting the confirmation, which may arrive on another thread.
    HeldRelease earlier = held.put(ticket, release);
    if (earlier != null) {
      propose(earlier, false);
    }
    if (requestConfirmation(next)) {
      parts.service().executeAfter(HOLD_NANOS, () -> proposeHeld(ticket, release));
    } else {
      proposeHeld(ticket, release);
    }
  }

  /** Returns false if the waiter's node is not connected. */
  private boolean requestConfirmation(Waiter next) {
    NodeId node = next.requests().getLast().server().node();
    if (node.equals(parts.self())) {
      confirmLocally.accept(next);
      return true;
    }
    ServiceMessage request =
        new ServiceMessage.RequestConfirmation(
            parts.startNumber(), 0, next.futureLease(), next.ticket());
    return parts.transport().sendService(node, ServiceCodec.encode(request));
  }

  private void proposeHeld(TicketId next, HeldRelease release) {
    if (held.remove(next, release)) {
      propose(release, false);
    }
  }

  private void propose(HeldRelease heldRelease, boolean isDeferrable) {
    long heldNanos = parts.clock().nanoTime() - heldRelease.sinceNanos();
    Proposal release = heldRelease.release();
    propose(release, new DelayedCompletion(release, heldNanos, isDeferrable));
  }

  private void propose(Proposal proposal, ProposalCompletion<AppliedResult> completion) {
    if (proposal.begin()) {
      gate.propose(proposal.payload, completion);
    }
  }

  /** Adds the time for which a proposal was held back to its queue time. */
  private record DelayedCompletion(Proposal proposal, long heldNanos, boolean isDeferrable)
      implements ProposalCompletion<AppliedResult> {
    @Override
    public void applied(long index, AppliedResult result, Timing timing) {
      proposal.applied(index, result, timing.afterWaiting(heldNanos));
    }

    @Override
    public void failed(Outcome outcome) {
      proposal.failed(outcome);
    }
  }
}
