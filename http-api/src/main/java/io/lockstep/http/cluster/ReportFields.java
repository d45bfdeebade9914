package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.service.ClientLoad;
import io.lockstep.service.FileShortage;
import io.lockstep.service.MemberReport;
import io.lockstep.service.MemberReports;
import java.time.Instant;

/** Writes a member's report about itself into responses. */
final class ReportFields {
  private ReportFields() {}

  /**
   * Writes the fields of a report into the open object of its member. Omits the fields that the
   * member did not report.
   *
   * @param verbose whether to write the names of the CAs that the member trusts
   */
  static void write(JsonWriter json, MemberReports.Known known, boolean verbose) {
    MemberReport report = known.report();
    json.field("report_age_ms", known.ageMillis());
    if (!report.version().isEmpty()) {
      json.field("version", report.version());
    }
    if (!report.commit().isEmpty()) {
      json.field("commit", report.commit());
    }
    if (!report.zone().isEmpty()) {
      json.field("zone", report.zone());
    }
    json.field("level_max", report.levelMax())
        .field("first_index", report.firstIndex())
        .field("last_index", report.lastIndex())
        .field("applied_index", report.appliedIndex())
        .field("lag", known.lag());
    if (known.stalenessMillis() >= 0) {
      json.field("staleness_ms", known.stalenessMillis());
    }
    if (report.diskFreeBytes() >= 0) {
      json.field("disk_free_bytes", report.diskFreeBytes());
    }
    json.field("disk_short", report.diskShort());
    ClientLoad clients = report.clients();
    if (clients != null) {
      json.field("connections", clients.connections())
          .field("watches", clients.watches())
          .field("handshakes_waiting", clients.handshakesWaiting());
    }
    FileShortage files = report.files();
    if (files != null) {
      json.name("open_files")
          .begin()
          .field("limit", files.limit())
          .field("limit_needed", files.limitNeeded())
          .field("connections_max", files.connectionsMax())
          .field("connections_wanted", files.connectionsWanted())
          .end();
    }
    if (report.certificateExpiresSeconds() >= 0) {
      Instant expires = Instant.ofEpochSecond(report.certificateExpiresSeconds());
      json.field("certificate_expires", expires.toString());
    }
    MemberReport.Certificate certificate = report.certificate();
    if (certificate != null) {
      json.field("certificate_issuer", certificate.issuer());
    }
    if (verbose && !report.authorities().isEmpty()) {
      json.name("trusted_cas").beginArray();
      report.authorities().forEach(json::value);
      json.endArray();
    }
  }
}
