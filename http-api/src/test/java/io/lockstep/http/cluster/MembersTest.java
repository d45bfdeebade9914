package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.raft.NodeId;
import io.lockstep.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests membership changes over HTTP, through any node. */
class MembersTest {
  private static final String MEMBERS = "/v1/cluster/members";
  private final TestNetwork network = new TestNetwork();
  private final List<NodeId> founders =
      List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
  private final List<HttpTestNode> nodes = new ArrayList<>();

  @BeforeEach
  void start() {
    founders.forEach(this::addNode);
    nodes.forEach(HttpTestNode::start);
    Waiting.until("all nodes know the leader", () -> nodes.stream().allMatch(this::knowsLeader));
  }

  @AfterEach
  void stop() {
    nodes.forEach(HttpTestNode::close);
  }

  private HttpTestNode addNode(NodeId id) {
    HttpTestNode added = new HttpTestNode(id, founders, network, options());
    nodes.add(added);
    return added;
  }

  private boolean knowsLeader(HttpTestNode node) {
    NodeId leader = node.raft.status().leader();
    return leader != null
        && nodes.stream().anyMatch(member -> member.id.equals(leader) && leads(member));
  }

  private static boolean leads(HttpTestNode node) {
    return node.raft.status().isLeader();
  }

  private HttpTestNode leader() {
    List<HttpTestNode> leaders = new ArrayList<>();
    Waiting.until(
        "a node leads",
        () -> {
          leaders.clear();
          nodes.stream().filter(MembersTest::leads).forEach(leaders::add);
          return !leaders.isEmpty();
        });
    return leaders.getFirst();
  }

