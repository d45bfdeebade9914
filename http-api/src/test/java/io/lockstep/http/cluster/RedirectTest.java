package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Request;
import io.lockstep.raft.NodeId;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Contract (Any node): a follower forwards once to the leader, or returns its address. */
class RedirectTest {
  private static Trio trio;
  private static RawHttpClient follower;
  private static RawHttpClient leader;

  @BeforeAll
  static void start() {
    trio = new Trio();
    follower = trio.follower.client();
    leader = trio.leader.client();
  }

  @AfterAll
  static void stop() {
    trio.close();
  }

  /** Returns the path to which a response redirects, without the leader's address. */
  private static String redirectedTo(Response response) {
    assertEquals(307, response.status(), response.text());
    assertEquals(0, response.body().length);
    String location = Objects.requireNonNull(response.header("Location"));
    String address = "http://" + trio.leader.id;
    assertTrue(location.startsWith(address + "/"), location);
    return location.substring(address.length());
  }

  @Test
  void leaderServesTheRedirectedRequest() throws IOException {
    String target = "/v1/kv/a%20b?redirect=1&return=current";
    String path = redirectedTo(follower.put(target, "x", "If-None-Match: *"));
    assertEquals("/v1/kv/a%20b?return=current", path);
    assertEquals(404, leader.get("/v1/kv/a%20b").status(), "the redirected request had no effect");
    assertEquals(201, leader.put(path, "x", "If-None-Match: *").status());
    assertEquals("/v1/kv/a%20b", redirectedTo(follower.get("/v1/kv/a%20b?redirect")));
    String acquire = "/v1/locks/r?verb=acquire";
    assertEquals(acquire, redirectedTo(follower.post(acquire + "&redirect=true", "{}")));
    assertEquals("/v1/txn", redirectedTo(follower.post("/v1/txn?redirect=", "{\"then\":[]}")));
  }

  @Test
  void unexpectedBodyIsRefusedWithoutWaitingForIt() throws IOException {
    for (String method : new String[] {"GET", "DELETE"}) {
      try (RawHttpClient.Connection connection = follower.connect()) {
        connection.write(
            method + " /v1/kv/a?redirect HTTP/1.1\r\nHost: localhost\r\nContent-Length: 7\r\n\r\n");
        assertEquals("unexpected-body", connection.answer(false).json().get("code").asText());
      }
    }
  }

  @Test
  void leaderDoesNotRedirect() throws IOException {
    assertEquals(201, leader.put("/v1/kv/leads?redirect=1", "x").status());
    assertEquals("x", leader.get("/v1/kv/leads?raw&redirect=1").text());
  }

  /** A retry is the same request, with or without the redirect parameter. */
  @Test
  void idempotencyKeyIgnoresTheRedirectParameter() throws IOException {
    String key = "Idempotency-Key: by-redirect";
    String path = redirectedTo(follower.put("/v1/kv/once?redirect=1", "x", key));
    assertEquals(201, leader.put(path, "x", key).status());
    for (RawHttpClient client : List.of(leader, follower)) {
      Response again = client.put("/v1/kv/once", "x", key);
      assertEquals("true", again.header("Idempotency-Replayed"), again.text());
    }
    Response again = leader.put("/v1/kv/once?redirect=1", "x", key);
    assertEquals("true", again.header("Idempotency-Replayed"), again.text());
  }

  @Test
  void onlyValidRedirectParametersAreAccepted() throws IOException {
    assertEquals(201, follower.put("/v1/kv/not?redirect=false", "x").status());
    Response wrong = follower.put("/v1/kv/not?redirect=yes", "x");
    assertEquals("bad-parameter", wrong.json().get("code").asText());
    for (String target : List.of("/v1/cluster", "/v1/watch/a", "/v1/backup", "/v1/problems")) {
      Response refused = follower.get(target + "?redirect=1");
      assertEquals("unknown-parameter", refused.json().get("code").asText(), target);
    }
  }

  /** A follower serves these reads from its own state, so it does not redirect them. */
  @Test
  void readsOfTheFollowersOwnStateAreNotRedirected() throws IOException {
    long revision = leader.put("/v1/kv/weak", "x").json().get("revision").asLong();
    String target = "/v1/kv/weak?raw&redirect=1&";
    assertEquals("x", follower.get(target + "min_revision=" + revision).text());
    assertEquals("x", follower.get(target + "max_staleness=1h").text());
    assertEquals(200, follower.get(target + "consistency=stale").status());
    redirectedTo(follower.get(target + "consistency=linearizable"));
  }

  /** A client would normalize such a path when it follows a redirect, and request another key. */
  @Test
  void requestWithAPathThatClientsNormalizeIsNotRedirected() throws IOException {
    for (String name : List.of("x/../y", "x/./y", "x/%2E%2e", "..")) {
      Response put = follower.put("/v1/kv/" + name + "?redirect=1", "x");
      assertEquals(201, put.status(), name);
      assertNull(put.header("Location"));
    }
    assertEquals("/v1/kv/x/..y", redirectedTo(follower.put("/v1/kv/x/..y?redirect=1", "x")));
    assertEquals(
        "/v1/kv/%C3%A4", redirectedTo(follower.put("/v1/kv/\u00c3\u00a4?redirect=1", "x")));
    assertEquals(400, follower.put("/v1/kv/a#b?redirect=1", "x").status());
    assertEquals(400, follower.put("/v1/kv/a%2?redirect=1", "x").status());
  }

  /**
   * A leader announces no address if it listens on all addresses of its host and has no configured
   * address for clients.
   */
  @Test
  void requestIsForwardedWhenTheLeadersAddressIsUnknown() {
    try (Trio cluster = new Trio()) {
      NodeId leaderId = cluster.leader.id;
      Request removeAddress = new Request("test", null, new Command.AnnounceAddress(leaderId, ""));
      Waiting.until(
          "the follower forwards the request",
          () -> {
            // Remove the address on every attempt, because the leader announces it again.
            long deadline = System.nanoTime() + 1_000_000_000L;
            cluster.leader.coordinator.submit(removeAddress, deadline, answer -> {});
            Response put = cluster.follower.client().put("/v1/kv/a?redirect=1", "x");
            return put.status() == 201;
          });
    }
  }

  @Test
  void requestIsRefusedWithoutALeader() throws IOException {
    try (Trio cluster = new Trio()) {
      RawHttpClient client = cluster.follower.client();
      cluster.network.disconnect(cluster.follower.id);
      Waiting.until(
          "the node knows no leader", () -> cluster.follower.raft.status().leader() == null);
      Response refused = client.put("/v1/kv/a?redirect=1", "x", "Request-Timeout: 100ms");
      assertEquals(503, refused.status(), refused.text());
      assertEquals("no-leader", refused.json().get("code").asText());
    }
  }
}
