package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.core.Role.Candidate;
import io.lockstep.raft.core.Role.PreCandidate;
import java.util.List;
import java.util.function.Consumer;

/**
 * The Raft protocol of one node, as a function from inputs to effects: the same initial state and
 * the same inputs always give the same effects. Not thread-safe.
 *
 * <p>This class compares the terms of messages (thesis 3.3, figure 3.1 Rules for Servers), and
 * delegates everything else to the node's {@link Role} and the other parts.
 */
public class RaftCore {
  private final RaftContext member;
  private final LeaderElection elections;
  private final RoleTransitions roles;

  /** The start of the last step at which term and vote were durable. */
  private long durableNanos;

  /** Starts as a follower; a lone voter campaigns at its first {@link Input.Tick}. */
  public RaftCore(CoreStart start) {
    this(start, new ComponentFactory());
  }

  /** Starts with components that a test has replaced. */
  RaftCore(CoreStart start, ComponentFactory rules) {
    this.member = new RaftContext(start, rules);
    this.elections = rules.elections(member, start.seed());
    this.roles = new RoleTransitions(member, elections);
    if (member.alone()) {
      elections.expireTimer();
    }
  }

  /**
   * Processes one input.
   *
   * @param nowNanos the node's monotonic clock. If more than the minimum election timeout has
   *     passed since the last call, the process was paused. A follower then restarts its election
   *     timeout, because messages from the leader may still be waiting
   * @return the effects to carry out, in order; the caller owns the list
   */
  public List<Effect> step(long nowNanos, Input input) {
    advanceTo(nowNanos);
    switch (input) {
      case Input.Tick _ -> tick();
      case Input.Received received -> receive(received.from(), received.message());
      case Input.PeerGone gone -> peerGone(gone.peer());
      case Input.Propose propose -> propose(propose.proposals());
      case Input.Read read -> read(read.ticket());
      case Input.TransferLeadership transfer -> role().transfer(transfer.to(), transfer.cause());
      case Input.ChangeMembership change -> role().change(change);
      case Input.LogFlushed flushed -> {
        member.log.flushed(flushed.leaderTerm(), flushed.upTo());
        role().logFlushed();
      }
      case Input.HardStateFlushed flushed -> hardStateFlushed(flushed.hardState());
      case Input.LogRead read -> logRead(read.from(), read.entries());
      case Input.Applied applied -> {
        member.applying.applied(applied.index(), applied.nextDueMillis());
        member.confirmedReads.release();
        member.log.evictUpTo(Math.min(member.log.applied(), role().replicatedTo()));
      }
      case Input.StateHashed hashed -> {
        member.stateCheck.hashed(hashed.checkpoint());
        role().stateHashed(hashed.checkpoint());
      }
      case Input.SnapshotStored stored ->
          member.snapshots.stored(stored.meta(), stored.tooManySegments(), role().wantedFrom());
      case Input.DiskShort _ -> member.snapshots.diskShort();
      case Input.SnapshotReceived received -> snapshotReceived(received);
      case Input.SnapshotSent sent -> snapshotSent(sent);
      case Input.SnapshotRestored restored -> snapshotRestored(restored);
    }
    return member.outbox.take();
  }

  /** The current status of this node. */
  public RaftStatus status() {
    RaftLog log = member.log;
    Role role = role();
    return new RaftStatus(
        member.self,
        role.name(),
        member.term(),
        role.knownLeader(),
        log.start().index() + 1,
        log.last(),
        log.flushed(),
        log.committed(),
        log.applied(),
        role.clusterTimeMillis(),
        roles.leaderChanges(),
        role.firstIndexOfTerm(),
        member.roundsConfirmed,
        member.leaseReads,
        role.proposalsInflight(),
        member.confirmedReads.confirmed().nanos(),
        member.confirmedReads.confirmed().clusterTimeMillis(),
        member.membership(),
        member.repair.active(),
        member.stateCheck.agreement(role.membersDiverged()));
  }

  private void advanceTo(long nowNanos) {
    long gap = nowNanos - member.nowNanos;
    Invariant.check(gap >= 0, "a monotonic clock never goes back", nowNanos, member.nowNanos);
    member.nowNanos = nowNanos;
    if (member.outbox.durable()) {
      durableNanos = nowNanos;
    }
    if (role() instanceof Leader leader) {
      leader.advance(gap);
    } else if (gap > member.electionNanosMin && !member.alone()) {
      elections.restartTimer();
    }
  }

