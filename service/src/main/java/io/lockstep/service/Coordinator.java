package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.StateAgreement;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.AppliedSnapshot;
import io.lockstep.raft.node.ChangeCompletion;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.spi.LogStore.Room;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The service of one node, without HTTP: submits commands, confirms reads, forwards requests to the
 * leader, and waits for locks. It also starts the periodic work of the node, such as compaction on
 * a leader.
 *
 * <p>All methods are callable from any thread and return at once. The results depend only on the
 * {@link CoordinatorParts} and the calls, so that the simulator can reproduce a run.
 */
public final class Coordinator {
  /** The timeout of a request whose client names none. */
  public static final long TIMEOUT_MILLIS_DEFAULT = 5_000;

  private static final String SERVICE_PRINCIPAL = "lockstep";

  private final CoordinatorParts parts;
  private final Admission admission;
  private final PendingForwards forwards;
  private final ForwardedProposals forwardedProposals;
  private final ProposalRouter router;
  private final LinearizableReads reads;
  private final AccessAnswers accessAnswers;
  private final RevisionWaits revisionWaits;
  private final LatchWaits latchWaits;
  private final LockWaits lockWaits;
  private final TicketWaits ticketWaits;
  private final DeadlockMonitor deadlocks;
  private final DisconnectReports disconnectReports;
  private final Housekeeping housekeeping;
  private final MembershipRequests membership;
  private final MemberReports memberReports;
  private final MemoryPressure pressure;
  private final WallClock time;
  private final QuietFollower quiet;
  private final CopyOnWriteArrayList<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** Whether the state has reached a level at which this node serves clients. */
  private volatile boolean isMigrated;

  public Coordinator(CoordinatorParts parts, CoordinatorOptions options) {
    this.parts = parts;
    admission = new Admission(options.outstandingMax(), options.outstandingBytesMax());
    Sweeper sweeper = new Sweeper(parts.service(), parts.clock(), options.sweepMillis());
    forwards = new PendingForwards(parts.transport(), parts.startNumber(), parts.clock()::nanoTime);
    memberReports = new MemberReports(parts);
    time = new WallClock(parts, memberReports);
    quiet = new QuietFollower(parts, memberReports);
    LevelGate gate = new LevelGate(parts, time);
    RenewalBatcher renewals = new RenewalBatcher(parts, options, gate, SERVICE_PRINCIPAL);
    reads = new LinearizableReads(parts, sweeper, options);
    accessAnswers = new AccessAnswers(parts.views(), reads);
    IdAllocator ids = new IdAllocator(parts, gate, time, reads, SERVICE_PRINCIPAL);
    revisionWaits = new RevisionWaits(parts.views(), sweeper, options);
    HandOverCoalescer handOvers =
        new HandOverCoalescer(parts, gate, revisionWaits, this::confirmEarly);
    pressure = new MemoryPressure(parts, memberReports);
    router =
        new ProposalRouter(
            parts, gate, admission, pressure, sweeper, renewals, ids, handOvers, forwards);
    forwardedProposals = new ForwardedProposals(parts, admission, pressure, router, sweeper);
    latchWaits = new LatchWaits(parts.service(), parts.views(), sweeper, options);
    lockWaits = new LockWaits(parts, options, router, sweeper, SERVICE_PRINCIPAL);
    ticketWaits = new TicketWaits(parts, options, router, reads, sweeper, SERVICE_PRINCIPAL);
    deadlocks = new DeadlockMonitor(parts, router);
    membership = new MembershipRequests(parts, sweeper);
    disconnectReports = new DisconnectReports(parts, router, SERVICE_PRINCIPAL);
    housekeeping =
        new Housekeeping(
            parts,
            options,
            router,
            admission,
            membership,
            disconnectReports,
            memberReports,
            pressure,
            time,
            quiet,
            SERVICE_PRINCIPAL);
  }

  /** Starts the periodic work. Called once. */
  public void start() {
    parts.service().execute(time::run);
    housekeeping.scheduleNextRun();
  }

  /**
   * Submits a command to the log. If the command was proposed or forwarded, but has no result by
   * the deadline, its outcome is unknown.
   */
  public void submit(Request request, long deadlineNanos, SubmissionCallback callback) {
    submit(request, deadlineNanos, false, callback);
  }

