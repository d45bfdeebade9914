package io.lockstep.http.findings;

import io.lockstep.raft.FullLink;
import io.lockstep.raft.NodeId;
import io.lockstep.service.AuditHealth;
import io.lockstep.service.Bottlenecks;
import io.lockstep.service.ClientLoad;
import io.lockstep.service.FileShortage;
import io.lockstep.service.SnapshotStrain;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Names what holds a member back: a disk, links, a snapshot, handshakes or open files. */
final class BottleneckFindings {
  private static final long SLOW_FORCE_MILLIS = 500;

  /** An older report may be from a member that has stopped. */
  private static final long REPORT_MILLIS_MAX = 5_000;

  private static final long CONNECTIONS_PERCENT = 90;

  private BottleneckFindings() {}

  static List<Finding> of(NodeId member, Bottlenecks reported, long reportAgeMillis) {
    List<Finding> findings = new ArrayList<>();
    if (reportAgeMillis > REPORT_MILLIS_MAX) {
      return findings;
    }
    if (reported.forceMillis() >= SLOW_FORCE_MILLIS) {
      findings.add(
          Finding.ofMember(
              FindingCode.DISK_SLOW,
              member,
              "The disk of "
                  + member.text()
                  + " is slow: an fsync takes "
                  + reported.forceMillis()
                  + " ms. Check the limits of its volume, or move the data to a faster disk."));
    }
    for (FullLink link : reported.fullLinks()) {
      findings.add(
          Finding.ofMember(
              FindingCode.LINK_FULL,
              member,
              String.format(
                  Locale.ROOT,
                  "The link from %s to %s is full: it carries %.1f MB/s, and messages wait for"
                      + " %d ms. Write less, or check the bandwidth and the processors of both"
                      + " members.",
                  member.text(),
                  link.to().text(),
                  link.bytesPerSecond() / 1e6,
                  link.delayMillis())));
    }
    return findings;
  }

  static List<Finding> ofSnapshot(NodeId member, SnapshotStrain strain, long reportAgeMillis) {
    return switch (reportAgeMillis > REPORT_MILLIS_MAX ? SnapshotStrain.NONE : strain) {
      case NONE -> List.of();
      case LOADING ->
          List.of(
              Finding.ofMember(
                  FindingCode.SNAPSHOT_LOADING,
                  member,
                  member.text()
                      + " is loading a snapshot from the leader. Until it has finished, it serves"
                      + " only renewals, releases and deletes."));
      case SHORT_OF_MEMORY ->
          List.of(
              Finding.ofMember(
                  FindingCode.HEAP_NEARLY_FULL,
                  member,
                  "The heap of "
                      + member.text()
                      + " is nearly full while it writes a snapshot. It may fall behind, and large"
                      + " writes wait if it is the leader. Give it a larger heap."));
    };
  }

  static List<Finding> ofAudit(NodeId member, AuditHealth audit, long reportAgeMillis) {
    String remedy = " Free space on the disk of its --audit, and check its log.";
    return switch (reportAgeMillis > REPORT_MILLIS_MAX ? AuditHealth.WRITING : audit) {
      case WRITING -> List.of();
      case FAILING ->
          List.of(
              Finding.ofMember(
                  FindingCode.AUDIT_FAILING,
                  member,
                  member + " cannot write its audit log, and keeps the lines in memory." + remedy));
      case FULL ->
          List.of(
              Finding.ofMember(
                  FindingCode.AUDIT_FAILING,
                  member,
                  member
                      + " cannot write its audit log, and refuses writes except renewals and"
                      + " releases."
                      + remedy));
    };
  }

  static List<Finding> ofClients(NodeId member, @Nullable ClientLoad load, long reportAgeMillis) {
    if (load == null || !load.hasHandshakeStorm() || reportAgeMillis > REPORT_MILLIS_MAX) {
      return List.of();
    }
    return List.of(
        Finding.ofMember(
            FindingCode.HANDSHAKES_WAITING,
            member,
            load.handshakesWaiting()
                + " clients wait for a TLS handshake with "
                + member.text()
                + ". If this lasts, find the clients that do not keep their connections open."));
  }

  /** Many machines have a low limit, and it does no harm until the clients come near it. */
  static List<Finding> ofFiles(
      NodeId member,
      @Nullable FileShortage files,
      @Nullable ClientLoad load,
      long reportAgeMillis) {
    if (files == null
        || load == null
        || load.connections() * 100 < files.connectionsMax() * CONNECTIONS_PERCENT
        || reportAgeMillis > REPORT_MILLIS_MAX) {
      return List.of();
    }
    return List.of(
        Finding.ofMember(
            FindingCode.OPEN_FILES_LOW,
            member,
            files.describe(member) + ". It has " + load.connections() + " connections now."));
  }
}
