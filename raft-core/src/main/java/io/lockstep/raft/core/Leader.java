package io.lockstep.raft.core;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.TransferCause;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The role of a leader (thesis figure 3.1, Leaders). */
final class Leader extends Role {
  private final ClusterClock clock;
  private final Replication replication;
  private final LeaderTerm term;
  private final Proposals proposals;
  private final LeaderReads reads;
  private final LeadershipTransfer transfer;
  private final Reconfiguration reconfiguration;
  private final StateComparison comparison;
  private final DiskComparison disks;
  private final StepDownPolicy stepDown;
  private MembershipView view;
  private long heartbeatDueNanos;

  /** The last time that the commit index advanced or that all entries were committed. */
  private long commitNanos;

  Leader(RaftContext member) {
    super(member);
    this.clock = member.components.clock(member);
    this.replication = member.components.replication(member);
    this.term = new LeaderTerm(member, clock, replication, member.log.lastIndex() + 1);
    this.proposals = new Proposals(member, clock);
    LeaderLease lease = member.components.lease(term);
    this.reads = member.components.reads(term, lease);
    this.transfer = new LeadershipTransfer(member, replication, lease);
    this.disks = new DiskComparison(member, replication);
    this.stepDown = new StepDownPolicy(member, replication, transfer, disks);
    this.reconfiguration = member.components.reconfiguration(term, proposals);
    this.comparison = member.components.comparison(member, replication);
    this.view = member.view;
    this.heartbeatDueNanos = member.nowNanos;
    this.commitNanos = member.nowNanos;
  }

  /** Appends the first entry of the term, which lets the leader commit (thesis 3.6.2, 6.4). */
  void begin() {
    clock.start(member.log.lastStampMillis(), member.nowNanos);
    proposals.appendEmpty();
    replicate();
  }

  @Override
  RoleName name() {
    return RoleName.LEADER;
  }

  @Override
  NodeId knownLeader() {
    return member.self;
  }

  @Override
  boolean hasActiveLeader() {
    return replication.quorumSilenceNanos() < member.electionNanosMin;
  }

  @Override
  long firstIndexOfTerm() {
    return term.firstIndex();
  }

  @Override
  int proposalsInflight() {
    return proposals.open();
  }

  @Override
  long clusterTimeMillis() {
    return clock.millis();
  }

  /** Called at the start of each step. {@code gapNanos} is the time since the previous step. */
  void advance(long gapNanos) {
    clock.advanceTo(member.nowNanos, canRenewLeases());
    stepDown.advance(gapNanos);
  }

  /**
   * Whether clients can renew their leases. Renewals are impossible until an entry of this term is
   * applied. They are also impossible while no entry can be committed, for example because the
   * disks of a majority are full.
   */
  private boolean canRenewLeases() {
    if (member.log.committed() == member.log.lastIndex()) {
      commitNanos = member.nowNanos;
    }
    return member.log.applied() >= term.firstIndex()
        && member.since(commitNanos) <= member.electionNanosMax;
  }

  @Override
  void propose(List<Input.Proposal> wanted) {
    if (transfer.pending()) {
      member.refuse(wanted, new Outcome.NotLeader(null));
      return;
    }
    proposals.propose(wanted);
    replicate();
  }

  @Override
  void read(long ticket) {
    reads.read(ticket);
  }

  @Override
  void transfer(@Nullable NodeId to, TransferCause cause) {
    transfer.begin(to, cause);
  }

  @Override
  void change(Input.ChangeMembership wanted) {
    if (transfer.pending()) {
      member.answer(wanted.ticket(), new ChangeOutcome.NotLeader(null));
      return;
    }
    if (reconfiguration.change(wanted.ticket(), wanted.change(), wanted.known())) {
      replicate();
    }
  }

  @Override
  void logFlushed() {
    disks.endStall();
    advanceCommit();
  }

  @Override
  void logRead(long from, List<Entry> entries) {
    replication.logRead(from, entries);
  }

  @Override
  void snapshotSent(NodeId to, long index, boolean delivered) {
    Peer peer = replication.peer(to);
    if (peer != null) {
      replication.snapshotSent(peer, index, delivered);
    }
  }

  @Override
  long replicatedTo() {
    long lowest = Long.MAX_VALUE;
    for (Peer peer : replication.peers()) {
      lowest = Math.min(lowest, peer.progress.match());
    }
    return lowest;
  }

  @Override
  long wantedFrom() {
    return replication.wantedFrom();
  }

