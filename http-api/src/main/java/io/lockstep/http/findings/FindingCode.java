package io.lockstep.http.findings;

import java.util.Locale;

/** The kinds of findings, the most urgent first. docs/reference/findings.md explains each. */
public enum FindingCode {
  NO_LEADER(Severity.CRITICAL),
  NO_MAJORITY(Severity.CRITICAL),
  STATE_DIVERGED(Severity.CRITICAL),
  PREDECESSOR_RUNNING(Severity.CRITICAL),
  MIGRATION_BLOCKED(Severity.CRITICAL),
  NODE_NOT_READY(Severity.CRITICAL),
  QUOTA_FULL(Severity.CRITICAL),
  SEQUENCE_WAITING(Severity.CRITICAL),
  SEQUENCE_EXHAUSTED(Severity.CRITICAL),
  CERTIFICATE_EXPIRED(Severity.CRITICAL),
  NO_SPARE_VOTER(Severity.WARNING),
  MEMBER_DISCONNECTED(Severity.WARNING),
  MEMBER_BEHIND(Severity.WARNING),
  MEMBERS_CHANGING(Severity.WARNING),
  EVEN_VOTERS(Severity.WARNING),
  DISK_NEARLY_FULL(Severity.WARNING),
  QUOTA_NEARLY_FULL(Severity.WARNING),
  AUDIT_FAILING(Severity.WARNING),
  DISK_SLOW(Severity.WARNING),
  LINK_FULL(Severity.WARNING),
  SNAPSHOT_LOADING(Severity.WARNING),
  HEAP_NEARLY_FULL(Severity.WARNING),
  HANDSHAKES_WAITING(Severity.WARNING),
  OPEN_FILES_LOW(Severity.WARNING),
  CLOCK_DIFFERS(Severity.WARNING),
  DEADLOCK(Severity.WARNING),
  GRANT_OVERDUE(Severity.WARNING),
  GRANTS_EXPIRING(Severity.WARNING),
  ELECTION_UNSTABLE(Severity.WARNING),
  SHARDS_UNSERVED(Severity.WARNING),
  JOB_FAILING(Severity.WARNING),
  JOB_LATE(Severity.WARNING),
  JOB_OVERRUNNING(Severity.WARNING),
  JOB_CONFLICTING(Severity.WARNING),
  JOB_NOT_RECORDED(Severity.WARNING),
  SEQUENCE_NEARLY_EXHAUSTED(Severity.WARNING),
  TEAM_QUOTA(Severity.WARNING),
  BACKUP_OVERDUE(Severity.WARNING),
  BACKUP_FAILING(Severity.WARNING),
  CERTIFICATE_EXPIRING(Severity.WARNING),
  CERTIFICATE_UNTRUSTED(Severity.WARNING),
  AUTHORITIES_DIFFER(Severity.WARNING),
  UNKNOWN_PEER(Severity.WARNING),
  PORT_WITHOUT_TLS(Severity.WARNING),
  PERMISSIONS_OFF(Severity.WARNING),
  ZONE_HAS_MAJORITY(Severity.WARNING),
  VOTER_WITHOUT_ZONE(Severity.WARNING),
  LEADER_ZONE_EMPTY(Severity.WARNING),
  HISTORY_SHORT(Severity.WARNING),
  VERSIONS_DIFFER(Severity.WARNING),
  LEVEL_NOT_RAISED(Severity.WARNING),
  CHECK_INCOMPLETE(Severity.WARNING);

  /** How soon an operator must act. */
  public enum Severity {
    /** Requests fail now, or a guarantee is at risk. */
    CRITICAL,
    WARNING;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Severity severity;

  FindingCode(Severity severity) {
    this.severity = severity;
  }

  public Severity severity() {
    return severity;
  }

  /** The name in the API. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
