package io.lockstep.frontend.server;

import io.lockstep.frontend.connection.SendQueue;
import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.service.StepwiseWalk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The periodic check of a loop's connections for timeouts and stalled clients. It skips an idle
 * connection while no timeout can be due, because most connections of a fleet are idle. Owned by
 * the loop.
 */
final class ConnectionSweep {
  private static final long SKIP_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long STALLED_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  private final HttpLoop loop;
  private final UnsentLimit unsent;
  private final Set<Connection> checked = new LinkedHashSet<>();

  /** The other connections, each with the time of its next check, the earliest first. */
  private final SequencedMap<Connection, Long> skipped = new LinkedHashMap<>();

  private final StepwiseWalk<Connection> walk;

  /** A walk can outlast its sweep, so its steps use the time of the latest one. */
  private long sweptNanos;

  ConnectionSweep(HttpLoop loop, UnsentLimit unsent) {
    this.loop = loop;
    this.unsent = unsent;
    this.walk =
        new StepwiseWalk<>(() -> checked, one -> Math.max(1, one.openExchanges()), loop::later);
  }

  void add(Connection connection) {
    checked.add(connection);
  }

  void remove(Connection connection) {
    checked.remove(connection);
    skipped.remove(connection);
  }

  /** Lets each sweep check the connection again, if it is skipped. */
  void resume(Connection connection) {
    if (skipped.remove(connection) != null) {
      checked.add(connection);
    }
  }

  void start(long nowNanos) {
    sweptNanos = nowNanos;
    while (!skipped.isEmpty() && nowNanos - skipped.firstEntry().getValue() >= 0) {
      resume(skipped.firstEntry().getKey());
    }
    List<SendQueue> stalled = new ArrayList<>();
    walk.start(
        connection -> loop.attempt("the check of a connection", () -> check(connection, stalled)),
        () -> loop.attempt("disconnecting stalled clients", () -> disconnectStalled(stalled)));
  }

  /** Enforces the timeouts of a connection. Collects its stalled queues if memory is short. */
  private void check(Connection connection, List<SendQueue> stalled) {
    if (!checked.contains(connection)) {
      return;
    }
    connection.sweep(sweptNanos);
    if (connection.needsNoSweepUntil(sweptNanos + SKIP_NANOS) && checked.remove(connection)) {
      skipped.put(connection, sweptNanos + SKIP_NANOS);
    } else if (unsent.excess() > 0) {
      connection
          .sendQueues()
          .filter(queue -> queue.stalledNanos() > STALLED_NANOS_MIN)
          .forEach(stalled::add);
    }
  }

  /**
   * If the unsent bytes of the node exceed half of their limit, ends the connections and streams
   * whose clients have not read for the longest time. Each loop removes an equal share of the
   * excess.
   */
  private void disconnectStalled(List<SendQueue> stalled) {
    long excess = unsent.excess() / loop.options().loops();
    stalled.sort(Comparator.comparingLong(queue -> -queue.stalledNanos()));
    for (int i = 0; i < stalled.size() && excess > 0; i++) {
      excess -= stalled.get(i).unsentBytes();
      stalled.get(i).reset();
    }
  }
}
