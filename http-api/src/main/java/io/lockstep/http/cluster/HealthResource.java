package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.StateAgreement;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.service.Coordinator;
import io.lockstep.service.LocalState;
import java.util.List;
import java.util.stream.Collectors;

/** {@code /livez} and {@code /readyz}: the liveness and readiness checks of this node. */
public final class HealthResource {
  /** Returns 200 as long as the process answers at all. */
  public static final String LIVE = "/livez";

  /** Returns 200 while this node can serve requests, else 503 with the failed checks. */
  public static final String READY = "/readyz";

  private static final long LAG_MAX = 10_000;

  /**
   * A leader confirms the state of each node with every heartbeat. If that takes longer than this,
   * linearizable reads time out.
   */
  private static final long STALENESS_MILLIS_MAX = 5_000;

  private final Coordinator coordinator;

  public HealthResource(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  private record Check(String name, boolean passed, String detail) {
    static Check of(String name, boolean passed, String whenPassed, String whenFailed) {
      return new Check(name, passed, passed ? whenPassed : whenFailed);
    }
  }

  public void live(Exchange exchange) {
    readVerbose(exchange);
    exchange.answer(200, exchange.json().begin().field("status", "ok").end());
  }

  /** Checks the request, and returns its only parameter. */
  private static boolean readVerbose(Exchange exchange) {
    exchange.refuseBody();
    boolean verbose = exchange.query().flag("verbose");
    exchange.query().finish();
    return verbose;
  }

  public void ready(Exchange exchange) {
    boolean verbose = readVerbose(exchange);
    List<Check> checks = checks(exchange);
    boolean passed = checks.stream().allMatch(Check::passed);
    JsonWriter json = exchange.json().begin().field("status", passed ? "ok" : "not ready");
    if (verbose || !passed) {
      json.name("checks").beginArray();
      for (Check check : checks) {
        json.begin()
            .field("name", check.name())
            .field("ok", check.passed())
            .field("detail", check.detail())
            .end();
      }
      json.endArray();
    }
    exchange.answer(passed ? 200 : 503, json.end());
  }

  private List<Check> checks(Exchange exchange) {
    RaftStatus status = coordinator.status();
    long appliedIndex = coordinator.view().appliedIndex();
    long lag = status.commitIndexAtLeast(appliedIndex) - appliedIndex;
    RecoveryStatus recovery = coordinator.recovery();
    return List.of(
        new Check("leader", status.leader() != null, leaderDetail(status)),
        confirmed(status, coordinator.local()),
        applied(lag),
        new Check("state", coordinator.mayServe(), agreementDetail(status.state())),
        disk(coordinator.room()),
        Check.of(
            "progress",
            !coordinator.stalled(),
            "no write is stuck at this node",
            "this node is the leader but commits nothing: check its disk and the other voters"),
        Check.of(
            "serving",
            !exchange.loop().closing(),
            "this node accepts requests",
            "this node is stopping: use another one"),
        new Check("recovered", recovery.isDone(), recovery.reason()));
  }

  private Check applied(long lag) {
    if (coordinator.isSettingUp()) {
      return new Check("applied", false, "waits for the level and the quota of the cluster");
    }
    return coordinator.isLoading()
        ? new Check("applied", false, RecoveryProblem.LOADING)
        : new Check(
            "applied", lag <= LAG_MAX, lag + " entries known to be committed are not applied yet");
  }

  private static Check confirmed(RaftStatus status, LocalState state) {
    if (!state.isConfirmed()) {
      return new Check(
          "confirmed", false, "no leader has confirmed yet that this node's state is current");
    }
    String age = state.ageMillis() + " ms ago";
    return Check.of(
        "confirmed",
        status.leader() != null && state.within(STALENESS_MILLIS_MAX),
        "a leader confirmed this node's state " + age,
        "this node's state may be outdated: a leader last confirmed it " + age);
  }

  /**
   * Passes while the reserve lasts. The disks of all members fill at the same rate, so a load
   * balancer would otherwise drop all nodes, and no client could renew its lease.
   */
  private static Check disk(Room room) {
    return switch (room) {
      case AMPLE -> new Check("disk", true, "the log's disk has enough free space");
      case RESERVE ->
          new Check(
              "disk",
              true,
              "the log's disk is nearly full, and its reserve is for renewals, releases and"
                  + " deletes: free some space");
      case NONE ->
          new Check(
              "disk", false, "the log's disk is full, and its reserve is used up: free some space");
    };
  }

  private String leaderDetail(RaftStatus status) {
    NodeId leader = status.leader();
    String known =
        leader == null
            ? "no leader is known" + disconnectedPeers(status)
            : leader.text() + " is the leader";
    return status.repairing()
        ? known + "; repairing: this node's disk has lost entries, and a leader replaces them"
        : known;
  }

  private String disconnectedPeers(RaftStatus status) {
    String peers =
        status.membership().members().stream()
            .filter(member -> !member.equals(coordinator.self()) && !coordinator.connected(member))
            .map(NodeId::text)
            .collect(Collectors.joining(", "));
    return peers.isEmpty() ? "" : "; no connection to " + peers;
  }

  private static String agreementDetail(StateAgreement state) {
    StateDigest own = state.own();
    if (own == null) {
      return "not compared with the other replicas yet";
    }
    return switch (state.verdict()) {
      case AGREED -> "equal to that of a majority of the voters at index " + own.index();
      case UNDECIDED ->
          "the voters' states differ at index " + own.index() + ", and no majority of them agrees";
      case DIVERGED ->
          "differs from that of a majority of the voters at index "
              + own.index()
              + ": remove this node from the cluster, and add it again with an empty data"
              + " directory";
    };
  }
}
