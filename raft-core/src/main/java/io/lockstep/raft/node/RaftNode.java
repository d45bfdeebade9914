package io.lockstep.raft.node;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.TransferCause;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.core.CoreStart;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.spi.SnapshotSink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One member of the cluster: feeds {@link RaftCore} with inputs, and passes its effects to {@link
 * EffectPerformer}. It runs on the loops in {@link NodeParts} and starts no thread. Unless a
 * comment says otherwise, public methods may be called from any thread and return at once, and
 * private methods run on the raft loop, which never blocks.
 *
 * <h2>Order of inputs within a turn</h2>
 *
 * A turn is one pass of the raft loop over its queues. It processes results from the disk and the
 * state machine first, then messages, then the tick. The order matters after a pause of the
 * process: waiting heartbeats must be processed before an election timeout can expire. New requests
 * come last. The other loops are woken at the end of the turn, so that one force covers all entries
 * that the turn appended.
 *
 * @param <R> the state machine's result
 */
public final class RaftNode<R> implements RaftHandle<R> {
  private static final int MESSAGES_PER_TURN = 512;

  private final NodeParts<R> parts;
  private final NodeClock clock;
  private final NodeFailure failure;
  private final LogWriter log;
  private final SnapshotTaker taker;
  private final Applier<R> applier;
  private final RecoveryTracker recoveryTracker;
  private final SnapshotTransfers transfers;
  private final SnapshotCounters snapshotCounters = new SnapshotCounters();
  private final CoalescedTask nextTurn;
  private final long tickNanos;

  private final ProposalQueue<R> proposals;
  private final ReadQueue reads;
  private final MembershipChangeQueue changes = new MembershipChangeQueue();
  private final MessageQueue messages;
  private final Queue<Input> results = new ConcurrentLinkedQueue<>();
  private final AtomicReference<Input.@Nullable TransferLeadership> transfer =
      new AtomicReference<>();
  private final Queue<NodeId> gonePeers = new ConcurrentLinkedQueue<>();
  private volatile RaftStatus status;
  private volatile int proposalsOpen;

  private final PendingCompletions<R> completions = new PendingCompletions<>();
  private final FollowerLag lag = new FollowerLag();
  private final MessageSender sender;
  private final ApplyPace pace;
  private final EffectPerformer<R> effects;
  private @Nullable RaftCore core;
  private Room room = Room.AMPLE;
  private boolean transferDue;
  private boolean tickDue;
  private boolean closed;

  public RaftNode(NodeParts<R> parts) {
    this.parts = parts;
    this.clock = parts.clock();
    this.failure = new NodeFailure(parts.fatal(), this::wakeAfterFailure);
    this.nextTurn = new CoalescedTask(parts.loops().raft(), this::turn);
    NodeContext<R> context = new NodeContext<>(parts, failure, snapshotCounters, this::report);
    SnapshotSpace space =
        new SnapshotSpace(parts.log(), parts.snapshots(), this::report, this::snapshotDue);
    this.log = new LogWriter(context, space, nextTurn::schedule);
    this.taker = new SnapshotTaker(context, log, space);
    this.applier = new Applier<>(context, taker, log);
    this.recoveryTracker = new RecoveryTracker(log, parts.listener());
    this.transfers = new SnapshotTransfers(context, this::status, taker::request);
    this.tickNanos = TimeUnit.MILLISECONDS.toNanos(parts.nodeOptions().tickMillis());
    this.proposals = new ProposalQueue<>(parts.nodeOptions(), clock, nextTurn::scheduleAfter);
    this.reads = new ReadQueue(parts.nodeOptions());
    this.messages = new MessageQueue(parts.nodeOptions());
    this.sender = new MessageSender(parts.transport()::send, clock, nextTurn::scheduleAfter);
    this.pace = new ApplyPace(clock);
    this.effects =
        new EffectPerformer<>(parts, sender, log, applier, transfers, completions, reads, changes);
    this.status = RaftStatus.beforeStart(parts.self(), parts.founders());
  }