  private Role role() {
    return roles.role();
  }

  private void tick() {
    member.undecided.tick();
    member.updateView();
    if (role() instanceof Leader leader) {
      if (!leader.tick()) {
        roles.becomeFollower(member.term());
      }
    } else if (elections.timedOut() && !member.snapshots.restoring() && !storesVote()) {
      roles.timedOut();
    } else if (role() instanceof Follower follower) {
      follower.reads().tick();
    }
  }

  /** An election does not time out while it waits for this node's own disk. */
  private boolean storesVote() {
    return !member.outbox.durable() && role().knownLeader() == null;
  }

  private void peerGone(NodeId peer) {
    if (role() instanceof Follower follower
        && follower.leader().equals(peer)
        && elections.mayCampaignEarly()) {
      follower.leaderGone();
      elections.campaignSoon(peer);
    }
  }

  private void propose(List<Input.Proposal> proposals) {
    if (member.stateCheck.isTrusted()) {
      role().propose(proposals);
    } else {
      member.refuse(proposals, new Outcome.NotLeader(null));
    }
  }

  private void read(long ticket) {
    if (member.stateCheck.isTrusted()) {
      role().read(ticket);
    } else {
      member.complete(ticket, new Outcome.NotLeader(null));
    }
  }

  /** A candidate's own vote counts once it is durable. */
  private void hardStateFlushed(HardState hardState) {
    member.outbox.flushed(hardState);
    if (member.outbox.durable() && role().knownLeader() == null) {
      elections.extendTimer(member.since(durableNanos));
    }
    if (role() instanceof Candidate candidate && member.outbox.durable()) {
      roles.voted(candidate.votes.record(member.self, true));
    }
  }

  /** Ignores entries that were read before a truncation removed them. */
  private void logRead(long from, List<Entry> entries) {
    EntryId last = entries.getLast().id();
    if (last.index() > member.log.start().index() && !member.log.holds(last)) {
      return;
    }
    member.applying.logRead(from, entries);
    role().logRead(from, entries);
  }

  /** Treats a snapshot like a message from the leader. Ignores a snapshot from an earlier term. */
  private void snapshotReceived(Input.SnapshotReceived received) {
    if (received.term() < member.term()) {
      return;
    }
    if (received.term() > member.term()) {
      roles.adoptTerm(received.from(), received.term(), false);
    }
    roles.leaderContacted(received.from());
    member.snapshots.received(received.meta());
  }

  private void snapshotSent(Input.SnapshotSent sent) {
    if (sent.term() == member.term()) {
      role().snapshotSent(sent.to(), sent.index(), sent.delivered());
    }
  }

  private void snapshotRestored(Input.SnapshotRestored restored) {
    long index = restored.meta().last().index();
    member.snapshots.restored(restored.meta(), restored.nextDueMillis());
    member.undecided.restored(index);
    member.updateView();
    elections.restartTimer();
    member.confirmedReads.release();
    role().snapshotRestored(index);
  }

  private void receive(NodeId from, Message message) {
    if (!accepts(from, message)) {
      return;
    }
    if (message.term() > member.term() && raisesTerm(message)) {
      roles.adoptTerm(
          from, message.term(), message instanceof Message.Vote vote && vote.transfer());
    }
    switch (message) {
      case Message.PreVote request -> elections.preVoteRequested(role(), from, request);
      case Message.Vote request -> elections.voteRequested(role(), from, request);
      case Message.Append append -> append(from, append);
      case Message.Heartbeat heartbeat -> heartbeat(from, heartbeat);
      case Message.Committed committed -> committed(from, committed);
      case Message.ReadIndex request -> readIndexRequested(from, request);
      case Message.PreVoteReply reply -> preVoteAnswered(from, reply);
      case Message.VoteReply reply -> voteAnswered(from, reply);
      case Message.Appended reply -> toLeader(reply, leader -> leader.appended(from, reply));
      case Message.AppendRejected reply -> toLeader(reply, leader -> leader.rejected(from, reply));
      case Message.HeartbeatReply reply ->
          toLeader(reply, leader -> leader.heartbeatAnswered(from, reply));
      case Message.ReadIndexReply reply ->
          fromLeader(from, reply, follower -> follower.readIndexReplied(reply));
      case Message.ReadIndexRefused refusal ->
          fromLeader(from, refusal, follower -> follower.reads().refused(refusal));
      case Message.TimeoutNow order -> fromLeader(from, order, _ -> timeoutNow());
      case Message.StateReport report ->
          toLeader(report, leader -> leader.stateReported(from, report.checkpoint()));
      case Message.StateVerdict found ->
          fromLeader(
              from, found, _ -> member.stateCheck.recordVerdict(found.verdict(), found.majority()));
    }
  }

