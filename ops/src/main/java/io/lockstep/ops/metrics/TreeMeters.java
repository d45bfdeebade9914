package io.lockstep.ops.metrics;

import io.lockstep.kv.KvView;
import io.lockstep.kv.tree.Tree;
import io.lockstep.zookeeper.session.ProtocolStats;
import io.lockstep.zookeeper.wire.OpCode;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The metrics of ZooKeeper's tree, and of the port for its clients. */
public final class TreeMeters {
  private TreeMeters() {}

  /** Registers the metrics of the replicated tree, which every node has. */
  public static void bind(NodeMetrics metrics, Supplier<KvView> views) {
    Supplier<Tree.Totals> totals = () -> views.get().treeTotals();
    metrics.gauge("lockstep.tree.nodes", "Znodes of ZooKeeper's tree", totals, Tree.Totals::nodes);
    metrics.gauge(
        "lockstep.tree.ephemeral.nodes",
        "Ephemeral znodes, which belong to ZooKeeper sessions",
        totals,
        Tree.Totals::ephemerals);
    metrics.gauge(
        "lockstep.tree.data.bytes", "The data of all znodes", totals, Tree.Totals::dataBytes);
    metrics.gauge(
        "lockstep.tree.sessions",
        "Sessions of ZooKeeper's clients in the whole cluster",
        totals,
        Tree.Totals::sessions);
  }

  /** Registers the metrics of the port. An operation gets its series with its first request. */
  public static void bindPort(NodeMetrics metrics, ProtocolStats stats) {
    Supplier<ProtocolStats> port = () -> stats;
    metrics.gauge(
        "lockstep.zookeeper.connections",
        "Open connections of ZooKeeper's clients",
        port,
        ProtocolStats::connections);
    metrics.gauge(
        "lockstep.zookeeper.watches", "Watches of these connections", port, ProtocolStats::watches);
    metrics.gauge(
        "lockstep.zookeeper.open.requests",
        "Requests that wait for their replies",
        port,
        ProtocolStats::outstanding);
    metrics.counter(
        "lockstep.zookeeper.events", "Events that watches have sent", port, ProtocolStats::events);
    Map<OpCode, Timer> timers = new ConcurrentHashMap<>();
    stats.onAnswer((operation, nanos) ->
        timers
            .computeIfAbsent(operation, _ -> requests(metrics, operation))
            .record(nanos, TimeUnit.NANOSECONDS));
  }

  private static Timer requests(NodeMetrics metrics, OpCode operation) {
    return metrics.timer(
        "lockstep.zookeeper.requests",
        "Time from the arrival of a request to its reply",
        "operation",
        operation.text());
  }
}
