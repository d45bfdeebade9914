package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.Waiting;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests three nodes over HTTP: each of them accepts every request. */
class ThreeNodesTest {
  private final Trio trio = new Trio();
  private final TestNetwork network = trio.network;
  private final List<HttpTestNode> nodes = trio.nodes;
  private final HttpTestNode leader = trio.leader;
  private final HttpTestNode follower = trio.follower;

  @AfterEach
  void stop() {
    trio.close();
  }

  @Test
  void writeThroughAnyNodeIsReadableOnAllNodes() throws Exception {
    for (int i = 0; i < 20; i++) {
      HttpTestNode writer = nodes.get(i % 3);
      Response written = writer.client().put("/v1/kv/any", "v" + i);
      assertEquals(i == 0 ? 201 : 200, written.status(), written.text());
      assertEquals(writer.id.text(), written.header("Lockstep-Node"));
      assertEquals(leader.id.text(), written.header("Lockstep-Leader"));
      for (HttpTestNode reader : nodes) {
        assertEquals("v" + i, reader.client().get("/v1/kv/any?raw").text());
      }
    }
  }

  @Test
  void watchOnAFollowerReportsWritesOfTheLeader() throws Exception {
    try (Stream stream =
        new Stream(follower.client().connect(), "/v1/watch/w", "Accept: application/x-ndjson")) {
      stream.nextJson();
      long revision = leader.client().put("/v1/kv/w", "x").json().get("revision").asLong();
      assertEquals(revision, stream.nextJson().get("revision").asLong());
    }
  }

  /** The follower has not applied the grant yet when the watch begins. */
  @Test
  void watchOnAFollowerBeginsWithTheLatestGrant() throws Exception {
    Runnable resume = follower.pauseApplying();
    long token = leader.client().post("/v1/locks/w:acquire", "{}").json().get("token").asLong();
    try (RawHttpClient.Connection watch = follower.client().connect()) {
      watch.send("GET", "/v1/watch/w?kind=lock&initial", new byte[0], "Accept: text/event-stream");
      resume.run();
      assertEquals(200, watch.head().status());
      String first = new String(watch.chunk(), StandardCharsets.UTF_8);
      String begin = "event: state\ndata: {\"revision\":" + token + ",\"items\":[{";
      assertTrue(first.startsWith(begin + "\"type\":\"acquired\","), first);
      String end = "id: " + token + "\nevent: synced\ndata: {\"revision\":" + token + "}\n\n";
      assertTrue(first.endsWith(end), first);
    }
  }

  @Test
  void waiterOnAFollowerIsGrantedALockReleasedOnTheLeader() throws Exception {
    long token = leader.client().post("/v1/locks/a:acquire", "{}").json().get("token").asLong();
    try (RawHttpClient.Connection waiter = follower.client().connect()) {
      byte[] body = "{\"wait\":\"20s\"}".getBytes(StandardCharsets.UTF_8);
      waiter.send("POST", "/v1/locks/a:acquire", body);
      Waiting.until(
          "the request waits",
          () -> leader.client().get("/v1/locks/a").json().get("queue_length").asInt() == 1);
      String release = "{\"token\":" + token + "}";
      assertEquals(200, leader.client().post("/v1/locks/a:release", release).status());
      Response granted = waiter.answer(false);
      assertEquals(200, granted.status(), granted.text());
      assertTrue(granted.json().get("token").asLong() > token);
    }
  }

  @Test
  void waiterOfADisconnectedNodeLeavesTheQueue() throws Exception {
    long token = leader.client().post("/v1/locks/g:acquire", "{}").json().get("token").asLong();
    try (RawHttpClient.Connection waiter = follower.client().connect()) {
      byte[] body = "{\"wait\":\"60s\"}".getBytes(StandardCharsets.UTF_8);
      waiter.send("POST", "/v1/locks/g:acquire", body);
      Waiting.until(
          "the request waits",
          () -> leader.client().get("/v1/locks/g").json().get("queue_length").asInt() == 1);
      network.disconnect(follower.id);
      Waiting.until(
          "the waiter has left the queue",
          () -> leader.client().get("/v1/locks/g").json().get("queue_length").asInt() == 0);
      leader.client().post("/v1/locks/g:release", "{\"token\":" + token + "}");
      assertEquals("free", leader.client().get("/v1/locks/g").json().get("state").asText());
    }
  }

  @Test
  void minorityRefusesRequestsWithinTheirDeadline() throws Exception {
    leader.client().put("/v1/kv/m", "before");
    network.disconnect(leader.id);
    RawHttpClient minority = leader.client();
    Response write = minority.put("/v1/kv/m", "lost?", "Request-Timeout: 1s");
    assertTrue(write.status() == 503 || write.status() == 504, write.text());
    JsonNode problem = write.json();
    assertEquals(
        write.status() == 504 ? "unknown" : "not_applied", problem.get("outcome").asText());
    Response read = minority.get("/v1/kv/m", "Request-Timeout: 1s");
    assertTrue(read.status() == 503 || read.status() == 504, read.text());
    assertEquals("not_applied", read.json().get("outcome").asText());
    HttpTestNode other = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
    Waiting.until(
        "the majority accepts writes",
        () -> other.client().put("/v1/kv/m", "after", "Request-Timeout: 1s").status() == 200);
    assertNotEquals(leader.id, other.raft.status().leader());
    network.reconnect(leader.id);
    Waiting.until(
        "the old leader has the latest write",
        () -> minority.get("/v1/kv/m?raw", "Request-Timeout: 1s").text().equals("after"));
  }

  @Test
  void writeThatBeginsWithoutALeaderWaitsForTheNextOne() throws Exception {
    nodes.forEach(node -> network.disconnect(node.id));
    Waiting.until(
        "no node knows a leader",
        () -> nodes.stream().allMatch(node -> node.raft.status().leader() == null));
    try (RawHttpClient.Connection connection = follower.client().connect()) {
      int before = follower.coordinator.openRequests().outstanding();
      connection.send("PUT", "/v1/kv/late", new byte[] {'x'}, "Request-Timeout: 20s");
      Waiting.until(
          "the write waits", () -> follower.coordinator.openRequests().outstanding() > before);
      nodes.stream().filter(node -> node != leader).forEach(node -> network.reconnect(node.id));
      Response written = connection.answer(false);
      assertEquals(201, written.status(), written.text());
      assertNotEquals(leader.id.text(), written.header("Lockstep-Leader"));
    }
    assertEquals("x", follower.client().get("/v1/kv/late?raw").text());
  }

  @Test
  void clusterStatusListsAllMembers() throws Exception {
    JsonNode page = follower.client().get("/v1/cluster").json();
    assertEquals(follower.id.text(), page.get("node").asText());
    assertEquals(leader.id.text(), page.get("leader").asText());
    assertEquals("follower", page.get("role").asText());
    assertEquals(3, page.get("members").size());
    assertTrue(page.get("members").get(0).get("connected").asBoolean());
    Waiting.until("the follower is ready", () -> follower.client().get("/readyz").status() == 200);
    network.disconnect(follower.id);
    Waiting.until(
        "the follower is not ready", () -> follower.client().get("/readyz").status() == 503);
    assertEquals(200, follower.client().get("/livez").status());
  }
}
