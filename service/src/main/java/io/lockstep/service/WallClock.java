package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.watch.RevisionClock;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.MemberClocks.Bounds;
import io.lockstep.service.MemberClocks.Reading;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's wall time, which no minority of the voters can move.
 *
 * <p>The time advances with the monotonic clock. The leader sets it forward only as far as the
 * clocks of a majority are ahead, and back only as far as those of a majority are behind. With
 * three known clocks, that is their median. With two that disagree, the time continues between
 * them. The other members take the leader's time, and follow the majority while they have no
 * leader.
 *
 * <p>Only the service loop changes the time. Any thread may read it.
 */
final class WallClock {
  /** The latest time that the binary formats can store, which is in the year 2248. */
  private static final long MILLIS_MAX = 1L << 43;

  /**
   * A node uses its own clock while that is this near to the cluster's time, because it is more
   * exact than a reading over the network.
   */
  private static final long NEAR_MILLIS = 400;

  private static final long QUERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The interval between queries until the time is known. It is short because clients wait. */
  private static final long FIRST_QUERY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long UNKNOWN = Long.MIN_VALUE;

  private final CoordinatorParts parts;
  private final MemberReports reports;
  private final MemberClocks clocks;

  /** The cluster's time minus this node's monotonic clock. */
  private volatile long offsetMillis = UNKNOWN;

  WallClock(CoordinatorParts parts, MemberReports reports) {
    this.parts = parts;
    this.reports = reports;
    this.clocks = new MemberClocks(parts);
  }

  /** Milliseconds since 1970. Until the time {@link #isKnown}, this is the node's own clock. */
  long millis() {
    long own = ownMillis();
    if (offsetMillis == UNKNOWN || isOnlyVoter()) {
      return own;
    }
    long agreed = agreedMillis();
    return Math.abs(own - agreed) <= NEAR_MILLIS ? own : agreed;
  }

  /** Whether this node has learned the time since its start. */
  boolean isKnown() {
    return offsetMillis != UNKNOWN || isOnlyVoter();
  }

  /**
   * By how much the clock of a member is at least ahead of the cluster's time; negative if it is
   * behind. Returns 0 if one of the two is unknown.
   */
  long skewMillis(NodeId member) {
    if (member.equals(parts.self())) {
      return ownMillis() - millis();
    }
    Reading reading = clocks.of(member);
    if (reading == null || !isKnown()) {
      return 0;
    }
    long offset = millis() - clocks.monotonicMillis();
    return reading.clock().nearest(offset) - offset;
  }

  /** Whether this node has a valid reading of another member's clock. */
  boolean hasRead(NodeId member) {
    return clocks.of(member) != null;
  }

  /** Delays the result of a read until the time is known, because the reader may check a token. */
  ReadCallback delayUntilKnown(long deadlineNanos, ReadCallback callback) {
    return isKnown() ? callback : new DelayedRead(deadlineNanos, callback);
  }

  /** Reads the clocks of the members now, and again after each interval. */
  void run() {
    adjust();
    clocks.ask(parts.raft().status().membership().members());
    parts.service().executeAfter(isKnown() ? QUERY_NANOS : FIRST_QUERY_NANOS, this::run);
  }

  /** Answers the query of a member. Callable from any thread. */
  void queried(NodeId from, ServiceMessage.ClockQuery query) {
    OptionalLong agreed =
        offsetMillis == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(agreedMillis());
    clocks.answer(from, query, ownMillis(), agreed);
  }

  /** Takes the answer of a member. Callable from any thread. */
  void answered(NodeId from, ServiceMessage.ClockAnswer answer) {
    clocks.arrived(from, answer);
    parts.service().execute(this::adjust);
  }

  private void adjust() {
    RaftStatus status = parts.raft().status();
    NodeId leader = status.leader();
    Bounds ofLeader = leader == null ? null : agreedAt(leader);
    if (ofLeader != null) {
      offsetMillis = ofLeader.nearest(offsetMillis);
      return;
    }
    long offset = offsetMillis == UNKNOWN ? offsetOfAnyMember(status) : offsetMillis;
    // Before a node has read its disk, it has the term 0 and may not know the present voters.
    Bounds majority = status.term() == 0 ? null : majorityBounds(status.membership().voters());
    if (majority != null) {
      offset = majority.nearest(offset == UNKNOWN ? offsetOfState() : offset);
    }
    offsetMillis = offset;
  }

  /**
   * A majority of the voters' clocks is not before the lower bound, and a majority is not after the
   * upper bound. Null if no majority is known.
   */
  private @Nullable Bounds majorityBounds(List<NodeId> voters) {
    List<Bounds> known = voters.stream().map(this::clockOf).filter(Objects::nonNull).toList();
    int majority = voters.size() / 2 + 1;
    if (known.size() < majority) {
      return null;
    }
    long[] mins = known.stream().mapToLong(Bounds::min).sorted().toArray();
    long[] maxes = known.stream().mapToLong(Bounds::max).sorted().toArray();
    return new Bounds(mins[known.size() - majority], maxes[majority - 1]);
  }

  /** A member of the previous release answers no query, so it counts as agreeing with this node. */
  private @Nullable Bounds clockOf(NodeId voter) {
    if (voter.equals(parts.self()) || isOfPreviousRelease(voter)) {
      return Bounds.exactly(ownMillis() - clocks.monotonicMillis());
    }
    Reading reading = clocks.of(voter);
    return reading == null ? null : reading.clock();
  }

  private boolean isOfPreviousRelease(NodeId member) {
    MemberReport report = reports.current(member);
    return report != null && report.levelMax() < Level.ELEVENTH;
  }

  private @Nullable Bounds agreedAt(NodeId member) {
    Reading reading = clocks.of(member);
    return reading == null ? null : reading.agreed();
  }

  /** A node that starts continues the time of a member that has kept running. */
  private long offsetOfAnyMember(RaftStatus status) {
    return status.membership().members().stream()
        .map(this::agreedAt)
        .filter(Objects::nonNull)
        .mapToLong(Bounds::min)
        .max()
        .orElse(UNKNOWN);
  }

  /** After a stop of all members, the last time in the log is the only one that was agreed. */
  private long offsetOfState() {
    KvView view = parts.views().get();
    RevisionClock clock = view.events().clock();
    long last = clock.isSet() ? clock.wallMillisAt(view.clusterTimeMillis()) : 0;
    return last - clocks.monotonicMillis();
  }

  private boolean isOnlyVoter() {
    RaftStatus status = parts.raft().status();
    List<NodeId> voters = status.membership().voters();
    return status.isLeader() && voters.size() == 1 && voters.contains(parts.self());
  }

  private long agreedMillis() {
    return Math.clamp(clocks.monotonicMillis() + offsetMillis, 1, MILLIS_MAX);
  }

  private long ownMillis() {
    return Math.clamp(parts.wallMillis().getAsLong(), 1, MILLIS_MAX);
  }

  private final class DelayedRead implements ReadCallback {
    private final long deadlineNanos;
    private final ReadCallback callback;

    DelayedRead(long deadlineNanos, ReadCallback callback) {
      this.deadlineNanos = deadlineNanos;
      this.callback = callback;
    }

    @Override
    public void current() {
      if (isKnown()) {
        callback.current();
      } else if (parts.clock().nanoTime() - deadlineNanos >= 0) {
        callback.refused(RequestRefusal.NO_LEADER);
      } else {
        parts.service().executeAfter(FIRST_QUERY_NANOS, this::current);
      }
    }

    @Override
    public void refused(RequestRefusal refusal) {
      callback.refused(refusal);
    }
  }
}
