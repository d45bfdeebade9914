package io.lockstep.etcd.grpc;

import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdException;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.StepwiseWalk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Ends the calls of one event loop at their deadline. Also ends streams when the node stops, or
 * when it has no leader and the client requires one. Owned by the loop.
 */
final class OpenCalls {
  /** As in etcd, a stream survives an election that takes less time. */
  private static final long LEADERLESS_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  private static final EtcdError NO_LEADER = EtcdError.of(RequestRefusal.NO_LEADER);
  private static final EtcdError STOPPED = EtcdError.of(RequestRefusal.SHUTTING_DOWN);

  private record Entry(GrpcCall call, long deadlineNanos, boolean endsWithoutLeader) {}

  private final Coordinator coordinator;
  private final Map<GrpcCall, Entry> entries = new HashMap<>();
  private final StepwiseWalk<Entry> walk;
  private long leaderSeenNanos;

  OpenCalls(HttpLoop loop, Coordinator coordinator) {
    this.coordinator = coordinator;
    this.leaderSeenNanos = coordinator.clock().nanoTime();
    this.walk = new StepwiseWalk<>(entries::values, loop::later);
    loop.onSweep(this::sweep);
    loop.onClosing(() -> abort(entry -> entry.call().isStream(), STOPPED));
  }

  /** Adds a new call. Throws {@link EtcdException} if it must end at once. */
  void add(GrpcCall call, long timeoutNanos, boolean requiresLeader) {
    if (timeoutNanos == 0) {
      throw new EtcdException(GrpcErrors.DEADLINE);
    }
    long now = coordinator.clock().nanoTime();
    // Followers notice a killed leader at once, just when its clients open their streams again.
    if (requiresLeader && (call.isStream() ? hasLostLeader(now) : !hasLeader())) {
      throw new EtcdException(NO_LEADER);
    }
    if (call.isStream()) {
      call.exchange().onDismissal(() -> call.abort(STOPPED));
    }
    if (call.isStream() || timeoutNanos != GrpcTimeout.NONE_NANOS) {
      entries.put(call, new Entry(call, now + timeoutNanos, requiresLeader && call.isStream()));
    }
  }

  void remove(GrpcCall call) {
    entries.remove(call);
  }

  private boolean hasLeader() {
    return coordinator.status().leader() != null;
  }

  /** Whether this node has been without a leader for longer than an election takes. */
  private boolean hasLostLeader(long nowNanos) {
    if (hasLeader()) {
      leaderSeenNanos = nowNanos;
    }
    return nowNanos - leaderSeenNanos > LEADERLESS_NANOS_MAX;
  }

  private void sweep(long nowNanos) {
    boolean leaderless = hasLostLeader(nowNanos);
    walk.start(entry -> check(entry, nowNanos, leaderless));
  }

  private void check(Entry entry, long nowNanos, boolean leaderless) {
    GrpcCall call = entry.call();
    if (!entries.containsKey(call)) {
      return;
    }
    if (call.exchange().isOver()) {
      remove(call);
    } else if (nowNanos - entry.deadlineNanos() >= 0) {
      call.abort(GrpcErrors.DEADLINE);
    } else if (leaderless && entry.endsWithoutLeader()) {
      call.abort(NO_LEADER);
    }
  }

  private void abort(Predicate<Entry> chosen, EtcdError error) {
    List<Entry> ending = entries.values().stream().filter(chosen).toList();
    ending.forEach(entry -> entry.call().abort(error));
  }
}