  /** With {@code awaitsElection}, a renewal waits for the next leader, as other commands do. */
  public void submit(
      Request request, long deadlineNanos, boolean awaitsElection, SubmissionCallback callback) {
    clientWaits();
    if (!mayServe()) {
      callback.answer(new SubmissionResult.NotApplied(RequestRefusal.DIVERGED));
    } else if (wouldMissAuditLine(request)) {
      callback.answer(new SubmissionResult.NotApplied(RequestRefusal.AUDIT_LOG_FULL));
    } else if (!awaitsElection
        && hasLostLeader()
        && shouldTryAnotherNode(request.command(), deadlineNanos)) {
      callback.answer(new SubmissionResult.NotApplied(RequestRefusal.NO_LEADER));
    } else {
      router.submit(
          request, deadlineNanos, accessAnswers.delay(request.command(), deadlineNanos, callback));
    }
  }

  /** The rest of the audit log's queue is for renewals, releases and administrators. */
  private boolean wouldMissAuditLine(Request request) {
    return memberReports.audit() == AuditHealth.FULL
        && !request.principal().equals(SERVICE_PRINCIPAL)
        && switch (CommandTraits.of(request.command()).priority()) {
          case RENEW, SERVICE -> false;
          case ACQUIRE, REMOVE, WRITE, IDS -> true;
        };
  }

