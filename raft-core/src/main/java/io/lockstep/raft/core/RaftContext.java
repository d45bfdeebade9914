package io.lockstep.raft.core;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftOptions;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The state that the parts of a {@link RaftCore} share, whatever the node's role. */
final class RaftContext {
  private static final long NANOS_PER_MILLI = 1_000_000;

  final NodeId self;
  final RaftOptions options;
  final long startNumber;
  final ComponentFactory components;
  final RaftLog log;
  final MembershipHistory memberships;
  final Outbox outbox;
  final ConfirmedReads confirmedReads;
  final ApplyPipeline applying;
  final Snapshots snapshots;
  final LocalStateCheck stateCheck;
  final LogRepair repair;
  final ProposalsAfterStepDown undecided;
  final long heartbeatNanos;
  final long electionNanosMin;
  final long electionNanosMax;

  /** Up to date with the log and the commit index after each {@link #updateView}. */
  MembershipView view;

  /** The node's monotonic clock at the current step. */
  long nowNanos;

  /** When this node last requested a read index. */
  long readAskedNanos;

  /** The number of read rounds that this node has confirmed as leader. */
  long roundsConfirmed;

  /**
   * The number of reads that this node has answered by its lease as leader, including the reads of
   * its followers.
   */
  long leaseReads;

  /** The storage id of this data directory if it joined a running cluster; null for a founder. */
  private final @Nullable String joinedAs;

  private long readIds;

  /** Former members, each mapped to the time when it stops being a peer. */
  private final TreeMap<NodeId, Long> departed = new TreeMap<>();

  RaftContext(CoreStart start, ComponentFactory rules) {
    HardState hardState = start.hardState();
    RecoveredLog recovered = start.log();
    Invariant.check(
        hardState.term() >= recovered.last().term(),
        "the hard state was lost: the stored term is lower than the term of the last entry",
        hardState.term(),
        recovered.last().term());
    this.self = start.self();
    this.options = start.options();
    this.startNumber = start.startNumber();
    this.nowNanos = start.nowNanos();
    this.readAskedNanos = nowNanos;
    this.components = rules;
    this.joinedAs = recovered.joinedAs();
    this.log = rules.log(recovered, options);
    Membership founders = start.membership();
    Membership base = recovered.snapshot() == null ? founders : recovered.snapshot().membership();
    this.memberships = rules.memberships(log.committed(), base, recovered);
    this.view = new MembershipHistory(0, founders, List.of()).view(self, 0);
    this.outbox = rules.outbox(hardState);
    this.repair = new LogRepair(recovered.damaged(), outbox);
    this.confirmedReads = rules.readers(log, outbox);
    this.applying = new ApplyPipeline(log, outbox, options);
    this.snapshots = rules.snapshots(this);
    this.stateCheck = new LocalStateCheck(outbox);
    this.undecided = rules.undecided(this);
    this.heartbeatNanos = options.heartbeatMillis() * NANOS_PER_MILLI;
    this.electionNanosMin = options.electionTimeoutMillisMin() * NANOS_PER_MILLI;
    this.electionNanosMax = options.electionTimeoutMillisMax() * NANOS_PER_MILLI;
    commitTo(recovered.committed());
  }

  long term() {
    return outbox.latestHardState().term();
  }

  /**
   * Whether the log includes the membership that added this data directory; always true for a
   * founder. Until then the node uses an older membership. That membership may list a voter with
   * this node's id, but that voter is a removed member whose data directory was lost. So this node
   * must not vote or campaign yet.
   */
  boolean admitted() {
    return joinedAs == null || memberships.list(self, joinedAs);
  }

  Membership membership() {
    return view.active();
  }

  /** Whether this node is the only voter. */
  boolean alone() {
    return membership().isLone(self);
  }

  /** Whether this node may become leader; see {@link MembershipView#canLead}. */
  boolean mayLead() {
    return view.canLead(self) && !stateCheck.diverged();
  }

  /** The longest lease that a leader may hold because this node answered it; 0 for none. */
  long leaseNanos() {
    return view.leaseMillis() * NANOS_PER_MILLI;
  }

  /** Appends entries. A membership among them takes effect at once (thesis 4.1). */
  void append(List<Entry> entries) {
    log.append(entries);
    snapshots.appended();
    memberships.append(entries);
    outbox.add(new Effect.AppendLog(term(), entries));
    updateView();
  }

  /**
   * Removes the entries from {@code index} on. The caller must append the leader's entries next,
   * which also updates the {@link #view}.
   */
  void truncateFrom(long index) {
    log.truncateFrom(index, term());
    memberships.truncateFrom(index);
    outbox.add(new Effect.TruncateLog(index));
  }

  /**
   * Updates the {@link #view} from the log and the commit index. Called when one of them has
   * changed, and on each tick, because {@link #departed} members stop being peers after a timeout.
   */
  void updateView() {
    if (view.committed() && view.index() == memberships.lastIndex() && departed.isEmpty()) {
      return;
    }
    MembershipView before = view;
    MembershipView latest = memberships.view(self, log.committed());
    view = latest.withPeers(withDeparted(latest.peers()));
    if (!view.active().equals(before.active()) || !view.peers().equals(before.peers())) {
      EntryId entry = log.id(Math.min(view.index(), log.lastIndex()));
      outbox.add(new Effect.MembershipChanged(entry, view.active(), view.peers()));
    }
  }

  /**
   * Adds the members that left less than an election timeout ago. The leader must still tell them
   * that their removal is committed, or they would continue to ask for votes.
   */
  private List<NodeId> withDeparted(List<NodeId> others) {
    for (NodeId peer : view.peers()) {
      departed.putIfAbsent(peer, nowNanos + electionNanosMax);
    }
    departed.keySet().removeAll(others);
    departed.values().removeIf(endNanos -> nowNanos - endNanos >= 0);
    if (departed.isEmpty()) {
      return others;
    }
    TreeSet<NodeId> all = new TreeSet<>(others);
    all.addAll(departed.keySet());
    return List.copyOf(all);
  }

  long since(long nanos) {
    return nowNanos - nanos;
  }

  void send(NodeId to, Message message) {
    outbox.send(to, message);
  }

  void complete(long ticket, Outcome outcome) {
    outbox.add(new Effect.Complete(ticket, outcome));
  }

  void completeAll(List<Long> tickets, Outcome outcome) {
    for (long ticket : tickets) {
      complete(ticket, outcome);
    }
  }

  void answer(long ticket, ChangeOutcome outcome) {
    outbox.add(new Effect.ChangeAnswered(ticket, outcome));
  }

  /** Completes proposals that were not appended. */
  void refuse(List<Input.Proposal> proposals, Outcome outcome) {
    for (Input.Proposal proposal : proposals) {
      complete(proposal.ticket(), outcome);
    }
  }

  /**
   * Whether the limit on pending reads is reached. {@code waiting} is the number of reads without a
   * read index.
   */
  boolean readsFull(int waiting) {
    return waiting + confirmedReads.tickets() >= options.requestsInflightMax();
  }

  long nextReadId() {
    return ++readIds;
  }

  /** Advances a follower's commit index, and applies the committed entries. */
  void commitTo(long index) {
    log.commitTo(index);
    undecided.committed();
    updateView();
    applying.advance();
  }
}
