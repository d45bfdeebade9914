package io.lockstep.http.leases;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.GrantReport;
import io.lockstep.kv.command.LostGrant;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Writes the fields of a lease renewal that report the grants of the lease. */
final class GrantReportFields {
  private GrantReportFields() {}

  /**
   * Writes the fields into an open object. Omits the lost grants that the client may not read.
   *
   * @param report null if the result has no report
   * @param reader null if the client may read everything
   */
  static void write(JsonWriter json, @Nullable GrantReport report, @Nullable Authorization reader) {
    if (report == null) {
      return;
    }
    boolean incomplete = report.lost().incomplete();
    json.field("grants_held", report.held()).name("lost").beginArray();
    for (LostGrant grant : report.lost().grants()) {
      Bytes object =
          grant.kind() == ObjectKind.SHARD ? ShardName.groupOf(grant.name()) : grant.name();
      if (reader == null || reader.allows(new Need.OnName(grant.kind(), Verb.READ, object))) {
        json.begin().field("kind", grant.kind().text()).key("name", grant.name());
        json.field("token", grant.token()).end();
      } else {
        incomplete = true;
      }
    }
    json.endArray();
    if (incomplete) {
      json.field("lost_incomplete", true);
    }
  }
}