  /**
   * Recovers the state on the disk, then starts to participate in the cluster. Called once.
   *
   * @param whenStarted called on the raft loop after the first turn: by then the transport knows
   *     the members listed in the log. Not called after a failure or a stop
   */
  public void start(Runnable whenStarted) {
    parts.loops().log().execute(() -> failure.guard("recovery", () -> recover(whenStarted)));
  }

  /** Runs on the log loop. */
  private void recover(Runnable whenStarted) throws IOException {
    Recovery recovery = Recovery.load(parts);
    log.begin(recovery.mark());
    SnapshotMeta snapshot = recovery.log().snapshot();
    if (snapshot == null) {
      begin(recovery, whenStarted);
      return;
    }
    parts
        .loops()
        .apply()
        .execute(() ->
            failure.guard(
                "recovery",
                () -> {
                  applier.recover(snapshot);
                  begin(recovery, whenStarted);
                }));
  }

  /** Runs on the log loop or, if there is a snapshot, on the apply loop. */
  private void begin(Recovery recovery, Runnable whenStarted) {
    parts
        .loops()
        .raft()
        .execute(() -> failure.guard("raft loop", () -> startCore(recovery, whenStarted)));
  }

  private void startCore(Recovery recovery, Runnable whenStarted) {
    if (closed) {
      return;
    }
    CoreStart start =
        new CoreStart(
            parts.self(),
            parts.founders(),
            parts.raftOptions(),
            recovery.hardState(),
            recovery.log(),
            parts.startNumber(),
            parts.seed(),
            clock.nanoTime());
    core = parts.core().create(start);
    recoveryTracker.begin(recovery);
    tick();
    if (!failure.hasFailed()) {
      whenStarted.run();
    }
  }

  /**
   * Stops the node and closes the log. If the core has received a proposal or a membership change,
   * its outcome is {@code Unknown}. All other open and later requests end as {@code NotLeader}. A
   * leader should transfer its leadership first.
   *
   * @param whenStopped called on the log loop when the log is closed; not after a failure
   */
  public void stop(Runnable whenStopped) {
    parts
        .loops()
        .raft()
        .execute(() -> {
          closed = true;
          turn();
          applier.logStopped();
          log.close(whenStopped);
        });
  }

  /** Passes on a message from {@code from}, an authenticated member of this cluster. */
  public void receive(NodeId from, Message message) {
    if (messages.offer(new Input.Received(from, message))) {
      nextTurn.schedule();
    }
  }

  /**
   * Prepares to receive a snapshot from an authenticated member of this cluster. Called on the
   * transport's file thread, as are the methods of the returned sink.
   *
   * @return the sink for its chunks, to be finished or aborted; null to refuse the snapshot
   */
  public @Nullable SnapshotSink acceptSnapshot(long term, SnapshotMeta meta) throws IOException {
    return transfers.accept(term, meta);
  }

  /** Reports that the snapshot's sink is finished. Called on the transport's file thread. */
  public void receiveSnapshot(NodeId from, long term, SnapshotMeta meta) {
    transfers.received(from, term, meta);
  }

  /** Reports that the process of {@code peer} seems to have ended: a hint, which may be wrong. */
  public void peerGone(NodeId peer) {
    if (!gonePeers.contains(peer)) {
      gonePeers.add(peer);
    }
    nextTurn.schedule();
  }

  @Override
  public void propose(Bytes command, ProposalCompletion<R> completion) {
    if (command.length() > Entry.PAYLOAD_BYTES_MAX) {
      completion.failed(new Outcome.TooLarge());
    } else if (!proposals.offer(command, completion)) {
      completion.failed(new Outcome.Overloaded());
    } else if (proposals.needsWakeup()) {
      nextTurn.schedule();
    }
  }

  @Override
  public void read(ReadCompletion completion) {
    if (reads.offer(completion)) {
      nextTurn.schedule();
    } else {
      completion.failed(new Outcome.Overloaded());
    }
  }

  @Override
  public void capture(Consumer<@Nullable AppliedSnapshot> taken) {
    applier.capture(taken);
  }

