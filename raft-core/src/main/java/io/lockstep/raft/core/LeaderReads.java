package io.lockstep.raft.core;

import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's side of linearizable reads (thesis 6.4), in numbered rounds of heartbeats.
 *
 * <p>A read joins a round that starts after the read arrived. The round's read index is the commit
 * index at its start. The round is confirmed when a majority has answered a message of this round
 * or a later one in this term. This proves that no other leader had replaced this one when the
 * round started. A new leader starts rounds for reads only after it has committed an entry of its
 * term.
 *
 * <p>The request of a follower needs no round if that follower and the leader are a majority, as
 * with three voters. The request shows that the follower was in this term after its reads arrived,
 * and the leader is still in this term. So no other leader had replaced this one when these reads
 * arrived.
 *
 * <p>While the leader has a {@link LeaderLease}, no read needs a round.
 */
class LeaderReads {
  private final RaftContext member;
  private final Replication replication;
  private final LeaderLease lease;
  private final LeaderTerm term;

  /** The tickets of this node's reads that wait for the next round. */
  private List<Long> tickets = new ArrayList<>();

  /** The requests of followers that wait for the next round. */
  private List<Request> requests = new ArrayList<>();

  /** The rounds that wait for answers from a majority, oldest first. */
  private final ArrayDeque<Round> inFlight = new ArrayDeque<>();

  /** The number of the last round that was started. */
  private long lastRound;

  private record Request(NodeId from, Message.ReadIndex message) {}

  private record Round(
      long number,
      long index,
      ConfirmedReads.Moment start,
      List<Long> tickets,
      List<Request> requests) {
    boolean isEmpty() {
      return tickets.isEmpty() && requests.isEmpty();
    }
  }

  LeaderReads(LeaderTerm term, LeaderLease lease) {
    this.term = term;
    this.member = term.member();
    this.replication = term.replication();
    this.lease = lease;
  }

  void read(long ticket) {
    int open = tickets.size();
    for (Round round : inFlight) {
      open += round.tickets().size();
    }
    if (member.readsFull(open)) {
      member.complete(ticket, new Outcome.Overloaded());
      return;
    }
    if (servesByLease()) {
      member.confirmedReads.confirmed(member.log.committed(), moment(), List.of(ticket));
      return;
    }
    tickets.add(ticket);
    startIfDue();
  }

  void requested(Peer from, Message.ReadIndex message) {
    Request request = new Request(from.id, message);
    if (requests.size() >= member.options.requestsInflightMax()) {
      refuse(request);
      return;
    }
    if (servesByLease() || (mayServe() && replication.isQuorumWith(from))) {
      replication.sendCommit(from);
      answer(request, member.log.committed(), moment());
      return;
    }
    requests.add(request);
    startIfDue();
  }

  /** Starts a round if reads wait for one, unless {@link ReadOverlap} holds them back. */
  void startIfDue() {
    if ((tickets.isEmpty() && requests.isEmpty()) || !mayServe()) {
      return;
    }
    inFlight.removeIf(Round::isEmpty);
    Round latest = inFlight.peekLast();
    if (latest == null
        || ReadOverlap.allows(inFlight.size(), member.since(latest.start().nanos()))) {
      start();
    }
  }

  /** Sends a heartbeat. It repeats the latest round in flight, or starts one. */
  void heartbeat() {
    if (inFlight.isEmpty() && mayServe()) {
      start();
    } else {
      replication.heartbeat(lastRound);
    }
  }

  /** Confirms the rounds that a majority has answered. */
  void answered() {
    lease.answered();
    while (!inFlight.isEmpty() && replication.quorumRound() >= inFlight.element().number()) {
      confirm(inFlight.remove());
    }
    startIfDue();
  }

  /** Fails all pending reads, because this node is no longer the leader. */
  void close() {
    for (Round round : inFlight) {
      member.completeAll(round.tickets(), new Outcome.NotLeader(null));
      round.requests().forEach(this::refuse);
    }
    member.completeAll(tickets, new Outcome.NotLeader(null));
    requests.forEach(this::refuse);
    inFlight.clear();
  }

  boolean mayServe() {
    return term.hasCommitted();
  }

  /**
   * Whether the lease allows this leader to answer a read at once. The lease is checked at the time
   * of this step, which is not before the arrival of the read.
   */
  private boolean servesByLease() {
    boolean serves = mayServe() && lease.isValid();
    member.leaseReads += serves ? 1 : 0;
    return serves;
  }

  private void start() {
    lastRound++;
    lease.roundStarts(lastRound);
    inFlight.add(new Round(lastRound, member.log.committed(), moment(), tickets, requests));
    tickets = new ArrayList<>();
    requests = new ArrayList<>();
    replication.heartbeat(lastRound);
    answered();
  }

  private void confirm(Round round) {
    member.roundsConfirmed++;
    member.confirmedReads.confirmed(round.index(), round.start(), round.tickets());
    round.requests().forEach(request -> answer(request, round.index(), round.start()));
  }

  private ConfirmedReads.Moment moment() {
    return new ConfirmedReads.Moment(member.nowNanos, clusterTimeMillis());
  }

  /**
   * The leader's current cluster time. It is an upper bound: the cluster time of the last entry may
   * be lower.
   */
  long clusterTimeMillis() {
    return term.clock().millis();
  }

  private void answer(Request request, long index, ConfirmedReads.Moment moment) {
    Message.ReadIndex message = request.message();
    member.send(
        request.from(),
        new Message.ReadIndexReply(
            member.term(),
            message.startNumber(),
            message.readId(),
            index,
            member.log.lastIndex(),
            moment.clusterTimeMillis()));
  }

  private void refuse(Request request) {
    Message.ReadIndex message = request.message();
    member.send(
        request.from(),
        new Message.ReadIndexRefused(member.term(), message.startNumber(), message.readId()));
  }
}
