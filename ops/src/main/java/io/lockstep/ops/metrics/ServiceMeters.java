package io.lockstep.ops.metrics;

import io.lockstep.kv.KvMetrics;
import io.lockstep.kv.KvView;
import io.lockstep.raft.peer.PeerStats;
import io.lockstep.service.Coordinator;
import java.util.function.Supplier;

/** The metrics of the state machine, the connections to peers, and the requests of clients. */
public final class ServiceMeters {
  private ServiceMeters() {}

  /** Registers the metrics. Each scrape calls the suppliers on a worker thread. */
  public static void bind(
      NodeMetrics metrics,
      Supplier<KvView> views,
      Supplier<PeerStats> peers,
      Supplier<Coordinator.OpenRequests> coordinator) {
    state(metrics, views);
    ShardMeters.bind(metrics, views);
    peers(metrics, peers);
    metrics.gauge(
        "lockstep.requests.outstanding",
        "Requests without an answer",
        coordinator,
        Coordinator.OpenRequests::outstanding);
    metrics.gauge(
        "lockstep.lock.waits",
        "Clients of this node that wait for a lock",
        coordinator,
        Coordinator.OpenRequests::lockWaits);
  }

  private static void state(NodeMetrics metrics, Supplier<KvView> views) {
    Supplier<KvMetrics> figures = () -> views.get().metrics();
    metrics.gauge(
        "lockstep.state.revision", "Revision of the published state", views, KvView::revision);
    metrics.gauge(
        "lockstep.state.bytes",
        "Size of the state that counts toward the quota",
        views,
        KvView::usedBytes);
    metrics.gauge(
        "lockstep.state.quota.bytes",
        "The quota of the state; 0 for none",
        views,
        view -> view.limits().quotaBytes());
    metrics.gauge(
        "lockstep.state.compacted.revision",
        "The revision up to which history is compacted",
        views,
        KvView::compactedRevision);
    metrics.gauge(
        "lockstep.history.shortfall.seconds",
        "Time by which the history is shorter than history_age_max for lack of space",
        views,
        view -> view.historyShortfallMillis() / 1e3);
    metrics.gauge(
        "lockstep.sequences.near.max",
        "Sequences that have reserved 90 % of their maximum",
        views,
        view -> view.sequenceCounts().nearMax());
    metrics.gauge(
        "lockstep.sequences.waiting",
        "Sequences that refuse ids after a restore until their next id is set",
        views,
        view -> view.sequenceCounts().waiting());
    metrics.gauge("lockstep.leases", "Leases", figures, KvMetrics::leases);
    metrics.gauge("lockstep.locks.held", "Locks held", figures, KvMetrics::locksHeld);
    metrics.gauge("lockstep.lock.waiters", "Waiters for all locks", figures, KvMetrics::waiters);
    metrics.gauge(
        "lockstep.lease.expiry.lag.seconds",
        "Delay of the last lease expiry, in cluster time",
        figures,
        f -> f.expiryLagMillis() / 1e3);
  }

  private static void peers(NodeMetrics metrics, Supplier<PeerStats> peers) {
    metrics.gauge("lockstep.peer.links", "Other members", peers, f -> f.links().size());
    metrics.gauge(
        "lockstep.peer.links.up",
        "Members to which this node is connected",
        peers,
        f -> f.links().values().stream().filter(PeerStats.Link::connected).count());
    metrics.gauge(
        "lockstep.peer.round.trip.seconds",
        "The longest round trip to another member",
        peers,
        f ->
            f.links().values().stream().mapToLong(PeerStats.Link::roundTripNanos).max().orElse(0)
                / 1e9);
    metrics.counter("lockstep.peer.frames.in", "Frames received", peers, PeerStats::framesIn);
    metrics.counter("lockstep.peer.frames.out", "Frames sent", peers, PeerStats::framesOut);
    metrics.counter("lockstep.peer.bytes.in", "Bytes received", peers, PeerStats::bytesIn);
    metrics.counter("lockstep.peer.bytes.out", "Bytes sent", peers, PeerStats::bytesOut);
    metrics.counter("lockstep.peer.writes", "Socket writes", peers, PeerStats::writes);
    metrics.counter(
        "lockstep.peer.connects", "Connections opened to members", peers, PeerStats::connects);
    metrics.counter(
        "lockstep.peer.dials.failed",
        "Failed attempts to connect to members",
        peers,
        PeerStats::dialsFailed);
    metrics.counter(
        "lockstep.peer.messages.dropped",
        "Raft messages dropped",
        peers,
        PeerStats::messagesDropped);
    metrics.counter(
        "lockstep.peer.refused",
        "Connections rejected or closed",
        peers,
        f -> f.refusals().values().stream().mapToLong(Long::longValue).sum());
    snapshots(metrics, () -> peers.get().snapshots());
  }

  private static void snapshots(NodeMetrics metrics, Supplier<PeerStats.Snapshots> figures) {
    metrics.counter(
        "lockstep.peer.snapshots.sent",
        "Snapshots that a member has received",
        figures,
        PeerStats.Snapshots::sent);
    metrics.counter(
        "lockstep.peer.snapshots.received",
        "Snapshots received and stored",
        figures,
        PeerStats.Snapshots::received);
    metrics.counter(
        "lockstep.peer.snapshots.failed",
        "Snapshot transfers that failed, in both directions",
        figures,
        PeerStats.Snapshots::failed);
    metrics.counter(
        "lockstep.peer.snapshots.bytes.out",
        "Bytes of snapshots sent",
        figures,
        PeerStats.Snapshots::bytesOut);
    metrics.counter(
        "lockstep.peer.snapshots.bytes.in",
        "Bytes of snapshots received",
        figures,
        PeerStats.Snapshots::bytesIn);
  }
}
