package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.port.StartingService;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.TestProtocols;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.Ports;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.testing.Waiting;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the checks of {@code /readyz} and their texts, which {@code lockstep up} prints. */
class HealthResourceTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  private static JsonNode check(RawHttpClient http, String name) throws IOException {
    for (JsonNode check : http.get("/readyz?verbose").json().get("checks")) {
      if (check.get("name").asText().equals(name)) {
        return check;
      }
    }
    throw new AssertionError("no check " + name);
  }

  private static void assertCheck(boolean ok, String detail, JsonNode check) {
    assertEquals(ok, check.get("ok").asBoolean(), check.toString());
    assertTrue(check.get("detail").asText().startsWith(detail), check.toString());
  }

  @Test
  void newClusterIsReadyOnlyWithItsLevel() throws IOException {
    List<NodeId> ids = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    TestNetwork network = new TestNetwork();
    HttpOptions options = HttpOptions.listen("127.0.0.1", 0);
    try (HttpTestNode first = new HttpTestNode(ids.get(0), ids, network, options).start();
        HttpTestNode _ = new HttpTestNode(ids.get(1), ids, network, options).start()) {
      RawHttpClient http = first.client();
      Waiting.until("a leader confirms the state", () -> first.coordinator.local().isConfirmed());
      assertCheck(false, "waits for the level", check(http, "applied"));
      try (HttpTestNode _ = new HttpTestNode(ids.get(2), ids, network, options).start()) {
        Waiting.until("the node is ready", () -> http.get("/readyz").status() == 200);
        assertEquals(Level.NEWEST, first.coordinator.view().level());
      }
    }
  }

  @Test
  void nodeWithFullDiskIsReadyUntilItsReserveIsUsedUp() throws IOException {
    RawHttpClient http = LONE.http();
    assertCheck(true, "the log's disk has enough free space", check(http, "disk"));
    String lease = http.post("/v1/leases", "{\"ttl\":\"5m\"}").json().get("id").asText();
    LONE.node().log.room(Room.RESERVE);
    try {
      // The node checks its disk when it writes.
      Waiting.until("the disk is full", () -> http.put("/v1/kv/probe", "x").status() == 507);
      assertEquals(200, http.post("/v1/leases/" + lease + ":renew", "").status());
      assertEquals(200, http.get("/readyz").status());
      assertCheck(true, "the log's disk is nearly full", check(http, "disk"));
      LONE.node().log.room(Room.NONE);
      Waiting.until("the reserve is used up", () -> LONE.node().raft.room() == Room.NONE);
      assertEquals(503, http.get("/readyz").status());
      assertCheck(false, "the log's disk is full", check(http, "disk"));
    } finally {
      LONE.node().log.room(Room.AMPLE);
      Waiting.until("the disk has space", () -> LONE.node().raft.room() == Room.AMPLE);
    }
  }

  @Test
  void optionsRequestOfHaproxyGetsTheResponseOfGet() throws IOException {
    RawHttpClient http = LONE.http();
    for (String path : List.of("/livez", "/readyz")) {
      RawHttpClient.Response response = haproxyCheck(http, path);
      assertEquals(200, response.status(), response::text);
      assertEquals(http.get(path).text(), response.text());
      assertEquals("GET, HEAD, OPTIONS", http.post(path, "").header("Allow"));
    }
  }

  @Test
  void startingNodeAnswersOptionsRequests() throws Exception {
    Vertx vertx = Vertx.vertx();
    try {
      int port = Ports.free();
      HttpOptions options = HttpOptions.listen("127.0.0.1", port);
      StartingService.listen(
              vertx,
              options,
              HttpTestNode.newGate(),
              TestProtocols.PATHS,
              new NodeId("n1"),
              () -> "waits for n2")
          .await();
      assertEquals(200, haproxyCheck(new RawHttpClient(port), "/livez").status());
      assertEquals(503, haproxyCheck(new RawHttpClient(port), "/readyz").status());
    } finally {
      vertx.close().await();
    }
  }

  /** Sends the request of {@code option httpchk PATH}. */
  private static RawHttpClient.Response haproxyCheck(RawHttpClient http, String path)
      throws IOException {
    return http.raw("OPTIONS " + path + " HTTP/1.0\r\n\r\n");
  }

  @Test
  void cutOffNodeDoesNotCallItsStateCurrent() throws IOException {
    try (Trio trio = new Trio()) {
      RawHttpClient http = trio.follower.client();
      Waiting.until("the follower is ready", () -> http.get("/readyz").status() == 200);
      trio.network.disconnect(trio.follower.id);
      Waiting.until("it has lost its leader", () -> trio.follower.raft.status().leader() == null);
      assertCheck(false, "this node's state may be outdated", check(http, "confirmed"));
    }
  }

  @Test
  void followerThatAppliesNothingBecomesUnready() throws IOException {
    try (Trio trio = new Trio()) {
      RawHttpClient http = trio.follower.client();
      Runnable resume = trio.follower.pauseApplying();
      try {
        Waiting.until(
            "a write is committed", () -> trio.leader.client().put("/v1/kv/a", "x").status() < 300);
        Waiting.until(
            "the state is too old", () -> !trio.follower.coordinator.local().within(5_000));
        assertEquals(503, http.get("/readyz").status());
        assertCheck(false, "this node's state may be outdated", check(http, "confirmed"));
      } finally {
        resume.run();
      }
      Waiting.until("it has caught up", () -> http.get("/readyz").status() == 200);
    }
  }

  @Test
  void nodeWithoutPeersFailsTheLeaderAndConfirmedChecks() throws IOException {
    List<NodeId> members = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    HttpOptions options = HttpOptions.listen("127.0.0.1", 0);
    try (HttpTestNode alone =
        new HttpTestNode(members.getFirst(), members, new TestNetwork(), options).start()) {
      RawHttpClient http = alone.client();
      assertCheck(false, "no leader is known; no connection to n2, n3", check(http, "leader"));
      assertCheck(false, "no leader has confirmed yet", check(http, "confirmed"));
      assertCheck(true, "this node accepts requests", check(http, "serving"));
      assertEquals(503, haproxyCheck(http, "/readyz").status());
    }
  }
}
