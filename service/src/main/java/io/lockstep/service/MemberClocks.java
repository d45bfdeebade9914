package io.lockstep.service;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the wall clocks of the other members, as NTP does: a member has read its clock between this
 * node's query and the arrival of the answer. So a slow link or a pause makes a reading less exact,
 * but never wrong. Thread-safe.
 */
final class MemberClocks {
  /** How long a reading stays valid. */
  private static final long CURRENT_MILLIS = 5_000;

  private final CoordinatorParts parts;
  private final long startNanos;
  private final ConcurrentHashMap<NodeId, Reading> readings = new ConcurrentHashMap<>();

  /** The bounds of a clock, as differences from this node's monotonic clock in milliseconds. */
  record Bounds(long min, long max) {
    static Bounds exactly(long offset) {
      return new Bounds(offset, offset);
    }

    /** Returns the value within these bounds that is nearest to {@code offset}. */
    long nearest(long offset) {
      return Math.clamp(offset, min, max);
    }
  }

  /** An answer, and this node's monotonic clock at its arrival. */
  record Reading(ServiceMessage.ClockAnswer answer, long arrivedMillis) {
    /** The member's own wall clock. */
    Bounds clock() {
      return boundsOf(answer.ownMillis());
    }

    /** The cluster's wall time; null if the member does not know it. */
    @Nullable Bounds agreed() {
      return answer.agreedMillis() == 0 ? null : boundsOf(answer.agreedMillis());
    }

    private Bounds boundsOf(long wallMillis) {
      return new Bounds(wallMillis - arrivedMillis, wallMillis - answer.id());
    }
  }

  MemberClocks(CoordinatorParts parts) {
    this.parts = parts;
    this.startNanos = parts.clock().nanoTime();
  }

  /** This node's monotonic clock, which begins at 0. */
  long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime() - startNanos);
  }

  /** Sends a query to each of these members, except this node. */
  void ask(List<NodeId> members) {
    Bytes query =
        ServiceCodec.encode(new ServiceMessage.ClockQuery(parts.startNumber(), monotonicMillis()));
    for (NodeId member : members) {
      if (!member.equals(parts.self())) {
        parts.transport().sendService(member, query);
      }
    }
  }

  /** Answers the query of another member. */
  void answer(NodeId to, ServiceMessage.ClockQuery query, long own, OptionalLong agreed) {
    var answer =
        new ServiceMessage.ClockAnswer(query.startNumber(), query.id(), own, agreed.orElse(0));
    parts.transport().sendService(to, ServiceCodec.encode(answer));
  }

  /** Keeps an answer, unless it is for another run of this node, or a newer one has arrived. */
  void arrived(NodeId from, ServiceMessage.ClockAnswer answer) {
    long now = monotonicMillis();
    if (answer.startNumber() == parts.startNumber() && answer.id() <= now) {
      readings.merge(
          from,
          new Reading(answer, now),
          (last, next) -> next.answer().id() > last.answer().id() ? next : last);
    }
  }

  /** The reading of a member if it is still valid; else null. */
  @Nullable Reading of(NodeId member) {
    Reading last = readings.get(member);
    return last != null && monotonicMillis() - last.arrivedMillis() < CURRENT_MILLIS ? last : null;
  }
}
