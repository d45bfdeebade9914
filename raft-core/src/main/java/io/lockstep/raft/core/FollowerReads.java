package io.lockstep.raft.core;

import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A follower's side of linearizable reads (thesis 6.4). It requests a read index from the leader
 * for all reads that have arrived. Reads that arrive later need another request. It is sent at once
 * if {@link ReadOverlap} allows that, and otherwise after the reply or after a heartbeat interval.
 * So a slow link or a lost message only delays reads.
 *
 * <p>A request is never resent on behalf of later reads. The reply to the first copy could carry an
 * index that misses a write that those reads must see. Instead, each request has a new id, and a
 * reply confirms all reads that arrived before its request was sent.
 */
final class FollowerReads {
  /**
   * The maximum number of unanswered requests. At this limit, the oldest request is abandoned: its
   * reads move to the new request, and its reply is ignored.
   */
  private static final int OPEN_MAX = 64;

  private final RaftContext member;
  private final NodeId leader;

  /** The requests without a reply, oldest first. */
  private final ArrayDeque<Request> open = new ArrayDeque<>();

  /** The tickets of the reads that wait for the next request. */
  private List<Long> waiting = new ArrayList<>();

  /** One request. {@code tickets} identifies the reads that arrived since the previous request. */
  private record Request(long readId, long sentNanos, List<Long> tickets) {}

  FollowerReads(RaftContext member, NodeId leader) {
    this.member = member;
    this.leader = leader;
  }

  void read(long ticket) {
    int awaited = awaited();
    if (member.readsFull(waiting.size() + awaited)) {
      member.complete(ticket, new Outcome.Overloaded());
      return;
    }
    waiting.add(ticket);
    if (awaited == 0 || ReadOverlap.allows(open.size(), member.since(member.readAskedNanos))) {
      sendRequest();
    }
  }

  void replied(Message.ReadIndexReply reply) {
    Request request = take(reply.startNumber(), reply.readId());
    if (request != null) {
      ConfirmedReads.Moment moment =
          new ConfirmedReads.Moment(request.sentNanos(), reply.clusterTimeMillis());
      member.confirmedReads.confirmed(reply.index(), moment, request.tickets());
      sendForWaiting();
    }
  }

  void refused(Message.ReadIndexRefused refusal) {
    Request request = take(refusal.startNumber(), refusal.readId());
    if (request != null) {
      member.completeAll(request.tickets(), new Outcome.NotLeader(null));
      sendForWaiting();
    }
  }

  /**
   * Sends a request in each heartbeat interval even without reads, to bound the staleness of this
   * node. If an earlier request is still unanswered and no reads are waiting, the interval is an
   * election timeout instead.
   */
  void tick() {
    boolean idle = waiting.isEmpty() && awaited() == 0 && !open.isEmpty();
    long pause = idle ? member.electionNanosMin : member.heartbeatNanos;
    if (member.since(member.readAskedNanos) >= pause) {
      sendRequest();
    }
  }

  /** Fails all pending reads, because this node no longer follows the leader. */
  void close() {
    // No lambda: the JVM would link it during the first election, and so delay the vote.
    for (Request request : open) {
      member.completeAll(request.tickets(), new Outcome.NotLeader(null));
    }
    member.completeAll(waiting, new Outcome.NotLeader(null));
    open.clear();
    waiting = new ArrayList<>();
  }

  /** The number of reads that wait for a reply. */
  private int awaited() {
    int reads = 0;
    for (Request request : open) {
      reads += request.tickets().size();
    }
    return reads;
  }

  /**
   * Removes the request with this id, and all earlier ones. Returns that request with the tickets
   * of all removed requests, or null if it is not pending.
   */
  private @Nullable Request take(long startNumber, long readId) {
    if (startNumber != member.startNumber
        || open.stream().noneMatch(request -> request.readId() == readId)) {
      return null;
    }
    List<Long> served = new ArrayList<>();
    Request taken;
    do {
      taken = open.remove();
      served.addAll(taken.tickets());
    } while (taken.readId() != readId);
    return new Request(readId, taken.sentNanos(), served);
  }

  private void sendForWaiting() {
    if (!waiting.isEmpty() && awaited() == 0) {
      sendRequest();
    }
  }

  private void sendRequest() {
    if (open.size() == OPEN_MAX) {
      waiting.addAll(open.remove().tickets());
    }
    Request request = new Request(member.nextReadId(), member.nowNanos, waiting);
    waiting = new ArrayList<>();
    open.add(request);
    member.readAskedNanos = member.nowNanos;
    member.send(leader, new Message.ReadIndex(member.term(), member.startNumber, request.readId()));
  }
}
