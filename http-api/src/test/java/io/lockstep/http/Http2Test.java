package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttp2Client.Call;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.testing.Waiting;
import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The native API over HTTP/2, with many requests on one connection. */
class Http2Test {
  @RegisterExtension
  static final LoneNode LONE = LoneNode.withSmallBuffers(HttpOptions.Times.DEFAULT);

  private static final String LINES = "Accept: application/x-ndjson";

  private final HttpTestNode node = LONE.node();
  private final RawHttpClient http1 = LONE.http();

  private RawHttp2Client connect() throws IOException {
    return new RawHttp2Client(node.port());
  }

  private static String code(Call call) throws IOException {
    return call.response().json().get("code").asText();
  }

  private void awaitWatches(int count) {
    Waiting.until(count + " watches are open", () -> node.http.stats().watches() == count);
  }

  @Test
  void responsesHaveTheStatusHeadersAndBodyOfHttp1() throws Exception {
    try (RawHttp2Client http = connect()) {
      assertEquals(201, http.send("PUT", "/v1/kv/same", "v".repeat(300_000)).response().status());
      for (String method : List.of("GET", "HEAD", "OPTIONS", "PATCH")) {
        for (String target : List.of("/v1/kv/same", "/v1/kv/none", "/v1/kv/%zz", "/v1/problems")) {
          Response expected = http1.call(method, target, "", "Request-Id: same-request");
          Response actual = http.request(method, target, "Request-Id: same-request").response();
          String request = method + " " + target;
          assertEquals(expected.status(), actual.status(), request);
          assertEquals(expected.text(), actual.text(), request);
          for (String name : List.of("content-type", "etag", "allow", "lockstep-revision")) {
            assertEquals(expected.headers().get(name), actual.headers().get(name), request);
          }
        }
      }
    }
  }