  void appended(NodeId from, Message.Appended message) {
    Peer peer = contacted(from, message.round());
    replication.appended(peer, message);
    peer.catchUp.answered(peer.progress.match(), member.log.lastIndex(), member.nowNanos);
    advanceCommit();
    disks.acknowledged();
    sendCommitIfIdle();
    reads.answered();
    transfer.sendTimeoutNow();
  }

  void rejected(NodeId from, Message.AppendRejected message) {
    replication.rejected(contacted(from, message.round()), message);
    reads.answered();
  }

  void heartbeatAnswered(NodeId from, Message.HeartbeatReply message) {
    Peer peer = contacted(from, message.round());
    replication.resendIfStalled(peer);
    peer.catchUp.answered(peer.progress.match(), member.log.lastIndex(), member.nowNanos);
    reads.answered();
  }

  @Override
  void stateHashed(StateDigest own) {
    comparison.hashed(own);
  }

  void stateReported(NodeId from, StateDigest theirs) {
    Peer peer = replication.peer(from);
    if (peer != null) {
      comparison.reported(peer, theirs);
    }
  }

  @Override
  int membersDiverged() {
    int diverged = 0;
    for (Peer peer : replication.peers()) {
      diverged += peer.diverged ? 1 : 0;
    }
    return diverged;
  }

  void readIndexRequested(NodeId from, Message.ReadIndex message) {
    reads.requested(peer(from), message);
  }

  /** Reports that this leader is about to step down; see {@link StepDownPolicy#laterTerm}. */
  void sawLaterTerm(NodeId from, long later, boolean transferred) {
    member.outbox.add(
        new Effect.SteppedDown(member.term(), stepDown.laterTerm(from, later, transferred)));
  }

  /** Returns false if this leader must step down. */
  boolean tick() {
    transfer.tick();
    String reason = stepDown.tick();
    if (reason != null) {
      member.outbox.add(new Effect.SteppedDown(member.term(), reason));
      return false;
    }
    comparison.tick();
    updateMembers();
    if (member.since(heartbeatDueNanos) >= 0) {
      heartbeatDueNanos = member.nowNanos + member.heartbeatNanos;
      reads.heartbeat();
      transfer.sendTimeoutNow();
    } else {
      replication.sendCommit();
    }
    long due = member.applying.nextDueMillis();
    long idleMillis = member.options.idleStampMillis();
    if (!transfer.pending()) {
      if (clock.stampDue(member.log, due, idleMillis)) {
        proposals.appendEmpty();
        clock.stamped(member.log.lastIndex());
        replicate();
      }
      if (stepDown.probeDue()) {
        proposals.appendEmpty();
        disks.probed();
        replicate();
      }
      if (reconfiguration.promote()) {
        replicate();
      }
    }
    return true;
  }

  @Override
  void close() {
    proposals.close();
    reconfiguration.close();
    reads.close();
  }

  private void replicate() {
    updateMembers();
    replication.broadcast();
  }

  private void advanceCommit() {
    if (!replication.advanceCommit()) {
      return;
    }
    commitNanos = member.nowNanos;
    member.undecided.committed();
    proposals.committed();
    reconfigure();
    member.applying.advance();
    reads.startIfDue();
    sendCommitIfIdle();
  }

  /**
   * Continues the membership change in progress. A new leader may find a joint membership that was
   * committed before its term. It then ends joint consensus.
   */
  private void reconfigure() {
    boolean changing = member.view.changing();
    member.updateView();
    updateMembers();
    if (!changing) {
      return;
    }
    if (reconfiguration.committed()) {
      replicate();
    }
    replication.sendCommit();
    if (reconfiguration.removed()) {
      stepDown.removed();
    }
  }

  private void updateMembers() {
    if (!view.equals(member.view)) {
      view = member.view;
      replication.reconfigure();
      comparison.reconfigure();
    }
  }

  /**
   * Sends the commit index if all entries are committed. Otherwise later messages will contain it.
   */
  private void sendCommitIfIdle() {
    if (member.log.committed() == member.log.lastIndex()) {
      replication.sendCommit();
    }
  }

  private Peer peer(NodeId sender) {
    return Invariant.present(replication.peer(sender), "only messages of peers are accepted");
  }

  private Peer contacted(NodeId from, long round) {
    Peer peer = peer(from);
    peer.lastContactNanos = member.nowNanos;
    peer.answered = true;
    peer.round = Math.max(peer.round, round);
    return peer;
  }
}
