package io.lockstep.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests cluster, maintenance and auth requests through etcd's gateway. */
@Timeout(60)
class EtcdClusterTest {
  private static JsonNode post(RawHttpClient http, String path, String body) throws IOException {
    Response response = http.post(path, body);
    assertEquals(200, response.status(), response.text());
    return response.json();
  }

  @Test
  void threeNodesReportTheSameClusterAndServeAllRequests() throws Exception {
    try (Trio trio = new Trio()) {
      List<HttpTestNode> nodes = trio.nodes;
      JsonNode first = post(nodes.get(0).client(), "/v3/cluster/member/list", "");
      assertEquals(3, first.get("members").size());
      assertFalse(first.get("header").has("revision"), "etcd returns none here either");
      for (HttpTestNode node : nodes) {
        RawHttpClient http = node.client();
        JsonNode list = post(http, "/v3/cluster/member/list", "{}");
        assertEquals(first.get("members"), list.get("members"));
        assertEquals(first.at("/header/cluster_id"), list.at("/header/cluster_id"));
        assertEquals("[\"http://" + node.id + "\"]", urlsOf(list, node));
        byte[] name = node.id.text().getBytes(StandardCharsets.UTF_8);
        String key = Base64.getEncoder().encodeToString(name);
        post(http, "/v3/kv/put", "{\"key\":\"" + key + "\",\"value\":\"MQ==\"}");
      }
      JsonNode allKeys =
          post(nodes.get(1).client(), "/v3/kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
      assertEquals("3", allKeys.get("count").asText());
      assertNotEquals(
          first.at("/header/member_id"),
          allKeys.at("/header/member_id"),
          "each node has its own member id");
      checkHashes(nodes, allKeys.at("/header/revision").asLong());
    }
  }

  @Test
  void nodeWithoutAQuorumIsHealthyOnlyForSerializableReads() throws IOException {
    List<NodeId> members = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    HttpOptions options = HttpOptions.listen("127.0.0.1", 0);
    try (HttpTestNode node =
        new HttpTestNode(members.get(0), members, new TestNetwork(), options)) {
      RawHttpClient http = node.startCutOff().client();
      Response linearizable = http.get("/health");
      assertEquals(503, linearizable.status());
      assertEquals(
          "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}", linearizable.text().strip());
      Response serializable = http.get("/health?exclude=NOSPACE&exclude=CORRUPT&serializable=true");
      assertEquals(200, serializable.status());
      assertEquals("{\"health\":\"true\"}", serializable.text().strip());
    }
  }

  /**
   * Checks that all nodes have the same hash at a revision; clients use it to compare members.
   * Granting leases between the requests must not change the hash.
   */
  private static void checkHashes(List<HttpTestNode> nodes, long revision) throws IOException {
    SortedSet<String> present = new TreeSet<>();
    SortedSet<String> previous = new TreeSet<>();
    for (HttpTestNode node : nodes) {
      Waiting.until(
          "the node has applied all entries", () -> node.coordinator.view().revision() == revision);
      post(node.client(), "/v3/lease/grant", "{\"TTL\":60}");
      String body = "{\"revision\":" + (revision - 1) + "}";
      present.add(post(node.client(), "/v3/maintenance/hash", "").get("hash").asText());
      present.add(post(node.client(), "/v3/maintenance/hashkv", "").get("hash").asText());
      previous.add(post(node.client(), "/v3/maintenance/hashkv", body).get("hash").asText());
      assertRefused(
          node.client(),
          "maintenance/hashkv",
          "{\"revision\":" + (revision + 1) + "}",
          400,
          "etcdserver: mvcc: required revision is a future revision");
    }
    assertEquals(1, present.size(), present.toString());
    assertEquals(1, previous.size(), previous.toString());
    assertNotEquals(present, previous);
  }

  private static String urlsOf(JsonNode list, HttpTestNode node) {
    for (JsonNode member : list.get("members")) {
      if (member.get("name").asText().equals(node.id.text())) {
        return member.get("clientURLs").toString();
      }
    }
    return "none";
  }

  @Test
  void leadershipIsTransferredToAMemberById() throws Exception {
    try (Trio trio = new Trio()) {
      HttpTestNode leader = trio.leader;
      RawHttpClient http = leader.client();
      assertEquals(
          412, http.post("/v3/maintenance/transfer-leadership", "{\"targetID\":\"5\"}").status());
      HttpTestNode follower = trio.follower;
      String id =
          post(follower.client(), "/v3/maintenance/status", "").at("/header/member_id").asText();
      assertRefused(
          follower.client(),
          "maintenance/transfer-leadership",
          "{\"targetID\":\"" + id + "\"}",
          412,
          "etcdserver: not leader");
      post(http, "/v3/maintenance/transfer-leadership", "{\"targetID\":\"" + id + "\"}");
      Waiting.until("the follower leads", () -> follower.raft.status().isLeader());
      assertEquals(
          id, post(follower.client(), "/v3/maintenance/status", "").get("leader").asText());
    }
  }

  @Test
  void loneNodeAnswersLikeAnEtcdWithoutUsers() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      RawHttpClient http = node.client();
      assertRefused(
          http, "cluster/member/remove", "{\"ID\":5}", 404, "etcdserver: member not found");
      assertRefused(
          http, "cluster/member/promote", "{\"ID\":5}", 404, "etcdserver: member not found");
      assertRefused(
          http, "cluster/member/add", "{}", 400, "etcdserver: given member URLs are invalid");
      assertAddRefused(http, "ftp://a:1", 400, "etcdserver: given member URLs are invalid");
      assertAddRefused(http, "http://a", 400, "etcdserver: given member URLs are invalid");
      assertAddRefused(
          http, "http://a:1", 501, "etcdserver: a new node adds itself: start it with --join");
      assertRefused(http, "auth/enable", "", 412, "etcdserver: root user does not exist");
      assertRefused(
          http,
          "auth/authenticate",
          "{\"name\":\"root\",\"password\":\"x\"}",
          412,
          "etcdserver: authentication is not enabled");
      assertRefused(http, "auth/user/add", "{}", 400, "etcdserver: user name is empty");
      assertRefused(http, "auth/user/get", "{}", 412, "etcdserver: user name not found");
      assertRefused(http, "auth/role/get", "{}", 412, "etcdserver: role name not found");
      assertRefused(http, "auth/nothing", "{}", 404, "Not Found");
      assertEquals("1", post(http, "/v3/auth/user/list", "{}").at("/header/revision").asText());
      JsonNode status = post(http, "/v3/maintenance/status", "{}");
      assertEquals(status.at("/header/member_id"), status.get("leader"));
      assertTrue(status.get("raftIndex").asLong() >= status.get("raftAppliedIndex").asLong());
      assertTrue(post(http, "/v3/maintenance/hashkv", "{}").get("hash").isIntegralNumber());
      assertEquals(
          "{}",
          http.post("/v3/maintenance/alarm", "{}").text(),
          "etcd returns no header here either");
      assertRefused(
          http,
          "maintenance/alarm",
          "{\"action\":1,\"alarm\":\"NOSPACE\"}",
          501,
          "etcdserver: clients cannot activate alarms");
      String self = status.get("leader").asText();
      assertRefused(
          http,
          "cluster/member/remove",
          "{\"ID\":\"" + self + "\"}",
          412,
          "etcdserver: re-configuration failed due to not enough started members");
    }
  }

  /**
   * A node with a full disk raises the alarm itself. A client can deactivate the alarm, but it is
   * reported as long as the disk is full.
   */
  @Test
  void fullDiskRaisesAnAlarmUntilThereIsFreeSpace() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      RawHttpClient http = node.client();
      String self = post(http, "/v3/maintenance/status", "").get("leader").asText();
      node.log.room(Room.RESERVE);
      // The node notices the full disk at its next write to the log.
      http.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
      Waiting.until("the node has noticed the full disk", () -> !node.coordinator.hasRoom());
      String raised = "{\"alarms\":[{\"memberID\":\"" + self + "\",\"alarm\":\"NOSPACE\"}]}";
      assertEquals(raised, alarm(http, "{}"));
      assertEquals(raised, alarm(http, "{\"action\":\"GET\",\"alarm\":1}"));
      assertEquals("{}", alarm(http, "{\"alarm\":\"CORRUPT\"}"));
      assertEquals("{}", alarm(http, "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\"}"));
      assertEquals(raised, alarm(http, "{}"));
      assertRefused(
          http, "kv/put", "{\"key\":\"YQ==\"}", 429, "etcdserver: mvcc: database space exceeded");
      node.log.room(Room.AMPLE);
      Waiting.until("the node has noticed the free space", () -> node.coordinator.hasRoom());
      assertEquals("{}", alarm(http, "{}"));
    }
  }

  private static String alarm(RawHttpClient http, String body) throws IOException {
    return http.post("/v3/maintenance/alarm", body).text();
  }

  private static void assertAddRefused(RawHttpClient http, String url, int status, String message)
      throws IOException {
    assertRefused(http, "cluster/member/add", "{\"peerURLs\":[\"" + url + "\"]}", status, message);
  }

  private static void assertRefused(
      RawHttpClient http, String call, String body, int status, String message) throws IOException {
    Response response = http.post("/v3/" + call, body);
    assertEquals(status, response.status(), response.text());
    assertEquals(message, response.json().get("message").asText());
    assertEquals(message, response.json().get("error").asText());
  }

  @Test
  void leaseGrantWaitsWhileTheLeaderCannotCommit() throws IOException {
    try (Trio trio = new Trio();
        RawHttpClient.Connection waiting = trio.leader.client().connect()) {
      RawHttpClient http = trio.leader.client();
      trio.network.dropEntries(true);
      assertEquals(504, http.put("/v1/kv/a", "1", "Request-Timeout: 100ms").status());
      Waiting.until("the leader is stalled", trio.leader.coordinator::stalled);
      String grant = "{\"TTL\":60}";
      waiting.send(
          "POST",
          "/v3/lease/grant",
          grant.getBytes(StandardCharsets.UTF_8),
          "Request-Timeout: 50s");

      Response late = http.post("/v3/lease/grant", grant, "Request-Timeout: 100ms");
      assertEquals("etcdserver: request timed out", late.json().get("message").asText());
      trio.network.dropEntries(false);
      Response granted = waiting.answer(false);
      assertEquals(200, granted.status(), granted.text());
    }
  }

  @Test
  void transactionOfSerializableRangesNeedsNoLeader() throws IOException {
    String range = "{'request_range':{'key':'YQ==','serializable':%s}}";
    String txn =
        "{'compare':[{'key':'YQ==','target':'VALUE','value':'MQ=='}],"
            + "'success':[%s],'failure':[%s]}";
    try (Trio trio = new Trio()) {
      RawHttpClient http = trio.follower.client();
      post(http, "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");
      assertEquals(200, http.get("/v1/kv/a").status());
      trio.network.disconnect(trio.follower.id);

      String local = txn.formatted(range.formatted(true), range.formatted(true));
      JsonNode result = post(http, "/v3/kv/txn", local.replace('\'', '"'));
      assertTrue(result.get("succeeded").asBoolean());
      assertEquals("MQ==", result.at("/responses/0/response_range/kvs/0/value").asText());
      String mixed = txn.formatted(range.formatted(true), range.formatted(false));
      assertEquals(
          503,
          http.post("/v3/kv/txn", mixed.replace('\'', '"'), "Request-Timeout: 100ms").status());
    }
  }

  @Test
  void transactionOfSerializableRangesNeedsThePermissionForEachKey() throws IOException {
    String txn =
        "{'compare':[{'key':'%s'}],'success':[{'request_range':{'key':'%s','serializable':true}}]}"
            .replace('\'', '"');
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      TestUsers users = new TestUsers(node);
      KeyRange own = KeyRange.of(Bytes.utf8("a"));
      String ann = users.user("ann", new Permission(ObjectKind.KEY, own, true, false, false));
      users.administrator();
      users.mode(AuthMode.ENFORCE);
      RawHttpClient http = node.client();

      assertEquals(200, http.post("/v3/kv/txn", txn.formatted("YQ==", "YQ=="), ann).status());
      assertEquals(403, http.post("/v3/kv/txn", txn.formatted("Yg==", "YQ=="), ann).status());
      assertEquals(403, http.post("/v3/kv/txn", txn.formatted("YQ==", "Yg=="), ann).status());
    }
  }

  @Test
  void laggingFollowerDoesNotSayThatAuthenticationIsOff() throws Exception {
    try (Trio trio = new Trio()) {
      Runnable resume = trio.follower.pauseApplying();
      try {
        TestUsers users = new TestUsers(trio.leader);
        users.administrator();
        users.mode(AuthMode.ENFORCE);
        var login =
            trio.follower
                .client()
                .post(
                    "/v3/auth/authenticate",
                    "{\"name\":\"a\",\"password\":\"b\"}",
                    "Request-Timeout: 200ms");
        assertEquals(503, login.status(), login.text());
      } finally {
        resume.run();
      }
    }
  }

  @Test
  void renewalsWithoutATimeoutWaitForTheNextLeader() throws Exception {
    try (Trio cut = new Trio()) {
      RawHttpClient client = cut.follower.client();
      String lease = client.post("/v1/leases", "{\"ttl\":\"10m\"}").json().get("id").asText();
      assertEquals(200, client.post("/v3/lease/grant", "{\"ID\":7,\"TTL\":600}").status());
      cut.network.disconnect(cut.follower.id);
      Waiting.until("the leader is lost", cut.follower.coordinator::hasLostLeader);
      try (RawHttpClient.Connection own = client.connect();
          RawHttpClient.Connection gateway = client.connect()) {
        own.send("POST", "/v1/leases/" + lease + ":renew", new byte[0]);
        gateway.send("POST", "/v3/lease/keepalive", "{\"ID\":7}".getBytes(UTF_8));
        Waiting.until(
            "both wait", () -> cut.follower.coordinator.openRequests().outstanding() >= 2);
        cut.network.reconnect(cut.follower.id);

        assertEquals(200, own.answer(false).status());
        assertTrue(gateway.answer(false).text().contains("\"TTL\":\"600\""));
      }
    }
  }
}
