package io.lockstep.service;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.node.ChangeCompletion;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Membership changes and leadership transfers that clients request on any node. Each is sent to the
 * leader once. The outcome of a change is unknown if no answer arrives by the deadline, or if the
 * connection to the leader is closed. Thread-safe.
 */
final class MembershipRequests {
  private final CoordinatorParts parts;
  private final Sweeper sweeper;
  private final AtomicLong ids = new AtomicLong();
  private final ConcurrentHashMap<Long, Sent> sent = new ConcurrentHashMap<>();

  private record Sent(NodeId to, ChangeCompletion completion) {}

  MembershipRequests(CoordinatorParts parts, Sweeper sweeper) {
    this.parts = parts;
    this.sweeper = sweeper;
  }

  /** Requests a change. {@code completion} receives the outcome once, on any thread. */
  void change(MembershipChange change, long deadlineNanos, ChangeCompletion completion) {
    RaftStatus status = parts.raft().status();
    NodeId leader = status.leader();
    if (leader == null) {
      completion.answered(new ChangeOutcome.NotLeader(null));
      return;
    }
    long id = ids.incrementAndGet();
    PendingChange pending = new PendingChange(id, deadlineNanos, completion);
    sweeper.add(pending);
    if (status.isLeader()) {
      parts.raft().changeMembership(change, parts.contacts().get(), pending);
    } else {
      sent.put(id, new Sent(leader, pending));
      ServiceMessage request = new ServiceMessage.RequestChange(parts.startNumber(), id, change);
      if (!parts.transport().sendService(leader, ServiceCodec.encode(request))) {
        pending.answered(new ChangeOutcome.NotLeader(leader));
      }
    }
  }

  /** Another node has forwarded a change. The outcome is {@code NotLeader} on a follower. */
  void changeRequested(NodeId from, ServiceMessage.RequestChange request) {
    parts
        .raft()
        .changeMembership(
            request.change(),
            parts.contacts().get(),
            outcome ->
                parts
                    .transport()
                    .sendService(
                        from,
                        ServiceCodec.encode(
                            new ServiceMessage.ChangeAnswered(
                                request.startNumber(), request.id(), outcome))));
  }

  void changeAnswered(NodeId from, ServiceMessage.ChangeAnswered message) {
    Sent request = sent.get(message.id());
    if (request != null
        && request.to().equals(from)
        && message.startNumber() == parts.startNumber()) {
      request.completion().answered(message.outcome());
    }
  }

  /** A connection to {@code peer} was closed. Unanswered requests may or may not have arrived. */
  void disconnected(NodeId peer) {
    for (Map.Entry<Long, Sent> entry : sent.entrySet()) {
      if (entry.getValue().to().equals(peer)) {
        entry.getValue().completion().answered(new ChangeOutcome.Unknown());
      }
    }
  }

  /**
   * Transfers leadership to {@code to}, or to a member that the leader chooses if null.
   *
   * @param completion receives the new leader once; null if there is none by the deadline
   */
  void transfer(@Nullable NodeId to, long deadlineNanos, TransferCompletion completion) {
    RaftStatus status = parts.raft().status();
    NodeId leader = status.leader();
    if (leader == null) {
      completion.answered(null);
    } else if (leader.equals(to)) {
      completion.answered(leader);
    } else {
      requestTransfer(to);
      sweeper.add(now -> transferCompleted(leader, now - deadlineNanos >= 0, completion));
    }
  }

  /**
   * Requests the transfer. The leader sends no answer, because this node will see the new leader.
   */
  private void requestTransfer(@Nullable NodeId to) {
    RaftStatus status = parts.raft().status();
    NodeId leader = status.leader();
    if (status.isLeader()) {
      parts.raft().transferLeadership(to);
    } else if (leader != null) {
      ServiceMessage request =
          new ServiceMessage.RequestTransfer(parts.startNumber(), ids.incrementAndGet(), to);
      parts.transport().sendService(leader, ServiceCodec.encode(request));
    }
  }

  private boolean transferCompleted(NodeId before, boolean expired, TransferCompletion completion) {
    NodeId leader = parts.raft().status().leader();
    if (leader != null && !leader.equals(before)) {
      completion.answered(leader);
      return true;
    }
    if (expired) {
      completion.answered(null);
    }
    return expired;
  }

  /** A change without an outcome. Only the first outcome is reported. */
  private final class PendingChange implements ChangeCompletion, Sweeper.Task {
    private final long id;
    private final long deadlineNanos;
    private final ChangeCompletion completion;
    private final AtomicBoolean answered = new AtomicBoolean();

    PendingChange(long id, long deadlineNanos, ChangeCompletion completion) {
      this.id = id;
      this.deadlineNanos = deadlineNanos;
      this.completion = completion;
    }

    @Override
    public void answered(ChangeOutcome outcome) {
      if (answered.compareAndSet(false, true)) {
        sent.remove(id);
        completion.answered(outcome);
      }
    }

    @Override
    public boolean sweep(long nowNanos) {
      if (nowNanos - deadlineNanos >= 0) {
        answered(new ChangeOutcome.Unknown());
      }
      return answered.get();
    }
  }
}
