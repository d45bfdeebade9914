package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.Entry;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.RaftHandle;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes requests to this node's log if it leads, or forwards them to the leader. Thread-safe.
 */
final class ProposalRouter {
  private final RaftHandle<AppliedResult> raft;
  private final CoordinatorParts parts;
  private final LevelGate gate;
  private final Admission admission;
  private final MemoryPressure pressure;
  private final Sweeper sweeper;
  private final RenewalBatcher renewals;
  private final IdAllocator ids;
  private final HandOverCoalescer handOvers;
  private final PendingForwards forwards;
  private final SendWindows windows;

  ProposalRouter(
      CoordinatorParts parts,
      LevelGate gate,
      Admission admission,
      MemoryPressure pressure,
      Sweeper sweeper,
      RenewalBatcher renewals,
      IdAllocator ids,
      HandOverCoalescer handOvers,
      PendingForwards forwards) {
    this.parts = parts;
    raft = parts.raft();
    this.gate = gate;
    this.admission = admission;
    this.pressure = pressure;
    this.sweeper = sweeper;
    this.renewals = renewals;
    this.ids = ids;
    this.handOvers = handOvers;
    this.forwards = forwards;
    this.windows = new SendWindows(parts, sweeper, this::send);
  }

  /** Submits a client's request, unless this node is shutting down. */
  void submit(Request request, long deadlineNanos, SubmissionCallback callback) {
    if (admission.isShuttingDown()) {
      callback.answer(new SubmissionResult.NotApplied(RequestRefusal.SHUTTING_DOWN));
    } else {
      submitAlways(request, deadlineNanos, callback);
    }
  }

  /**
   * Submits a request, even while this node is shutting down.
   *
   * @return null if the request was refused at once, or goes in parts
   */
  @Nullable Submission submitAlways(
      Request request, long deadlineNanos, SubmissionCallback callback) {
    CommandTraits traits = CommandTraits.of(request.command());
    // The leader decodes a forwarded request only if its priority allows a command to inspect.
    RequestPriority priority =
        EtcdEnqueue.of(request.command()) == null ? traits.priority() : RequestPriority.ACQUIRE;
    Bytes payload = RequestCodec.encode(request);
    if (payload.length() > Entry.PAYLOAD_BYTES_MAX) {
      new SubmissionInParts(parts, this, request.command(), payload, deadlineNanos, callback)
          .begin();
      return null;
    }
    if (!admission.enter(priority, payload.length())) {
      callback.answer(new SubmissionResult.NotApplied(RequestRefusal.OVERLOADED));
      return null;
    }
    Request decoded = specialRoute(request, traits) == null ? null : request;
    Submission submission =
        new Submission(this, payload, priority, decoded, deadlineNanos, callback);
    trySend(submission);
    sweeper.add(submission);
    return submission;
  }

  /**
   * Whether the leader inspects this command before proposing it. The leader batches renewals,
   * allocates ids from memory, and commits a lock's release together with the handover to the next
   * waiter.
   */
  static boolean inspects(Request request) {
    return specialRoute(request, CommandTraits.of(request.command())) != null;
  }

  /**
   * The code that proposes a request; null for a request that goes straight to the log. {@link
   * ForwardedProposals} asks only for the priorities that the commands with such code have.
   */
  private static @Nullable BiConsumer<ProposalRouter, Proposal> specialRoute(
      Request request, CommandTraits traits) {
    return switch (traits.inspected()) {
      case null -> null;
      case Renew renew when mayShareEntry(request, renew) ->
          (router, proposal) -> router.renewals.add(proposal, request, renew);
      case Renew _ -> null;
      case TakeIds take -> (router, proposal) -> router.ids.allocate(proposal, request, take);
      case LockAcquire acquire -> (router, proposal) -> router.handOvers.acquire(proposal, acquire);
      case LockRelease release -> (router, proposal) -> router.handOvers.release(proposal, release);
      case Txn txn -> {
        EtcdEnqueue enqueue = EtcdEnqueue.of(txn);
        yield enqueue == null
            ? null
            : (router, proposal) -> router.handOvers.enqueue(proposal, enqueue);
      }
    };
  }

  /**
   * Whether a renewal may share an entry with others. A renewal with an idempotency key may not,
   * because its result is stored with the key. A renewal with conditions may not, because the
   * conditions apply to the whole entry.
   */
  private static boolean mayShareEntry(Request request, Renew renew) {
    return request.key() == null && renew.guards().isEmpty();
  }

  /** Sends a submission at its turn if a leader is known. Otherwise the next sweep tries again. */
  void trySend(Submission submission) {
    if (raft.status().leader() != null && !holdsBack(submission)) {
      windows.offer(submission);
    }
  }

  /** A request waits outside its window, so that the deletes in that window pass it. */
  private boolean holdsBack(Submission submission) {
    if (!pressure.holds(submission)) {
      return false;
    }
    if (admission.hasRoomToWait()) {
      submission.holdBack();
    } else if (submission.begin()) {
      submission.refused(RequestRefusal.OVERLOADED);
    }
    return true;
  }

  private void send(Submission submission) {
    if (holdsBack(submission)) {
      return;
    }
    pressure.sent(submission);
    RaftStatus status = raft.status();
    if (status.isLeader()) {
      propose(submission);
      return;
    }
    NodeId leader = status.leader();
    if (!submission.begin()) {
      return;
    }
    if (leader == null || leader.equals(status.self())) {
      submission.notLeader();
    } else {
      forwards.send(leader, submission);
      if (submission.decoded != null
          && submission.decoded.command() instanceof LockRelease release) {
        handOvers.forwarded(release, forwards.answeredRevision());
      }
    }
  }

  /** Proposes a request to this node's own log. */
  void propose(Proposal proposal) {
    Request request = proposal.decoded;
    BiConsumer<ProposalRouter, Proposal> special =
        request == null ? null : specialRoute(request, CommandTraits.of(request.command()));
    if (!Admission.hasRoom(raft, proposal.priority)) {
      if (proposal.begin()) {
        proposal.refused(RequestRefusal.NO_SPACE);
      }
    } else if (special != null) {
      special.accept(this, proposal);
    } else if (proposal.begin()) {
      gate.propose(proposal.payload, proposal);
    }
  }

  /** Makes room for another submission. */
  void completed(Submission submission) {
    admission.leave(submission.priority, submission.payload.length());
  }

  /** Stops waiting for the answer of the leader. */
  void forget(Submission submission) {
    long id = submission.forwardId();
    if (id != 0) {
      forwards.forget(id);
    }
  }
}
