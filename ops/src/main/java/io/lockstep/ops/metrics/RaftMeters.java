package io.lockstep.ops.metrics;

import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.StateAgreement;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.node.NodeStats;
import io.lockstep.raft.node.NodeStats.Snapshots;
import io.lockstep.raft.spi.LogStore.Room;
import java.util.function.Supplier;

/** The metrics of Raft, its threads and the log. */
public final class RaftMeters {
  private RaftMeters() {}

  /** Registers the metrics. Each scrape calls the suppliers on a worker thread. */
  public static void bind(
      NodeMetrics metrics,
      Supplier<RaftStatus> status,
      Supplier<NodeStats> figures,
      Supplier<Room> room) {
    core(metrics, status);
    states(metrics, () -> status.get().state());
    driver(metrics, figures);
    snapshots(metrics, figures);
    metrics.gauge(
        "lockstep.log.room",
        "Space for the log: 0 enough, 1 only the reserve, 2 none",
        room,
        RaftMeters::roomCode);
  }

  private static void core(NodeMetrics metrics, Supplier<RaftStatus> status) {
    metrics.gauge("lockstep.raft.term", "The term this node is in", status, RaftStatus::term);
    metrics.gauge(
        "lockstep.raft.role",
        "0 follower, 1 pre-candidate, 2 candidate, 3 leader",
        status,
        s -> roleCode(s.role()));
    metrics.gauge(
        "lockstep.raft.has.leader",
        "1 while a leader is known",
        status,
        s -> s.leader() == null ? 0 : 1);
    metrics.gauge(
        "lockstep.raft.first.index",
        "Index of the first entry in the log",
        status,
        RaftStatus::firstIndex);
    metrics.gauge(
        "lockstep.raft.last.index", "Index of the last entry", status, s -> s.lastLog().index());
    metrics.gauge(
        "lockstep.raft.flushed.index",
        "Index of the last durable entry",
        status,
        RaftStatus::flushedIndex);
    metrics.gauge(
        "lockstep.raft.commit.index",
        "Index of the last committed entry",
        status,
        RaftStatus::commitIndex);
    metrics.gauge(
        "lockstep.raft.applied.index",
        "Index of the last applied entry",
        status,
        RaftStatus::appliedIndex);
    metrics.gauge(
        "lockstep.raft.cluster.time.seconds",
        "Cluster time, the clock for lease expiry",
        status,
        s -> s.clusterTimeMillis() / 1e3);
    metrics.gauge(
        "lockstep.raft.repairing",
        "1 while the node waits for the leader to replace lost log entries",
        status,
        s -> s.repairing() ? 1 : 0);
    metrics.counter(
        "lockstep.raft.leader.changes",
        "Changes of the known leader",
        status,
        RaftStatus::leaderChanges);
    metrics.counter(
        "lockstep.raft.read.rounds",
        "Read rounds confirmed as leader",
        status,
        RaftStatus::readRounds);
    metrics.counter(
        "lockstep.raft.lease.reads",
        "Reads confirmed by the leader's lease; a batch of reads counts as one",
        status,
        RaftStatus::leaseReads);
  }

  private static void states(NodeMetrics metrics, Supplier<StateAgreement> state) {
    metrics.gauge(
        "lockstep.state.agreement",
        "State compared with that of the other members: 0 agreed, 1 undecided, 2 diverged",
        state,
        s -> agreementCode(s.verdict()));
    metrics.gauge(
        "lockstep.state.compared.index",
        "Log index of the last comparison of the state",
        state,
        s -> {
          StateDigest own = s.own();
          return own == null ? 0 : own.index();
        });
    metrics.counter(
        "lockstep.state.compared", "Comparisons of the state", state, StateAgreement::compared);
    metrics.gauge(
        "lockstep.state.members.diverged",
        "On the leader: other members whose state diverged",
        state,
        StateAgreement::membersDiverged);
  }

  private static int agreementCode(StateAgreement.Verdict verdict) {
    return switch (verdict) {
      case AGREED -> 0;
      case UNDECIDED -> 1;
      case DIVERGED -> 2;
    };
  }

  private static void driver(NodeMetrics metrics, Supplier<NodeStats> figures) {
    metrics.gauge(
        "lockstep.proposals.inflight",
        "Proposals without an answer",
        figures,
        NodeStats::proposalsInflight);
    metrics.gauge(
        "lockstep.proposals.queued",
        "Proposals that wait for the Raft thread",
        figures,
        NodeStats::proposalsQueued);
    metrics.counter(
        "lockstep.proposals.refused",
        "Proposals refused because the queue was full",
        figures,
        NodeStats::proposalsRefused);
    metrics.gauge(
        "lockstep.reads.inflight", "Reads without an answer", figures, NodeStats::readsInflight);
    metrics.counter(
        "lockstep.reads.refused",
        "Reads refused because the queue was full",
        figures,
        NodeStats::readsRefused);
    metrics.gauge(
        "lockstep.messages.queued",
        "Queued messages from other members",
        figures,
        NodeStats::messagesQueued);
    metrics.counter(
        "lockstep.messages.dropped",
        "Messages dropped because the queue was full",
        figures,
        NodeStats::messagesDropped);
    metrics.gauge(
        "lockstep.log.queued",
        "Operations that wait for the log thread",
        figures,
        NodeStats::logOperationsQueued);
    metrics.gauge(
        "lockstep.log.pending.bytes", "Bytes not yet durable", figures, NodeStats::logBytesPending);
    metrics.counter(
        "lockstep.apply.entries", "Entries applied", figures, NodeStats::appliedEntries);
    metrics.gauge(
        "lockstep.apply.queued",
        "Batches that wait for the applier",
        figures,
        NodeStats::batchesToApply);
  }

  private static void snapshots(NodeMetrics metrics, Supplier<NodeStats> figures) {
    Supplier<Snapshots> snapshots = () -> figures.get().snapshots();
    metrics.gauge(
        "lockstep.snapshot.index",
        "Log index of the newest snapshot",
        snapshots,
        Snapshots::lastIndex);
    metrics.gauge(
        "lockstep.snapshot.bytes",
        "Size of the last snapshot that this node took",
        snapshots,
        Snapshots::lastBytes);
    metrics.counter(
        "lockstep.snapshot.failed",
        "Snapshots that failed for lack of disk space",
        snapshots,
        Snapshots::failed);
    metrics.counter(
        "lockstep.snapshot.sent", "Snapshots sent to other members", snapshots, Snapshots::sent);
    metrics.counter(
        "lockstep.snapshot.not.sent",
        "Snapshots that did not reach other members",
        snapshots,
        Snapshots::notSent);
    metrics.counter(
        "lockstep.snapshot.installed",
        "Snapshots installed from a leader",
        snapshots,
        Snapshots::installed);
    metrics.gauge("lockstep.log.segments", "Segments of the log", figures, NodeStats::logSegments);
  }

  private static int roleCode(RaftStatus.RoleName role) {
    return switch (role) {
      case FOLLOWER -> 0;
      case PRE_CANDIDATE -> 1;
      case CANDIDATE -> 2;
      case LEADER -> 3;
    };
  }

  private static int roomCode(Room room) {
    return switch (room) {
      case AMPLE -> 0;
      case RESERVE -> 1;
      case NONE -> 2;
    };
  }
}