  /**
   * A client that asks for more than the default timeout waits for the next leader. A ZooKeeper
   * client cannot ask: its deadline is the end of its session.
   */
  private boolean shouldTryAnotherNode(Command command, long deadlineNanos) {
    long millisLeft = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - parts.clock().nanoTime());
    return CommandTraits.of(command).effect() == CommandTraits.Effect.RENEWS
        && (millisLeft <= TIMEOUT_MILLIS_DEFAULT
            || (command instanceof Command.Renew renew && CommandTraits.renewsSession(renew)));
  }

  /**
   * Acquires a lock, and waits for it as long as {@code acquire} allows.
   *
   * @param acquire the command of {@code request}
   * @param deadlineNanos the latest time of the answer; it must leave time for the whole wait
   * @return the wait, to be cancelled if the client disconnects
   */
  public LockWait acquire(
      Request request, LockAcquire acquire, long deadlineNanos, SubmissionCallback callback) {
    clientWaits();
    RequestRefusal refusal = wouldMissAuditLine(request) ? RequestRefusal.AUDIT_LOG_FULL : null;
    return lockWaits.acquire(request, acquire, deadlineNanos, refusal, callback);
  }

  /**
   * Polls a ticket that was requested with {@code keep}, and waits at most {@code waitMillis} until
   * the ticket is granted or ends.
   *
   * @param known a recent result for the ticket, used in place of the first poll; null to poll at
   *     once
   * @param deadlineNanos the latest time of the answer; it must leave time for the whole wait
   * @param callback receives {@link Result.LockGranted}, {@link Result.LockQueued} or a failure
   * @return the wait, to be cancelled if the client disconnects; the ticket stays in the queue
   */
  public TicketWait poll(
      LockName name,
      TicketId ticket,
      SubmissionResult.@Nullable Done known,
      long waitMillis,
      long deadlineNanos,
      SubmissionCallback callback) {
    clientWaits();
    return ticketWaits.poll(name, ticket, known, waitMillis, deadlineNanos, callback);
  }

  /** Confirms by {@code deadlineNanos} that {@link #view} is current: a linearizable read. */
  public void read(long deadlineNanos, ReadCallback callback) {
    clientWaits();
    if (admission.isShuttingDown()) {
      callback.refused(RequestRefusal.SHUTTING_DOWN);
    } else if (!mayServe()) {
      callback.refused(RequestRefusal.DIVERGED);
    } else {
      reads.read(deadlineNanos, time.delayUntilKnown(deadlineNanos, callback));
    }
  }

  /** Waits until {@link #view} is at {@code revision} or later. */
  public void awaitRevision(long revision, long deadlineNanos, ReadCallback callback) {
    clientWaits();
    if (admission.isShuttingDown()) {
      callback.refused(RequestRefusal.SHUTTING_DOWN);
    } else {
      revisionWaits.await(revision, deadlineNanos, callback);
    }
  }

  /** Waits until a latch is open in {@link #view}. */
  public void awaitLatch(Bytes latch, long deadlineNanos, ReadCallback callback) {
    clientWaits();
    latchWaits.await(latch, deadlineNanos, callback);
  }

  /**
   * Reports that a client waits for new states, so that this node is no {@link QuietFollower}. The
   * methods of this class that wait do this themselves. A listener of {@link #onPublish} calls it
   * when it gets a client, and after each publish while it has one.
   */
  public void clientWaits() {
    quiet.clientWaits();
  }

  /** Returns this node's own state and an upper bound on its age. Contacts no other node. */
  public LocalState local() {
    // Read the status first, so that the view is at least as new as the status.
    RaftStatus status = parts.raft().status();
    KvView view = parts.views().get();
    return LocalState.of(status, view, parts.clock().nanoTime());
  }

  /**
   * Requests a membership change from the leader.
   *
   * @param completion receives the outcome once, on any thread
   */
  public void changeMembership(
      MembershipChange change, long deadlineNanos, ChangeCompletion completion) {
    membership.change(change, deadlineNanos, completion);
  }

  /** Transfers leadership to {@code to}, or to a member that the leader chooses if null. */
  public void transferLeadership(
      @Nullable NodeId to, long deadlineNanos, TransferCompletion completion) {
    membership.transfer(to, deadlineNanos, completion);
  }

  /** The latest published state of this node. */
  public KvView view() {
    return parts.views().get();
  }

  /**
   * Passes the state that this node has applied to {@code taken}: see {@code RaftHandle.capture}.
   */
  public void capture(Consumer<@Nullable AppliedSnapshot> taken) {
    parts.raft().capture(taken);
  }

  public RaftStatus status() {
    return parts.raft().status();
  }

  /** The optional ports of this node. */
  public ClientPorts ports() {
    return parts.host().ports();
  }

  public NodeId self() {
    return parts.self();
  }

  /**
   * Identifies this run of the node. An acquire command contains it to show on which node the
   * client waits.
   */
  public Server server() {
    return new Server(parts.self(), parts.startNumber());
  }

  /** The clock of all deadlines. */
  public NodeClock clock() {
    return parts.clock();
  }

  /** The cluster's wall time, in milliseconds since 1970: see {@link WallClock}. */
  public long wallMillis() {
    return time.millis();
  }

  /** By how much this node's wall clock is ahead of the cluster's time; negative if behind. */
  public long clockSkewMillis() {
    return time.skewMillis(parts.self());
  }

  /** A warning for each member whose wall clock differs from the cluster's time. */
  public SortedMap<NodeId, String> clockWarnings() {
    return housekeeping.wrongClocks().warnings();
  }

  /** A random number for an id that the service creates. */
  public long nonce() {
    return parts.nonces().getAsLong();
  }

  /** Whether this node seems to be connected to {@code peer}. */
  public boolean connected(NodeId peer) {
    return parts.transport().connected(peer);
  }

  /** The latest reports of the members about themselves. */
  public MemberReports reports() {
    return memberReports;
  }

  /** The levels that the members support. */
  public MemberLevels levels() {
    return housekeeping.levels();
  }

  /** The result of this node's last search for deadlocks. */
  public DeadlockSearch.Found deadlocks() {
    return deadlocks.found();
  }

  /** Whether the log disk of this node has more free space than its reserve, as writes require. */
  public boolean hasRoom() {
    return Admission.hasRoom(parts.raft(), RequestPriority.WRITE);
  }

  /** The time for which this node has held back large writes for a snapshot, since its start. */
  public long writesHeldNanos() {
    return pressure.heldNanos();
  }

  /** The free space on the log disk of this node. */
  public Room room() {
    return parts.raft().room();
  }

  /** Whether this node may answer requests from its state: see {@link StateAgreement}. */
  public boolean mayServe() {
    return status().state().mayServe();
  }

  /** Whether this node has dropped its keys, znodes and history, to load a snapshot. */
  public boolean isLoading() {
    return view().isUnloaded();
  }

  /** Whether this follower is so far behind that it refuses reads instead of waiting. */
  public boolean isBehind() {
    return parts.raft().isBehind();
  }

  /** Whether the cluster is new, and this node is about to apply its level and quota. */
  public boolean isSettingUp() {
    return housekeeping.isSettingUp();
  }

  /** Whether this node may serve data after its start. */
  public RecoveryStatus recovery() {
    RecoveryStatus status = parts.raft().recovery();
    if (status.isDone() && parts.transport().isReplaced()) {
      return RecoveryStatus.REPLACED;
    }
    if (status.isDone() && !isMigrated) {
      KvView view = view();
      if (housekeeping.isNew(view)) {
        return RecoveryStatus.SETTING_UP;
      } else if (view.level() < Level.OLDEST_SERVED) {
        return RecoveryStatus.MIGRATING;
      }
      isMigrated = true;
    }
    return status;
  }

  /**
   * Whether this node has long been without a leader. It then refuses renewals at once, because
   * their clients need the time to find another node.
   */
  public boolean hasLostLeader() {
    return housekeeping.hasLostLeader();
  }

  /** Whether this node is the leader but cannot commit its pending entries. */
  public boolean stalled() {
    return admission.isStalled();
  }

  /** Like {@link #stalled}, but also true on a follower whose leader cannot commit. */
  public boolean commitsNothing() {
    return admission.commitsNothing();
  }

  /** Adds a listener that is called on the apply thread after each publish. It must be fast. */
  public void onPublish(Runnable listener) {
    listeners.add(listener);
  }

  /** Removes a listener of {@link #onPublish}. */
  public void removePublishListener(Runnable listener) {
    listeners.remove(listener);
  }

  /** The state machine has published a new state. Called on the apply thread. */
  public void published() {
    OpenRequests open = openRequests();
    if (open.reads() > 0 || open.lockWaits() > 0) {
      clientWaits();
    }
    lockWaits.published();
    ticketWaits.published();
    deadlocks.published();
    revisionWaits.published();
    latchWaits.published();
    for (Runnable listener : listeners) {
      listener.run();
    }
  }

  /** Handles a message from the service of another node. A malformed one is dropped. */
  public void onService(NodeId from, Bytes payload) {
    ServiceMessage message;
    try {
      message = ServiceCodec.decode(payload);
    } catch (Malformed e) {
      return;
    }
    switch (message) {
      case ServiceMessage.Forward forward -> forwardedProposals.accept(from, forward);
      case ServiceMessage.Answered answered -> forwards.answered(from, answered);
      case ServiceMessage.Refused refused -> forwards.refused(from, refused);
      case ServiceMessage.OutcomeUnknown unknown -> forwards.unknown(from, unknown);
      case ServiceMessage.RequestConfirmation request ->
          lockWaits.confirmEarly(request.lease(), request.ticket());
      case ServiceMessage.RequestChange request -> membership.changeRequested(from, request);
      case ServiceMessage.ChangeAnswered answered -> membership.changeAnswered(from, answered);
      case ServiceMessage.RequestTransfer request -> parts.raft().transferLeadership(request.to());
      case ServiceMessage.Report report -> memberReports.arrived(from, report.report());
      case ServiceMessage.Quiet told -> parts.raft().setFollowerQuiet(from, told.isQuiet());
      case ServiceMessage.ClockQuery query -> time.queried(from, query);
      case ServiceMessage.ClockAnswer answer -> time.answered(from, answer);
    }
  }

  /** A connection to {@code peer} was closed. */
  public void onDisconnected(NodeId peer) {
    forwards.disconnected(peer);
    membership.disconnected(peer);
    memberReports.disconnected(peer);
  }

  /** The process of {@code peer} seems to have ended. */
  public void onGone(NodeId peer) {
    disconnectReports.processEnded(peer);
  }

  /** Refuses new requests and ends all waits. Submitted commands continue. */
  public void beginShutdown() {
    admission.shutDown();
    lockWaits.shutDown();
    ticketWaits.shutDown();
    revisionWaits.shutDown();
    latchWaits.shutDown();
  }

  /** The current numbers of unfinished requests, for metrics. */
  public OpenRequests openRequests() {
    return new OpenRequests(
        admission.outstanding(),
        reads.outstanding() + revisionWaits.outstanding() + latchWaits.outstanding(),
        lockWaits.count() + ticketWaits.count());
  }

  /**
   * Numbers of unfinished requests.
   *
   * @param outstanding submitted commands without a result, including those that other nodes
   *     forwarded to this one
   * @param reads reads without a result, including waits for a revision or a latch
   * @param lockWaits clients that wait for a lock
   */
  public record OpenRequests(int outstanding, int reads, int lockWaits) {}

  private void confirmEarly(Waiter next) {
    lockWaits.confirmEarly(next.futureLease(), next.ticket());
  }
}
