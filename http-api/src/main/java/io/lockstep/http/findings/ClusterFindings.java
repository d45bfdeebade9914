package io.lockstep.http.findings;

import io.lockstep.http.users.NetworkExposure;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.Coordinator;
import io.lockstep.service.MemberReport;
import io.lockstep.service.MemberReports;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the problems that a client with the permission to read the cluster may see. */
public final class ClusterFindings {
  /** The alerts for quotas have the same limit. */
  static final long QUOTA_PERCENT_MAX = 80;

  private final Coordinator coordinator;
  private final List<String> optionWarnings;

  /**
   * Creates the checks of a node.
   *
   * @param optionWarnings warnings about this node's ports without TLS
   */
  public ClusterFindings(Coordinator coordinator, List<String> optionWarnings) {
    this.coordinator = coordinator;
    this.optionWarnings = optionWarnings;
  }

  /** As {@link #hidden}, with the problems of the members and of the quota. */
  List<Finding> all(@Nullable Authorization reader) {
    List<Finding> findings = new ArrayList<>(MemberFindings.of(coordinator));
    KvView view = coordinator.view();
    long quota = view.limits().quotaBytes();
    long percent = quota == 0 ? 0 : view.usedBytes() * 100 / quota;
    if (percent >= QUOTA_PERCENT_MAX) {
      findings.add(
          Finding.ofCluster(
              percent >= 100 ? FindingCode.QUOTA_FULL : FindingCode.QUOTA_NEARLY_FULL,
              "The state uses "
                  + percent
                  + " % of its quota. Delete data, or raise the limit quota_bytes. At 100 %,"
                  + " the cluster refuses writes that add data."));
    }
    findings.addAll(hidden(reader));
    return findings;
  }

  /**
   * The problems that no other field of {@code GET /v1/cluster} shows.
   *
   * @param reader the permissions of the client; null if it may see everything
   */
  public List<Finding> hidden(@Nullable Authorization reader) {
    KvView view = coordinator.local().view();
    List<Finding> findings = new ArrayList<>();
    coordinator
        .reports()
        .predecessorMembers()
        .forEach(member -> findings.add(PredecessorFindings.of(member)));
    if (view.level() < Level.OLDEST_SERVED) {
      coordinator
          .levels()
          .migrationObstacles()
          .forEach(text -> findings.add(Finding.ofCluster(FindingCode.MIGRATION_BLOCKED, text)));
    }
    optionWarnings.forEach(text ->
        findings.add(Finding.ofMember(FindingCode.PORT_WITHOUT_TLS, coordinator.self(), text)));
    new NetworkExposure(coordinator)
        .warnings(view)
        .forEach(text -> findings.add(Finding.ofCluster(FindingCode.PERMISSIONS_OFF, text)));
    coordinator
        .clockWarnings()
        .forEach((member, text) ->
            findings.add(Finding.ofMember(FindingCode.CLOCK_DIFFERS, member, text)));
    findings.addAll(ofReports(view.members().leaderZone()));
    findings.addAll(BackupFindings.of(view, coordinator.wallMillis()));
    if (!view.isUnloaded()) {
      findings.addAll(HistoryFindings.of(view, reader));
    }
    return findings;
  }

  private List<Finding> ofReports(String leaderZone) {
    RaftStatus status = coordinator.status();
    SortedMap<NodeId, String> zones = new TreeMap<>();
    SortedMap<NodeId, MemberReport> reports = new TreeMap<>();
    List<Finding> findings = new ArrayList<>();
    for (NodeId member : status.membership().members()) {
      MemberReports.Known known = coordinator.reports().of(member);
      if (known != null) {
        MemberReport report = known.report();
        long age = known.ageMillis();
        reports.put(member, report);
        zones.put(member, report.zone());
        findings.addAll(BottleneckFindings.of(member, report.bottlenecks(), age));
        findings.addAll(BottleneckFindings.ofSnapshot(member, report.strain(), age));
        findings.addAll(BottleneckFindings.ofAudit(member, report.audit(), age));
        findings.addAll(BottleneckFindings.ofClients(member, report.clients(), age));
        findings.addAll(BottleneckFindings.ofFiles(member, report.files(), report.clients(), age));
      }
    }
    findings.addAll(
        CertificateFindings.of(reports, Instant.ofEpochMilli(coordinator.wallMillis())));
    findings.addAll(ZoneFindings.of(status.membership().voters(), zones, leaderZone));
    return findings;
  }
}