  @Override
  public void changeMembership(
      MembershipChange change, List<MemberInfo> known, ChangeCompletion completion) {
    if (changes.offer(change, known, completion)) {
      nextTurn.schedule();
    } else {
      completion.answered(new ChangeOutcome.Overloaded());
    }
  }

  /** If called several times before the next turn, only the last call takes effect. */
  @Override
  public void transferLeadership(@Nullable NodeId to, TransferCause cause) {
    transfer.set(new Input.TransferLeadership(to, cause));
    nextTurn.schedule();
  }

  @Override
  public void setQuiet(boolean isQuiet) {
    pace.setQuiet(isQuiet);
    nextTurn.schedule();
  }

  @Override
  public void setFollowerQuiet(NodeId follower, boolean isQuiet) {
    parts
        .loops()
        .raft()
        .execute(() -> {
          if (!closed) {
            failure.guard("raft loop", () -> sender.setQuiet(follower, isQuiet));
          }
        });
  }

  @Override
  public RaftStatus status() {
    return status;
  }

  @Override
  public RecoveryStatus recovery() {
    return recoveryTracker.status();
  }

  @Override
  public Room room() {
    return log.room();
  }

  @Override
  public boolean isShortOfMemory() {
    return taker.isShortOfMemory();
  }

  @Override
  public boolean isBehind() {
    return lag.isLong();
  }

  @Override
  public long forceNanos() {
    return log.recentForceNanos();
  }

  public NodeStats stats() {
    return new NodeStats(
        log.forces(),
        log.forceNanos(),
        log.forcedEntries(),
        applier.appliedEntries(),
        applier.publishes(),
        proposals.size(),
        proposalsOpen + applier.unanswered(),
        proposals.refused(),
        reads.inflight(),
        reads.refused(),
        messages.size(),
        messages.dropped(),
        log.queued(),
        log.bytesPending(),
        applier.queued(),
        log.segments(),
        snapshotCounters.stats());
  }

  /**
   * Queues a result of another loop for the core. Callable from any thread. The core limits the
   * operations in progress, and so the number of results. {@link Input.Applied} starts a turn only
   * if reads wait for it. Otherwise the next turn takes it, at most a tick later.
   */
  private void report(Input result) {
    results.add(result);
    if (!(result instanceof Input.Applied) || reads.inflight() > 0) {
      nextTurn.schedule();
    }
  }

  /**
   * Wakes the raft loop and the apply loop, so that each of them fails its pending requests. Runs
   * on the thread that failed.
   */
  private void wakeAfterFailure() {
    nextTurn.schedule();
    applier.logStopped();
  }

  /** Runs on the log loop. */
  private void snapshotDue() {
    taker.wakeUp();
  }

  private void tick() {
    if (closed || failure.hasFailed()) {
      return;
    }
    tickDue = true;
    turn();
    parts.loops().raft().executeAfter(tickNanos, this::tick);
  }

  private void turn() {
    if (closed || failure.hasFailed()) {
      failRequests();
      return;
    }
    RaftCore started = core;
    if (started == null) {
      return;
    }
    try {
      takeInputs(started);
      log.wakeUp();
      RaftStatus now = started.status();
      if (!pace.collects(now, applier.queued() > 0, reads.inflight() > 0)) {
        applier.wakeUp();
      }
      sender.sendDue();
      publish(now);
      effects.completeReads();
    } catch (Throwable cause) {
      failure.fail("raft loop", cause);
      failRequests();
    }
  }

  private void takeInputs(RaftCore started) {
    Input result;
    while ((result = results.poll()) != null) {
      step(started, result);
    }
    takeMessages(started);
    NodeId peer;
    while ((peer = gonePeers.poll()) != null) {
      step(started, new Input.PeerGone(peer));
    }
    if (tickDue) {
      tickDue = false;
      step(started, new Input.Tick());
    }
    Input requested = transfer.getAndSet(null);
    if (requested != null) {
      step(started, requested);
    }
    Input change;
    while ((change = changes.take()) != null) {
      step(started, change);
    }
    transferIfDiskFull(started);
    List<ReadCompletion> readers = reads.takeAll();
    if (!readers.isEmpty()) {
      step(started, new Input.Read(completions.openRead(readers)));
    }
    takeProposals(started);
  }

