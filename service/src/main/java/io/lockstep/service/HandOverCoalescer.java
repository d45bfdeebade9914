package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.node.ProposalCompletion;
import io.lockstep.raft.node.Timing;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the release of a lock and the confirmation of the next waiter share one commit, so that the
 * lock is passed on sooner. Thread-safe.
 *
 * <p>The leader proposes the release as {@linkplain ProposalCompletion#isDeferrable deferrable},
 * and asks the next waiter's node to confirm that its client is connected. A follower that forwards
 * a release confirms its own waiter without that request, which saves a round trip.
 *
 * <p>The previous holder often requests the lock again at about the same time. A commit of its own
 * for that request would delay the release. So a request that has to queue behind other waiters is
 * deferrable too. This also holds for the locks of etcd's API.
 */
final class HandOverCoalescer {
  private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final CoordinatorParts parts;
  private final RevisionWaits revisions;
  private final LevelGate gate;
  private final Consumer<Waiter> confirmLocally;

  /**
   * Creates an instance.
   *
   * @param confirmLocally confirms a waiter whose client is connected to this node; callable from
   *     any thread
   */
  HandOverCoalescer(
      CoordinatorParts parts,
      LevelGate gate,
      RevisionWaits revisions,
      Consumer<Waiter> confirmLocally) {
    this.revisions = revisions;
    this.parts = parts;
    this.gate = gate;
    this.confirmLocally = confirmLocally;
  }

  /** Proposes a release. The request for the confirmation follows, so that it cannot overtake. */
  void release(Proposal release, LockRelease command) {
    Waiter next = nextWaiter(command);
    propose(release, next != null);
    if (next != null && nodeOf(next).equals(parts.self())) {
      confirmLocally.accept(next);
    } else if (next != null) {
      ServiceMessage request =
          new ServiceMessage.RequestConfirmation(
              parts.startNumber(), 0, next.futureLease(), next.ticket());
      // If the node is not connected, the release goes alone after a short delay.
      var _ = parts.transport().sendService(nodeOf(next), ServiceCodec.encode(request));
    }
  }

  /**
   * This follower has forwarded a release to the leader. A client can get its grant and release it
   * before this node has applied the grant, so the node may first have to reach {@code
   * answeredRevision}.
   */
  void forwarded(LockRelease command, long answeredRevision) {
    if (!parts.views().get().waiters().hasWaiters(command.name())) {
      return;
    }
    revisions.await(
        nextWaiter(command) == null ? answeredRevision : 0,
        parts.clock().nanoTime() + CATCH_UP_NANOS,
        new ReadCallback() {
          @Override
          public void current() {
            confirmOwnWaiter(command);
          }

          @Override
          public void refused(RequestRefusal refusal) {
            // The leader requests the confirmation.
          }
        });
  }

  private void confirmOwnWaiter(LockRelease command) {
    Waiter next = nextWaiter(command);
    if (next != null && nodeOf(next).equals(parts.self())) {
      confirmLocally.accept(next);
    }
  }

  /** Proposes a request for a lock. */
  void acquire(Proposal acquisition, LockAcquire command) {
    boolean queues =
        command.ticketWaitMillis() > 0
            && parts.views().get().waiters().hasWaiters(command.names().getFirst());
    propose(acquisition, queues);
  }

  /** Proposes a request for a lock or an election of etcd's API. */
  void enqueue(Proposal acquisition, EtcdEnqueue command) {
    KvView view = parts.views().get();
    propose(acquisition, !view.isUnloaded() && command.isBehindWaiters(view.events().keys()));
  }

  private @Nullable Waiter nextWaiter(LockRelease command) {
    return parts.views().get().waiters().nextWaiter(command.name(), command.grant());
  }

  private static NodeId nodeOf(Waiter waiter) {
    return waiter.requests().getLast().server().node();
  }

  private void propose(Proposal proposal, boolean isDeferrable) {
    if (proposal.begin()) {
      gate.propose(proposal.payload, isDeferrable ? new Deferrable(proposal) : proposal);
    }
  }

  private record Deferrable(Proposal proposal) implements ProposalCompletion<AppliedResult> {
    @Override
    public boolean isDeferrable() {
      return true;
    }

    @Override
    public void applied(long index, AppliedResult result, Timing timing) {
      proposal.applied(index, result, timing);
    }

    @Override
    public void failed(Outcome outcome) {
      proposal.failed(outcome);
    }
  }
}
