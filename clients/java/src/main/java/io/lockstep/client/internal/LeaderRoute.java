package io.lockstep.client.internal;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Finds the route to the cluster's leader, which saves each write the hop through a follower. The
 * search runs in the background, so that a silent endpoint delays no call.
 */
final class LeaderRoute {
  /** A program that makes only a few writes would gain nothing from a search. */
  private static final int FORWARDED_WRITES_MIN = 16;

  private static final long SEARCH_PAUSE = Duration.ofSeconds(10).toNanos();

  /**
   * After {@link Mover} has moved the client, a longer gap between forwarded writes resets their
   * count. So a client that rarely writes stays with its new node.
   */
  private static final long WRITE_GAP_MAX = Duration.ofSeconds(1).toNanos();

  /** A member of a cluster. The endpoints could belong to two clusters with the same node names. */
  private record Member(String cluster, String node) {
    static Member of(ResponseStream response, String header) {
      return new Member(response.clusterId, response.header(header).orElse(""));
    }
  }

  private final Api api;
  private final Clock clock;
  private final AtomicReference<@Nullable Route> route = new AtomicReference<>();
  private final AtomicInteger forwardedWrites = new AtomicInteger();
  private final AtomicLong forwardedAt = new AtomicLong();
  private final AtomicLong searchAllowedAt;

  LeaderRoute(Api api) {
    this.api = api;
    this.clock = api.settings().clock();
    this.searchAllowedAt = new AtomicLong(clock.nanos());
  }

  /** Returns the leader's route if it is known, or else the given one. */
  Route orElse(Route other) {
    Route known = route.get();
    return known == null ? other : known;
  }

  /** Forgets the leader's route if it has the same endpoint as the failed route. */
  void forget(Route failed) {
    Route known = route.get();
    if (known != null && known.endpoint() == failed.endpoint()) {
      route.compareAndSet(known, null);
    }
  }

  /** Learns from the response to a write whether its node leads. */
  void observe(ResponseStream response) {
    Member leader = Member.of(response, "Lockstep-Leader");
    if (leader.equals(Member.of(response, "Lockstep-Node"))) {
      forwardedWrites.lazySet(0);
      return;
    }
    forget(response.route);
    long now = clock.nanos();
    if (api.mover.moves() > 0 && now - forwardedAt.getAndSet(now) > WRITE_GAP_MAX) {
      forwardedWrites.set(0);
    }
    if (forwardedWrites.updateAndGet(count -> Math.min(count + 1, FORWARDED_WRITES_MIN))
            == FORWARDED_WRITES_MIN
        && api.routes.count() > 1
        && beginSearch()) {
      api.threads.tasks.tryExecuteNow(() -> search(leader, response.route));
    }
  }

  private boolean beginSearch() {
    long now = clock.nanos();
    long allowedAt = searchAllowedAt.get();
    return now - allowedAt >= 0 && searchAllowedAt.compareAndSet(allowedAt, now + SEARCH_PAUSE);
  }

  private void search(Member leader, Route follower) {
    Route found =
        RouteSearch.first(
            api,
            api.routes.except(follower),
            probe ->
                leader.equals(Member.of(probe, "Lockstep-Node"))
                    && leader.equals(Member.of(probe, "Lockstep-Leader")));
    if (found != null) {
      route.set(found);
    }
  }
}
