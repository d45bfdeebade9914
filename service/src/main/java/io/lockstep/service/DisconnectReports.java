package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Server;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Removes the waiters of a node whose process has ended, because the clients of these waiters have
 * lost their connections. The leader removes them as soon as its transport reports that the process
 * has ended. Without this report they would stay in their queues until the node has been silent for
 * {@code Limits.serverSilenceMillis}. Owned by the service loop.
 */
final class DisconnectReports {
  /**
   * How long a process stays in {@link #ended}. After this time the state machine has usually
   * removed its waiters, because the node was silent.
   */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long SUBMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final CoordinatorParts parts;
  private final ProposalRouter router;
  private final String principal;

  /**
   * The processes that seem to have ended, each with the time at which this node noticed the end.
   */
  private final TreeMap<Server, Long> ended = new TreeMap<>();

  DisconnectReports(CoordinatorParts parts, ProposalRouter router, String principal) {
    this.parts = parts;
    this.router = router;
    this.principal = principal;
  }

  /** The process of {@code peer} seems to have ended. Callable from any thread. */
  void processEnded(NodeId peer) {
    parts.service().execute(() -> add(peer));
  }

  private void add(NodeId peer) {
    long now = parts.clock().nanoTime();
    for (Server server : parts.views().get().waiters().waitingServers()) {
      if (server.node().equals(peer)) {
        ended.put(server, now);
      }
    }
    submitDue(now);
  }

  /** If this node leads, submits the commands that remove waiters of ended processes. */
  void submitDue(long nowNanos) {
    ended.values().removeIf(noticed -> nowNanos - noticed >= KEPT_NANOS);
    if (ended.isEmpty()) {
      return;
    }
    RaftStatus status = parts.raft().status();
    KvView view = parts.views().get();
    if (status.isLeader() && view.appliedIndex() >= status.firstIndexOfTerm()) {
      List<Server> waiting = view.waiters().waitingServers();
      ended.keySet().removeIf(server -> !waiting.contains(server));
      for (Server server : ended.keySet()) {
        Request request = new Request(principal, null, new Command.ServerGone(server));
        router.submitAlways(request, nowNanos + SUBMIT_NANOS, result -> {});
      }
    }
  }
}
