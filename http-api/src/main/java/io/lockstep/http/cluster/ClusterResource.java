package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.PlainPorts;
import io.lockstep.http.findings.ClusterFindings;
import io.lockstep.kv.KvMetrics;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.StateAgreement;
import io.lockstep.raft.StateDigest;
import io.lockstep.service.Coordinator;
import io.lockstep.service.MemberLevels;
import io.lockstep.service.MemberReports;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/cluster}: shows the cluster as this node sees it, even if there is no leader.
 * {@code ?verbose} adds the hash of the state.
 */
public final class ClusterResource {
  private final Coordinator coordinator;
  private final ClusterDirectory directory;
  private final ClusterFindings findings;

  public ClusterResource(
      Coordinator coordinator, ClusterDirectory directory, ClusterFindings findings) {
    this.coordinator = coordinator;
    this.directory = directory;
    this.findings = findings;
  }

  public void show(Exchange exchange) {
    exchange.refuseBody();
    AcceptHeader.json(exchange);
    boolean verbose = exchange.query().flag("verbose");
    exchange.query().finish();
    exchange
        .access()
        .whenAllowed(
            Need.on(ObjectKind.CLUSTER, Verb.READ),
            () -> {
              KvView view = coordinator.view();
              if (verbose && !view.isUnloaded()) {
                hashThenAnswer(exchange, view);
              } else {
                answer(exchange, view, verbose, null);
              }
            });
  }

  /** Computes the hash off the loop, because it may have to visit the whole state. */
  private void hashThenAnswer(Exchange exchange, KvView view) {
    exchange
        .loop()
        .context()
        .executeBlocking(() -> Long.toHexString(view.stateHash()), false)
        .onSuccess(hash -> answer(exchange, view, true, hash))
        .onFailure(failure ->
            exchange.problem(
                Problem.of(
                        ProblemCode.INTERNAL, "the hash of the state could not be computed: retry")
                    .withOutcome(RequestOutcome.NOT_APPLIED)));
  }

  private void answer(Exchange exchange, KvView view, boolean verbose, @Nullable String stateHash) {
    RaftStatus status = coordinator.status();
    long commitIndex = status.commitIndexAtLeast(view.appliedIndex());
    JsonWriter json = exchange.json().begin().field("node", coordinator.self().text());
    NodeId leader = status.leader();
    if (leader == null) {
      json.fieldNull("leader");
    } else {
      json.field("leader", leader.text());
    }
    json.field("role", status.role().name().toLowerCase(Locale.ROOT))
        .field("term", status.term())
        .field("leader_changes", status.leaderChanges())
        .field("last_index", Math.max(status.lastLog().index(), commitIndex))
        .field("commit_index", commitIndex)
        .field("applied_index", view.appliedIndex())
        .field("cluster_time_ms", view.clusterTimeMillis())
        .field("revision", view.revision())
        .field("oldest_revision", view.compactedRevision() + 1)
        .field("oldest_complete_revision", view.events().grantsCompacted() + 1)
        .field("lease_reads", status.membership().leaseReads())
        .field("lease_ms", status.membership().leaseMillis());
    long oldestTime = view.events().oldestTimeMillis();
    if (oldestTime != 0) {
      json.field("oldest_time", Times.text(oldestTime));
    }
    writeLevel(json, view.level());
    BackupFields.write(json, view, coordinator.wallMillis());
    String leaderZone = view.members().leaderZone();
    if (!leaderZone.isEmpty()) {
      json.field("leader_zone", leaderZone);
    }
    writePredecessors(json, coordinator.reports().predecessorMembers());
    json.name("warnings").beginArray();
    findings.hidden(exchange.access().reader(view)).forEach(finding -> json.value(finding.text()));
    json.endArray();
    MemberFields.write(
        json,
        directory,
        status.membership(),
        view.members(),
        member -> writeMember(json, member, leader, verbose));
    writeState(json, view, status.state(), stateHash);
    exchange.answer(200, view.revision(), json.end());
  }

  private void writeLevel(JsonWriter json, int level) {
    MemberLevels levels = coordinator.levels();
    List<MemberLevels.Blocking> blocking =
        level < Level.NEWEST ? levels.blocking(Level.NEWEST) : List.of();
    json.field("level", level).field("level_possible", blocking.isEmpty() ? Level.NEWEST : level);
    json.name("level_blocked_by").beginArray();
    for (MemberLevels.Blocking member : blocking) {
      json.begin().field("id", member.member().text()).field("reason", member.reason()).end();
    }
    json.endArray().name("level_held_by").beginArray();
    levels.holders().forEach(member -> json.value(member.text()));
    json.endArray().field("migrating", level < Level.OLDEST_SERVED);
    if (level >= Level.OLDEST_SERVED && level < Level.NEWEST) {
      levels.millisUntilRaise().ifPresent(millis -> json.field("level_raise_in_ms", millis));
    }
  }

  private static void writePredecessors(JsonWriter json, List<PredecessorMember> members) {
    json.name("predecessor_members").beginArray();
    for (PredecessorMember member : members) {
      json.begin().field("host", member.host());
      NodeId node = member.node();
      if (node != null) {
        json.field("id", node.text()).field("cluster_id", member.cluster());
      }
      json.end();
    }
    json.endArray();
  }

  private void writeMember(
      JsonWriter json, NodeId member, @Nullable NodeId leader, boolean verbose) {
    boolean self = member.equals(coordinator.self());
    json.field("leader", member.equals(leader))
        .field("self", self)
        .field("connected", self || coordinator.connected(member));
    MemberReports.Known report = coordinator.reports().of(member);
    if (report != null) {
      ReportFields.write(json, report, verbose);
      PlainPorts.write(json, report.report().ports(), coordinator.view());
    }
  }

  private static void writeState(
      JsonWriter json, KvView view, StateAgreement agreement, @Nullable String stateHash) {
    KvMetrics metrics = view.metrics();
    json.name("state")
        .begin()
        .field("keys", metrics.keys())
        .field("tree_nodes", view.ownNodes())
        .field("tree_sessions", view.tree().sessions().size())
        .field("leases", metrics.leases())
        .field("locks_held", metrics.locksHeld())
        .field("lock_waiters", metrics.waiters())
        .field("sequences_leaped", view.sequenceCounts().leaped())
        .field("sequences_waiting", view.sequenceCounts().waiting())
        .field("sequences_near_max", view.sequenceCounts().nearMax())
        .field("stored_answers", metrics.storedAnswers())
        .field("history_revisions", metrics.historyRevisions())
        .field("used_bytes", view.usedBytes())
        .field("quota_bytes", view.limits().quotaBytes());
    if (stateHash != null) {
      json.field("state_hash", stateHash);
    }
    String verdict = agreement.verdict().name().toLowerCase(Locale.ROOT);
    json.field("agreement", view.isUnloaded() && agreement.mayServe() ? "loading" : verdict);
    StateDigest digest = agreement.own();
    if (digest != null) {
      json.field("compared_index", digest.index());
    }
    json.end();
  }
}
