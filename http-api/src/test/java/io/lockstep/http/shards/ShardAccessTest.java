package io.lockstep.http.shards;

import static io.lockstep.http.shards.Groups.fieldOfEach;
import static io.lockstep.http.shards.Groups.ok;
import static io.lockstep.http.shards.Groups.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the permissions, quotas and audit lines of shards. */
class ShardAccessTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard().perTest();

  private final Groups groups = new Groups(NODE);
  private RawHttpClient http;
  private TestUsers users;
  private String boss;
  private String ann;

  @BeforeEach
  void enforcePermissions() {
    http = NODE.http();
    users = new TestUsers(NODE.node());
    boss = users.administrator();
    ann = writerOfOrders("ann");
    users.mode(AuthMode.ENFORCE);
  }

  private String writerOfOrders(String name) {
    return users.user(
        name,
        new Permission(ObjectKind.SHARD, KeyRange.of(Bytes.utf8("orders")), false, true, false),
        new Permission(ObjectKind.KEY, Permission.ALL_NAMES, true, true, false));
  }

  private long token() throws IOException {
    return groups.show("orders", ann).at("/shards/0/token").asLong();
  }

  @Test
  void writePermissionOnTheGroupSufficesForAWorker() throws Exception {
    String lease = groups.join("orders", 2, "a", ann);
    groups.join("orders", 2, "b", boss);
    assertEquals("ann, boss", fieldOfEach(groups.show("orders", ann).get("workers"), "user"));
    try (Stream stream =
        new Stream(http.connect(), "/v1/watch/orders?kind=shard&lease=" + lease, ann)) {
      assertEquals(200, stream.head().status());
    }
    ok(http.put("/v1/kv/a", "", ann, "If-Shard: orders/0;token=" + token()));
    assertEquals(
        "2", fieldOfEach(ok(http.post("/v1/leases/" + lease + ":renew", "", ann)), "grants_held"));
    ok(groups.release("orders", lease, 1, token(), ann));
    String report = "{'lease':'%s','shards':[{'shard':0,'token':%d}]}".formatted(lease, token());
    ok(groups.post("orders:give-back", report, ann));
    ok(groups.post("orders:drain", "{'workers':['a']}", ann));
    refused("forbidden", groups.post("other:drain", "{'workers':['a']}", ann));
    refused("forbidden", groups.post("other:give-back", report, ann));
    refused("forbidden", groups.post("orders:resize", "{'count':3}", ann));
    refused("forbidden", groups.post("orders:remove", "{'worker':'b'}", ann));
    refused("forbidden", http.delete("/v1/leases/" + lease, writerOfOrders("bob")));
    ok(http.delete("/v1/leases/" + lease, ann));
    refused("forbidden", http.delete("/v1/shards/orders", ann));
  }

  @Test
  void otherGroupsStayHidden() throws Exception {
    groups.join("orders", 1, "a", ann);
    String lease = groups.join("orders/secret", 1, "hidden", boss);
    assertEquals(List.of("orders"), http.get("/v1/shards", ann).json().findValuesAsText("name"));
    for (String target :
        List.of(
            "shards?prefix=orders",
            "shards/orders/secret",
            "shards/absent",
            "changes/orders/secret?kind=shard",
            "watch/orders/secret?kind=shard&lease=" + lease)) {
      refused("forbidden", http.get("/v1/" + target, ann));
    }
    refused("forbidden", http.put("/v1/kv/a", "", ann, "If-Shard: orders/secret/0;token=1"));
    assertEquals(
        "orders, orders, orders",
        fieldOfEach(ok(http.get("/v1/changes/?kind=shard&prefix", ann)).get("changes"), "shard"));
    String reader =
        users.user(
            "reader", new Permission(ObjectKind.LEASE, Permission.ALL_NAMES, true, false, false));
    assertEquals(
        "[]", fieldOfEach(ok(http.get("/v1/leases/" + lease, reader)), "preview", "owner"));
  }

  @Test
  void joinCountsAgainstTheQuotaOfLeases() throws Exception {
    ok(http.put("/v1/quotas/users/ann", "{\"leases\":1}", boss));
    groups.join("orders", 2, "a", ann);
    refused("user-quota-exceeded", groups.post("orders:join", "{'worker':'b'}", ann));
    assertEquals("1 0", fieldOfEach(groups.show("orders", ann), "worker_count", "moving"));
  }

  @Test
  void auditLinesNameTheChangeOfAGroup() throws Exception {
    groups.join("orders", 2, "a", ann);
    ok(groups.post("orders:resize", "{'count':3}", boss));
    ok(groups.post("orders:drain", "{'workers':['a']}", ann));
    ok(groups.post("orders:drain", "{'workers':['a'],'cancel':true}", ann));
    ok(groups.post("orders:remove", "{'worker':'a'}", boss));
    for (String change :
        List.of(
            "\"drain_workers\",\"workers\":[\"a\"]",
            "\"cancel_drain\"",
            "\"resize_group\",\"count\":3",
            "\"remove_worker\",\"worker\":\"a\"")) {
      Waiting.until(
          change,
          () ->
              NODE.node().audit.stream()
                  .anyMatch(line -> line.contains(change) && line.contains("\"name\":\"orders\"")));
    }
  }
}
