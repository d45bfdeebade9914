package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.BreakDeadlock;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.ClaimBackup;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.CloseSession;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeleteGroup;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.DrainWorkers;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.EtcdCompact;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.FirstQuota;
import io.lockstep.kv.command.Command.ForgetJob;
import io.lockstep.kv.command.Command.GiveBackShards;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Command.JoinGroup;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.OpenSession;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.ReleaseShards;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.RemoveWorker;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Command.ReportBackup;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.ResizeGroup;
import io.lockstep.kv.command.Command.ResumeSession;
import io.lockstep.kv.command.Command.RetireBackups;
import io.lockstep.kv.command.Command.Revert;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Command.SetLeaderZone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.SetQuota;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Command.Undo;
import io.lockstep.kv.command.Command.WriteTree;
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
      Admission admission,
      MemoryPressure pressure,
      Sweeper sweeper,
      RenewalBatcher renewals,
      IdAllocator ids,
      HandOverCoalescer handOvers,
      PendingForwards forwards) {
    this.parts = parts;
    raft = parts.raft();
    this.gate = new LevelGate(parts);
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
    // The leader decodes a forwarded request only if its priority allows a command to inspect.
    RequestPriority priority =
        EtcdEnqueue.of(request.command()) == null
            ? CommandTraits.of(request.command()).priority()
            : RequestPriority.ACQUIRE;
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
    Request decoded = inspects(request) ? request : null;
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
    return specialRoute(request) != null;
  }

  /**
   * The code that proposes a request; null for a request that goes straight to the log. {@link
   * ForwardedProposals} asks only for the priorities that the commands with such code have.
   */
  private static @Nullable BiConsumer<ProposalRouter, Proposal> specialRoute(Request request) {
    return switch (request.command()) {
      case Renew renew when mayShareEntry(request, renew) ->
          (router, proposal) -> router.renewals.add(proposal, request, renew);
      case TakeIds take -> (router, proposal) -> router.ids.allocate(proposal, request, take);
      case LockAcquire acquire -> (router, proposal) -> router.handOvers.acquire(proposal, acquire);
      case LockRelease release -> (router, proposal) -> router.handOvers.release(proposal, release);
      case Txn txn -> {
        EtcdEnqueue enqueue = EtcdEnqueue.of(txn);
        yield enqueue == null
            ? null
            : (router, proposal) -> router.handOvers.enqueue(proposal, enqueue);
      }
      case Put _, Delete _, DeletePrefix _, Add _, Revert _, Undo _ -> null;
      case LeaseGrant _, NamedLeaseGrant _, Renew _, LeaseRevoke _ -> null;
      case ReleaseAfter _, RenewWithTtl _ -> null;
      case ConfirmWaiter _, CancelWait _, LockForce _, Proclaim _, Transfer _ -> null;
      case ReserveIds _, AdvanceFence _, LeaseWorkerId _, RemovePool _ -> null;
      case ArriveLatch _, RemoveLatch _, ClaimOnce _, FinishOnce _, RemoveOnce _ -> null;
      case JoinGroup _, ReleaseShards _, ResizeGroup _, RemoveWorker _, DeleteGroup _ -> null;
      case GiveBackShards _, DrainWorkers _ -> null;
      case BreakDeadlock _, ForgetJob _ -> null;
      case ServerAlive _, ServerGone _, AnnounceAddress _, PublishKey _, FirstQuota _ -> null;
      case RemoveSession _, RevertNodes _, ImportNodes _, EditNodes _, AddPart _ -> null;
      case OpenSession _, ResumeSession _, CloseSession _, WriteTree _ -> null;
      case ClaimBackup _, ReportBackup _, RetireBackups _ -> null;
      case Compact _, EtcdCompact _, SetLimits _, SetQuota _ -> null;
      case SetLeaderZone _, ChangeAccess _, RaiseRevision _, RaiseLevel _ -> null;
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
    BiConsumer<ProposalRouter, Proposal> special = request == null ? null : specialRoute(request);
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