  @Test
  void offerToUpgradeIsIgnored() throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + node.port() + "/livez");
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpResponse<String> response =
          client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode());
      assertEquals(HttpClient.Version.HTTP_1_1, response.version());
    }
  }

  @Test
  void refusedRequestsLeaveTheOtherStreamsOpen() throws Exception {
    try (RawHttp2Client http = connect()) {
      Call watch = http.request("GET", "/v1/watch/refused", LINES);
      assertEquals(200, watch.status());
      String half = "a".repeat(9_000);
      assertEquals("target-too-long", code(http.request("GET", "/v1/kv/" + half.repeat(5))));
      assertEquals("headers-too-large", code(http.request("GET", "/", "A: " + half, "B: " + half)));
      assertEquals("malformed-http", code(http.request("GET", "/livez", "A: b\r\nC: d")));
      assertEquals("malformed-http", code(http.request("GET", "/v1/kv/a b")));
      for (String header :
          List.of("A b: c", "Connection: close", "TE: gzip", ":status: 200", ":other: a")) {
        assertEquals("malformed-http", code(http.request("GET", "/livez", header)), header);
      }
      assertEquals("unexpected-body", code(http.send("GET", "/v1/kv/a", "body")));
      assertEquals(413, http.begin("PUT", "/v1/kv/a", "Content-Length: 99000000").status());
      assertEquals("cross-origin", code(http.send("PUT", "/v1/kv/a", "", "Origin: http://other")));
      String own = "Origin: http://127.0.0.1:" + node.port();
      assertEquals(201, http.send("PUT", "/v1/kv/refused", "still open", own).status());
      watch.awaitText("still open");
    }
  }

  @Test
  void invalidAuthorityOfOldEtcdClientsIsAccepted() throws Exception {
    try (RawHttp2Client http = connect()) {
      String authority = ":authority: #initially=[http://127.0.0.1:1]";
      assertEquals(200, http.request("GET", "/livez", authority).status());
    }
  }

  @Test
  void resetEndsOneWatchAndADisconnectEndsAll() throws Exception {
    awaitWatches(0);
    try (RawHttp2Client http = connect()) {
      List<Call> watches = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        watches.add(http.request("GET", "/v1/watch/ends", LINES));
      }
      http.ping();
      awaitWatches(300);
      for (Call watch : watches.subList(2, 300)) {
        watch.cancel();
      }
      assertEquals(201, http.send("PUT", "/v1/kv/ends", "after the resets").status());
      watches.get(0).awaitText("after the resets");
      watches.get(1).awaitText("after the resets");
      awaitWatches(2);
    }
    awaitWatches(0);
  }

  @Test
  void resetEndsAWaitForALock() throws Exception {
    String acquire = "/v1/locks/waited:acquire";
    try (RawHttp2Client http = connect()) {
      assertEquals(200, http.send("POST", acquire, "{\"ttl\":\"5m\"}").status());
      Call waiter = http.send("POST", acquire, "{\"ttl\":\"5m\",\"wait\":\"50s\"}");
      Waiting.until("it waits", () -> hasWaiter());
      waiter.cancel();
      http.ping();
      Waiting.until("it has left", () -> !hasWaiter());
    }
  }

  private boolean hasWaiter() throws IOException {
    return http1.get("/v1/locks/waited").json().get("queue_length").asInt() > 0;
  }

  @Test
  void fullWindowPausesOnlyItsStreamAndLosesNothing() throws Exception {
    try (RawHttp2Client http = new RawHttp2Client(node.port(), 4_096)) {
      Call slow = http.request("GET", "/v1/watch/window/?prefix", LINES);
      Call fast = http.request("GET", "/v1/watch/window/?prefix", LINES);
      fast.allow(10 << 20);
      assertEquals(200, slow.status());
      assertEquals(200, fast.status());
      for (int i = 0; i < 40; i++) {
        http1.put("/v1/kv/window/" + i, "v".repeat(20_000) + i + ".");
      }
      fast.awaitText("v39.");
      assertTrue(node.http.stats().unsentBytes() < 400_000, "the node does not buffer all 800 kB");
      slow.allow(10 << 20);
      for (int i = 0; i < 40; i++) {
        slow.awaitText("v" + i + ".");
      }
    }
  }

  @Test
  void revocationEndsEveryStreamOfTheUserAndNoOther() throws Exception {
    TestUsers users = new TestUsers(node);
    String administrator = users.administrator();
    String reader =
        users.user(
            "reader", new Permission(ObjectKind.KEY, Permission.ALL_NAMES, true, false, false));
    users.mode(AuthMode.ENFORCE);
    try (RawHttp2Client http = connect()) {
      Call first = http.request("GET", "/v1/watch/revoked", LINES, reader);
      Call second = http.request("GET", "/v1/watch/revoked", LINES, reader);
      Call other = http.request("GET", "/v1/watch/revoked", LINES, administrator);
      assertEquals(
          List.of(200, 200, 200), List.of(first.status(), second.status(), other.status()));
      assertEquals(401, http.request("GET", "/v1/kv/revoked").status());
      users.apply(new AccessChange.RemoveUser("reader"));
      assertTrue(first.response().text().contains("unauthenticated"));
      assertTrue(second.response().text().contains("unauthenticated"));
      http1.put("/v1/kv/revoked", "secret", administrator);
      other.awaitText("secret");
    } finally {
      users.mode(AuthMode.OFF);
    }
  }

  @Test
  void stopSendsGoAwayAndEndsWatchesWithTheirLastMessage() throws Exception {
    try (HttpTestNode stopping = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
        RawHttp2Client http = new RawHttp2Client(stopping.port())) {
      Call watch = http.request("GET", "/v1/watch/a", LINES);
      assertEquals(200, watch.status());
      stopping.closeHttp();
      assertEquals(Http2Error.NO_ERROR, http.awaitGoAway());
      assertTrue(watch.response().text().contains("goodbye"), watch.response().text());
    }
  }

  @Test
  void writeThatCrossesTheFirstGoAwayIsServed() throws Exception {
    try (HttpTestNode stopping = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
        RawHttp2Client http = new RawHttp2Client(stopping.port())) {
      assertEquals(201, http.send("PUT", "/v1/kv/before", "1").status());
      CompletableFuture<Void> stopped =
          stopping.http.close(60_000).toCompletionStage().toCompletableFuture();
      assertEquals(List.of(Integer.MAX_VALUE), http.awaitGoAways(1));
      assertEquals(201, http.send("PUT", "/v1/kv/crossing", "1").status());
      http.acknowledgePing();
      assertEquals(List.of(Integer.MAX_VALUE, 3), http.awaitGoAways(2));
      stopped.join();
    }
  }
}
