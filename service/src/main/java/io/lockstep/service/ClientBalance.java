package io.lockstep.service;

import io.lockstep.raft.NodeId;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node asks clients to move to other nodes. It begins when it has far more than
 * its share of a large fleet, and ends when it is near that share.
 */
public final class ClientBalance {
  /** A smaller fleet keeps the order of its endpoints, which may begin with the nearest node. */
  static final int CONNECTIONS_MIN = 300;

  /** Each move costs handshakes, and the reports of the members are a second old. */
  static final int MOVES_PER_PERIOD = 20;

  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final double SHARES_TO_BEGIN = 1.4;
  private static final double SHARES_TO_END = 1.1;

  private record Plan(String targets, AtomicInteger moves, long madeNanos) {}

  private volatile @Nullable Plan plan;

  /**
   * Called periodically on the service loop.
   *
   * @param others the other voters that can take clients
   */
  void update(long ownConnections, SortedMap<NodeId, ClientLoad> others, long nowNanos) {
    Plan last = plan;
    if (last != null && nowNanos - last.madeNanos < PERIOD_NANOS) {
      return;
    }
    long all = ownConnections + others.values().stream().mapToLong(ClientLoad::connections).sum();
    double share = all / (others.size() + 1.0);
    double limit =
        Math.max(CONNECTIONS_MIN, share * (last == null ? SHARES_TO_BEGIN : SHARES_TO_END));
    String targets =
        others.entrySet().stream()
            .filter(other -> other.getValue().connections() < share)
            .filter(other -> !other.getValue().hasHandshakeStorm())
            .map(other -> other.getKey().text())
            .collect(Collectors.joining(","));
    plan =
        ownConnections <= limit || targets.isEmpty()
            ? null
            : new Plan(targets, new AtomicInteger(MOVES_PER_PERIOD), nowNanos);
  }

  /**
   * Returns the ids of the nodes to which one client should move, with commas; null if it should
   * stay. Callable from any thread.
   */
  public @Nullable String takeMove() {
    Plan current = plan;
    return current != null && current.moves.getAndDecrement() > 0 ? current.targets : null;
  }
}
