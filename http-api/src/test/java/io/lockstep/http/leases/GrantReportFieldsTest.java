package io.lockstep.http.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.GrantReport;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LostGrant;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GrantReportFieldsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @Test
  void lostShardNeedsThePermissionForItsGroup() {
    new TestUsers(LONE.node())
        .user(
            "ann",
            new Permission(ObjectKind.SHARD, KeyRange.of(Bytes.utf8("a/1")), true, false, false));
    LostGrants lost =
        LostGrants.NONE
            .with(new LostGrant(ObjectKind.SHARD, Bytes.utf8("a/1"), 4))
            .with(new LostGrant(ObjectKind.SHARD, Bytes.utf8("a/1/7"), 5));
    JsonWriter json = new JsonWriter(128).begin();

    GrantReportFields.write(
        json, new GrantReport(0, lost), LONE.node().coordinator.view().authorization("ann"));

    assertEquals(
        "{'grants_held':0,'lost':[{'kind':'shard','name':'a/1/7','token':5}],"
            + "'lost_incomplete':true}",
        json.end().toString().replace('"', '\''));
  }
}