  private HttpTestNode follower() {
    HttpTestNode leader = leader();
    return nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  private static String body(String id, String otherFields) {
    return "{\"id\":\""
        + id
        + "\",\"peer\":\"127.0.0.1:9000\",\"storage_id\":\""
        + "0123456789abcdef0123456789abcdef"
        + "\""
        + otherFields
        + "}";
  }

  private static List<String> ids(Response response, String role) throws Exception {
    List<String> found = new ArrayList<>();
    for (JsonNode member : response.json().get("members")) {
      if (member.get("role").asText().equals(role)) {
        found.add(member.get("id").asText());
      }
    }
    return found;
  }

  @Test
  void memberIsAddedPromotedAndRemovedThroughFollowers() throws Exception {
    HttpTestNode fourth = addNode(new NodeId("n4")).start();
    Response added = follower().client().post(MEMBERS, body("n4", ""));
    assertEquals(201, added.status(), added.text());
    assertEquals(List.of("n4"), ids(added, "learner"));
    assertEquals(3, added.json().get("founders").size());
    Waiting.until(
        "n4 knows that it is a voter",
        () -> fourth.raft.status().membership().voters().contains(fourth.id));
    Response written = fourth.client().put("/v1/kv/through-n4", "x");
    assertEquals(201, written.status(), written.text());
    Waiting.until(
        "the membership change has ended", () -> !leader().raft.status().membership().joint());
    Response shown = fourth.client().get("/v1/cluster");
    assertEquals(List.of("n1", "n2", "n3", "n4"), ids(shown, "voter"));

    Response removed = fourth.client().delete(MEMBERS + "/n4");
    assertEquals(200, removed.status(), removed.text());
    assertEquals(List.of("n1", "n2", "n3"), ids(removed, "voter"));
    assertEquals(404, follower().client().delete(MEMBERS + "/n4").status());
  }

  @Test
  void observerServesReadsAndIsPromotedOnRequest() throws Exception {
    HttpTestNode fourth = addNode(new NodeId("n4")).start();
    Response added = leader().client().post(MEMBERS, body("n4", ",\"role\":\"observer\""));
    assertEquals(201, added.status(), added.text());
    assertEquals(201, leader().client().put("/v1/kv/a", "1").status());
    Waiting.until("n4 has the key", () -> fourth.client().get("/v1/kv/a?raw").status() == 200);
    assertEquals(List.of("n4"), ids(fourth.client().get("/v1/cluster"), "observer"));
    Waiting.until(
        "n4 is promoted",
        () -> follower().client().post(MEMBERS + "/n4:promote", "").status() == 200);
    assertTrue(leader().raft.status().membership().voters().contains(fourth.id));
  }

  @Test
  void removalThatWouldLoseTheQuorumIsRefused() throws Exception {
    List<NodeId> members = List.of(new NodeId("m1"), new NodeId("m2"), new NodeId("m3"));
    TestNetwork separateNetwork = new TestNetwork();
    try (HttpTestNode first =
            new HttpTestNode(members.get(0), members, separateNetwork, options()).start();
        HttpTestNode second =
            new HttpTestNode(members.get(1), members, separateNetwork, options()).start()) {
      Waiting.until("a node leads", () -> leads(first) || leads(second));
      Waiting.until(
          "the cluster serves reads", () -> first.client().get("/v1/kv/a").status() == 404);
      String follower = leads(first) ? "m2" : "m1";
      Response refused = first.client().delete(MEMBERS + "/" + follower);
      assertEquals(409, refused.status(), refused.text());
      assertEquals("quorum-would-be-lost", refused.json().get("code").asText());
      assertEquals("not_applied", refused.json().get("outcome").asText());
      assertEquals(2, refused.json().get("voters").asInt());
      assertEquals(1, refused.json().get("heard").asInt());
      assertEquals(2, refused.json().get("needed").asInt());
      assertEquals(3, first.raft.status().membership().voters().size());
      Response removed = first.client().delete(MEMBERS + "/m3");
      assertEquals(200, removed.status(), removed.text());
    }
  }

  private static HttpOptions options() {
    return HttpOptions.listen("127.0.0.1", 0);
  }

  @Test
  void invalidMembershipRequestIsRefused() throws Exception {
    HttpTestNode follower = follower();
    assertEquals(400, follower.client().post(MEMBERS, "{\"id\":\"n9\"}").status());
    assertEquals(400, follower.client().post(MEMBERS, body("n 9", "")).status());
    assertEquals(400, follower.client().post(MEMBERS, body("n9", ",\"role\":\"king\"")).status());
    assertEquals(
        422,
        follower
            .client()
            .post(MEMBERS, body("n9", ",\"role\":\"observer\",\"replaces\":\"n1\""))
            .status());
    assertEquals(409, follower.client().post(MEMBERS, body("n1", "")).status());
    assertEquals(404, follower.client().post(MEMBERS, body("n9", ",\"replaces\":\"n7\"")).status());
    assertEquals(404, follower.client().post(MEMBERS + "/n9:promote", "").status());
    assertEquals(404, follower.client().post(MEMBERS + "/n1:crown", "").status());
    assertEquals(405, follower.client().get(MEMBERS).status());
  }

  @Test
  void leaseReadsAreSwitchedOnAndOffThroughAnyNode() throws Exception {
    String configure = "/v1/cluster:configure";
    JsonNode before = follower().client().get("/v1/cluster").json();
    assertFalse(before.get("lease_reads").asBoolean());
    assertEquals(0, before.get("lease_ms").asLong());
    Response on = follower().client().post(configure, "{\"lease_reads\":true}");
    assertEquals(200, on.status(), on.text());
    assertTrue(on.json().get("lease_reads").asBoolean());
    assertEquals(3, ids(on, "voter").size());
    long lease = leader().raft.status().membership().leaseMillis();
    assertEquals(lease, on.json().get("lease_ms").asLong());
    assertTrue(lease > 0);
    for (HttpTestNode node : nodes) {
      Waiting.until(
          "each node has the setting", () -> node.raft.status().membership().leaseReads());
      assertEquals(lease, node.client().get("/v1/cluster").json().get("lease_ms").asLong());
    }
    Waiting.until(
        "reads are served by the lease",
        () -> {
          follower().client().get("/v1/kv/a");
          leader().client().get("/v1/kv/a");
          return leader().raft.status().leaseReads() > 0;
        });
    Response again = leader().client().post(configure, "{\"lease_reads\":true}");
    assertEquals(on.json().get("index").asLong(), again.json().get("index").asLong());
    Response off = leader().client().post(configure, "{\"lease_reads\":false}");
    assertEquals(200, off.status(), off.text());
    assertEquals(0, off.json().get("lease_ms").asLong());
  }

  @Test
  void leadershipIsTransferredThroughAnyNode() throws Exception {
    HttpTestNode oldLeader = leader();
    HttpTestNode target = follower();
    Response transferred =
        target.client().post("/v1/cluster:transfer-leadership", "{\"to\":\"" + target.id + "\"}");
    assertEquals(200, transferred.status(), transferred.text());
    assertEquals(target.id.text(), transferred.json().get("leader").asText());
    assertNotEquals(oldLeader.id.text(), transferred.json().get("leader").asText());
    assertEquals(
        404, target.client().post("/v1/cluster:transfer-leadership", "{\"to\":\"n9\"}").status());
  }
}
