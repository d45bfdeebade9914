package io.lockstep.service;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.spi.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests that this node has forwarded to the leader and that have no answer. If the connection is
 * closed or the leader does not answer, the outcome is unknown. A request may be sent again only
 * after a definite refusal, or if the transport certainly did not send it. Thread-safe.
 */
final class PendingForwards {
  /** In this time a report tells this node of the pressure. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private record Sent(NodeId to, Submission submission) {}

  private final Transport transport;
  private final long startNumber;
  private final LongSupplier clock;
  private final AtomicLong ids = new AtomicLong();
  private final ConcurrentHashMap<Long, Sent> pending = new ConcurrentHashMap<>();

  private volatile long answeredRevision;

  PendingForwards(Transport transport, long startNumber, LongSupplier clock) {
    this.clock = clock;
    this.transport = transport;
    this.startNumber = startNumber;
  }

  /** Forwards a submission whose {@link Submission#begin} has returned true. */
  void send(NodeId leader, Submission submission) {
    long id = ids.incrementAndGet();
    submission.setForwardId(id);
    pending.put(id, new Sent(leader, submission));
    ServiceMessage message =
        new ServiceMessage.Forward(startNumber, id, submission.priority, submission.payload);
    if (!transport.sendService(leader, ServiceCodec.encode(message))
        && pending.remove(id) != null) {
      submission.allowRetry(RequestRefusal.NO_LEADER);
    }
  }

  /** The submission has a result, so a later answer is ignored. */
  void forget(long id) {
    pending.remove(id);
  }

  void answered(NodeId from, ServiceMessage.Answered message) {
    Submission submission = take(from, message.startNumber(), message.id());
    if (submission != null) {
      answeredRevision = message.applied().revision();
      submission.applied(message.applied().index(), message.applied(), message.timing());
    }
  }

  void refused(NodeId from, ServiceMessage.Refused message) {
    Submission submission = take(from, message.startNumber(), message.id());
    if (submission == null) {
      return;
    }
    switch (message.refusal()) {
      case NO_LEADER, SHUTTING_DOWN, DIVERGED -> submission.allowRetry(RequestRefusal.NO_LEADER);
      case OVERLOADED -> overloaded(submission);
      case NO_SPACE, TOO_LARGE, AUDIT_LOG_FULL, BEHIND, NOT_CONFIRMED, NOT_REACHED ->
          submission.refused(message.refusal());
    }
  }

  /** The leader may know of {@link MemoryPressure} before this node, so a large write waits. */
  private void overloaded(Submission submission) {
    if (MemoryPressure.isLarge(submission.priority, submission.payload.length())) {
      submission.pauseUntil(clock.getAsLong() + PAUSE_NANOS);
    } else {
      submission.refused(RequestRefusal.OVERLOADED);
    }
  }

  void unknown(NodeId from, ServiceMessage.OutcomeUnknown message) {
    Submission submission = take(from, message.startNumber(), message.id());
    if (submission != null) {
      submission.unknown();
    }
  }

  /** A connection to {@code peer} was closed. Unanswered requests may or may not have arrived. */
  void disconnected(NodeId peer) {
    for (Map.Entry<Long, Sent> entry : pending.entrySet()) {
      if (entry.getValue().to().equals(peer) && pending.remove(entry.getKey()) != null) {
        entry.getValue().submission().unknown();
      }
    }
  }

  /** Removes and returns the submission that an answer is for; null if none expects it. */
  private @Nullable Submission take(NodeId from, long start, long id) {
    if (start != startNumber) {
      return null;
    }
    Sent sent = pending.get(id);
    return sent != null && sent.to().equals(from) && pending.remove(id) != null
        ? sent.submission()
        : null;
  }

  /** The revision of the leader's latest answer. This node may not have applied it yet. */
  long answeredRevision() {
    return answeredRevision;
  }
}