  private void timeoutNow() {
    if (!member.snapshots.restoring()) {
      roles.timeoutNow();
    }
  }

  /**
   * Whether this node accepts the message. If the sender is not one of its peers, it accepts only
   * messages that leaders and candidates send: its log may not yet include the entry that added the
   * sender (thesis 4.1).
   */
  private boolean accepts(NodeId from, Message message) {
    if (member.view.peers().contains(from)) {
      return true;
    }
    return switch (message) {
      case Message.PreVote _,
          Message.Vote _,
          Message.Append _,
          Message.Heartbeat _,
          Message.Committed _ ->
          !from.equals(member.self);
      case Message.TimeoutNow _,
          Message.ReadIndexReply _,
          Message.ReadIndexRefused _,
          Message.StateVerdict _ ->
          from.equals(role().knownLeader());
      case Message.PreVoteReply _,
          Message.VoteReply _,
          Message.Appended _,
          Message.AppendRejected _,
          Message.HeartbeatReply _,
          Message.StateReport _,
          Message.ReadIndex _ ->
          false;
    };
  }

  /** Processes a message of the current term if this node is the leader. */
  private void toLeader(Message message, Consumer<Leader> receiver) {
    if (message.term() == member.term() && role() instanceof Leader leader) {
      receiver.accept(leader);
    }
  }

  /** Processes a message of this term if it is from the leader that this node follows. */
  private void fromLeader(NodeId from, Message message, Consumer<Follower> receiver) {
    if (message.term() == member.term()
        && role() instanceof Follower follower
        && follower.leader().equals(from)) {
      receiver.accept(follower);
    }
  }

  /**
   * Whether this node adopts the later term of a message (thesis 3.3). It ignores the term of a
   * pre-vote request and of a granted pre-vote reply, because that term has not begun (9.6). It
   * also ignores the term of a candidate that would disturb an active leader (4.2.3).
   */
  private boolean raisesTerm(Message message) {
    if (message instanceof Message.Vote request) {
      return request.transfer() || !elections.ignoresCandidates(role());
    }
    return !(message instanceof Message.PreVote)
        && !(message instanceof Message.PreVoteReply(long _, boolean granted) && granted);
  }

  /** Answers a leader of an earlier term with round 0, because rounds are counted per term. */
  private void append(NodeId from, Message.Append message) {
    if (message.term() < member.term()) {
      Message answer =
          new Message.AppendRejected(member.term(), message.previous(), EntryId.NONE, 0);
      member.send(from, answer);
    } else {
      roles.leaderContacted(from).append(message);
    }
  }

  private void heartbeat(NodeId from, Message.Heartbeat message) {
    if (message.term() < member.term()) {
      member.send(from, new Message.HeartbeatReply(member.term(), 0));
    } else {
      roles.leaderContacted(from).heartbeat(message);
    }
  }

  /**
   * Ignores a message of an earlier term. The leader of that term learns the new term from the
   * reply to its next heartbeat.
   */
  private void committed(NodeId from, Message.Committed message) {
    if (message.term() == member.term()) {
      roles.leaderContacted(from).committed(message.commit());
    }
  }

  private void readIndexRequested(NodeId from, Message.ReadIndex request) {
    if (role() instanceof Leader leader && request.term() == member.term()) {
      leader.readIndexRequested(from, request);
    } else {
      member.send(
          from,
          new Message.ReadIndexRefused(member.term(), request.startNumber(), request.readId()));
    }
  }

  /**
   * Counts a pre-vote reply. A refusal carries the voter's term. A granted reply carries the term
   * of the request, which is this node's term plus one.
   */
  private void preVoteAnswered(NodeId from, Message.PreVoteReply reply) {
    boolean current = reply.term() == member.term() + (reply.granted() ? 1 : 0);
    if (current && role() instanceof PreCandidate candidate) {
      roles.preVoted(candidate.votes.record(from, reply.granted()));
    }
  }

  private void voteAnswered(NodeId from, Message.VoteReply reply) {
    Votes votes = role().votesOfTerm();
    if (reply.term() == member.term() && votes != null) {
      roles.voted(votes.record(from, reply.granted()));
    }
  }
}