  private void takeMessages(RaftCore started) {
    for (int i = 0; i < MESSAGES_PER_TURN; i++) {
      Input.Received received = messages.poll();
      if (received == null) {
        return;
      }
      lag.received(received.from());
      if (MessageQueue.weightBytes(received.message()) > 0 && takesNoEntries()) {
        messages.drop();
      } else {
        step(started, received);
      }
    }
    nextTurn.schedule();
  }

  /** A follower stores entries however late it applies them: the majority may need it. */
  private boolean takesNoEntries() {
    return log.isBehind() || taker.lacksRoomForEntries();
  }

  /**
   * Transfers leadership once each time the free disk space drops to a lower {@link Room} level.
   * With repeated attempts, nodes with full disks would pass leadership around forever.
   */
  private void transferIfDiskFull(RaftCore started) {
    Room current = log.room();
    if (current != room) {
      transferDue = current.compareTo(room) > 0;
      room = current;
    }
    if (transferDue && status.isLeader()) {
      transferDue = false;
      step(started, new Input.TransferLeadership(null, TransferCause.DISK_FULL));
    }
  }

  /**
   * Passes queued proposals to the core. The clock must be read after the proposals are dequeued.
   * Otherwise an entry could get a cluster time from before its proposal was offered, and a lease
   * that it grants would end too early.
   */
  private void takeProposals(RaftCore started) {
    List<OpenProposal<R>> taken = proposals.take(completions.openProposals(), proposalLimit());
    if (taken.isEmpty()) {
      return;
    }
    long now = clock.nanoTime();
    List<Input.Proposal> batch = new ArrayList<>(taken.size());
    for (OpenProposal<R> proposal : taken) {
      proposal.proposed(now);
      batch.add(new Input.Proposal(completions.openProposal(proposal), proposal.command()));
    }
    step(started, new Input.Propose(batch), now);
    proposals.proposed(now, completions.openProposals());
  }

  /**
   * The most proposals to take now. The limit is for a leader. A follower takes all proposals,
   * because the core refuses them.
   */
  private int proposalLimit() {
    if (!status.isLeader()) {
      return Integer.MAX_VALUE;
    }
    int inFlight = completions.openProposals();
    int unanswered = inFlight + completions.committedProposals() + applier.unanswered();
    int max = parts.raftOptions().requestsInflightMax();
    return log.isBehind() ? 0 : Math.min(max - inFlight, 2 * max - unanswered);
  }

  private void step(RaftCore started, Input input) {
    step(started, input, clock.nanoTime());
  }

  private void step(RaftCore started, Input input, long nowNanos) {
    // Entries flushed in an earlier term may have been replaced since.
    if (input instanceof Input.LogFlushed(long leaderTerm, EntryId upTo)
        && leaderTerm == status.term()
        && status.isLeader()) {
      completions.flushed(upTo.index(), nowNanos);
    }
    effects.perform(input, started.step(nowNanos, input), nowNanos);
  }

  private void publish(RaftStatus now) {
    recoveryTracker.update(now);
    RaftStatus before = status;
    status = now;
    if (now.term() != before.term()) {
      completions.clearFlushTimes();
    }
    applier.trust(now.state().mayServe());
    taker.setLeader(now.isLeader());
    lag.update(now, clock.nanoTime());
    proposalsOpen = completions.openProposals() + completions.committedProposals();
    boolean changed =
        now.role() != before.role()
            || now.term() != before.term()
            || !Objects.equals(now.leader(), before.leader());
    if (changed) {
      parts.listener().roleChanged(before, now);
    }
  }

  private void failRequests() {
    results.clear();
    effects.dropReads();
    changes.closeAll();
    reads.answered(completions.closeAll());
    List<ReadCompletion> readers = reads.takeAll();
    readers.forEach(reader -> reader.failed(new Outcome.NotLeader(null)));
    reads.answered(readers.size());
    proposals.takeAll().forEach(proposal -> proposal.failed(new Outcome.NotLeader(null)));
    while (messages.poll() != null) {
      messages.drop();
    }
  }
}
