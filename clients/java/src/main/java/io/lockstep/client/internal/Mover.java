package io.lockstep.client.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Takes the client to another node when a crowded one asks for that. It leaves only after the other
 * node has responded.
 */
final class Mover {
  static final String MOVABLE = "Lockstep-Movable";
  private static final long PAUSE = Duration.ofMinutes(1).toNanos();

  /** The endpoints may not include the named nodes. */
  private static final long PAUSE_AFTER_FAILURE = Duration.ofMinutes(10).toNanos();

  private final Api api;
  private final Clock clock;
  private final AtomicLong allowedAt;
  private final AtomicInteger moves = new AtomicInteger();

  Mover(Api api) {
    this.api = api;
    this.clock = api.settings().clock();
    this.allowedAt = new AtomicLong(clock.nanos());
  }

  /** Adds the header that lets a node ask the client to move, if the client would. */
  void announce(Map<String, String> headers) {
    if (isMovable()) {
      headers.put(MOVABLE, "true");
    }
  }

  boolean isMovable() {
    return !api.settings().keepsOrder()
        && clock.nanos() - allowedAt.get() >= 0
        && api.routes.count() > 1;
  }

  /** A watch reconnects when this changes. */
  int moves() {
    return moves.get();
  }

  /** Reads the headers of a success. */
  void observe(ResponseStream response) {
    Optional<String> targets = response.header("Lockstep-Move");
    long before = allowedAt.get();
    if (targets.isPresent()
        && isMovable()
        && allowedAt.compareAndSet(before, clock.nanos() + PAUSE_AFTER_FAILURE)) {
      List<String> nodes = List.of(targets.get().split(",", -1));
      Optional<String> cluster = response.header("Lockstep-Cluster");
      api.threads.tasks.tryExecuteNow(() -> search(response.route, nodes, cluster));
    }
  }

  private void search(Route from, List<String> nodes, Optional<String> cluster) {
    List<Route> others = api.routes.except(from);
    Collections.shuffle(others);
    Route found =
        RouteSearch.first(
            api,
            others,
            probe ->
                nodes.contains(probe.header("Lockstep-Node").orElse(""))
                    && probe.header("Lockstep-Cluster").equals(cluster));
    if (found != null) {
      api.routes.moveTo(found);
      api.leader.forget(from);
      api.connections.closeIdleExcept(found);
      allowedAt.set(clock.nanos() + PAUSE);
      moves.incrementAndGet();
    }
  }
}
