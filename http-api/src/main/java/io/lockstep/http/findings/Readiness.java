package io.lockstep.http.findings;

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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Checks whether this node can serve requests. Every client may see the results. */
public final class Readiness {
  private static final long LAG_MAX = 10_000;

  /**
   * A leader confirms the state of each node with every heartbeat. If that takes longer than this,
   * linearizable reads time out.
   */
  private static final long STALENESS_MILLIS_MAX = 5_000;

  private final Coordinator coordinator;

  public Readiness(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /** The result of one check of {@code /readyz}. */
  public record Check(String name, boolean passed, String detail) {
    static Check of(String name, boolean passed, String whenPassed, String whenFailed) {
      return new Check(name, passed, passed ? whenPassed : whenFailed);
    }
  }

  /** The failed checks. Without a leader, the check of the state's age says nothing new. */
  List<Finding> findings(Exchange exchange) {
    NodeId self = coordinator.self();
    RaftStatus status = coordinator.status();
    NodeId leader = status.leader();
    List<Finding> findings = new ArrayList<>();
    if (leader == null) {
      findings.add(
          Finding.ofMember(
              FindingCode.NO_LEADER,
              self,
              self
                  + " knows no leader, so it cannot serve writes. A majority of the voters must"
                  + " run and reach each other."));
    } else if (!leader.equals(self) && !coordinator.connected(leader)) {
      // A node names its leader until a timeout passes, also if that leader is gone.
      findings.add(
          Finding.ofMember(
              FindingCode.NO_LEADER,
              self,
              self
                  + " cannot reach its leader "
                  + leader
                  + ", so it cannot serve writes until it has a new one."));
    }
    boolean hasLeader = findings.isEmpty();
    boolean hasDiverged = status.state().verdict() == StateAgreement.Verdict.DIVERGED;
    if (hasDiverged) {
      findings.add(
          Finding.ofMember(
              FindingCode.STATE_DIVERGED,
              self,
              "The state of " + self + " differs from that of the other members. Replace it."));
    }
    for (Check check : checks(exchange)) {
      boolean isReported =
          switch (check.name()) {
            case "leader" -> true;
            case "confirmed" -> !hasLeader;
            case "state" -> hasDiverged;
            default -> false;
          };
      if (!check.passed() && !isReported) {
        findings.add(
            Finding.ofMember(
                FindingCode.NODE_NOT_READY,
                self,
                "%s is not ready, because it fails the check '%s': %s."
                    .formatted(self, check.name(), check.detail())));
      }
    }
    return findings;
  }

  public List<Check> checks(Exchange exchange) {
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
