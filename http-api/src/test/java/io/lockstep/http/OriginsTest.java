package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that only pages of configured origins can use a node from a browser. */
class OriginsTest {
  private static final String CONSOLE = "https://console.example";
  private static final String FROM_CONSOLE = "Origin: " + CONSOLE;
  private static final String PREFLIGHT = "Access-Control-Request-Method: PUT";

  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    List<String> origins = List.of("http://other.example:8080", CONSOLE);
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0).withOrigins(origins));
    http = node.client();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void assertReadable(Response response) {
    assertEquals(CONSOLE, response.header("Access-Control-Allow-Origin"), response.text());
    String vary = String.valueOf(response.header("Vary")).toLowerCase(java.util.Locale.ROOT);
    assertTrue(vary.contains("origin"), vary);
    String exposed = String.valueOf(response.header("Access-Control-Expose-Headers"));
    for (String name : response.headers().keySet()) {
      if (name.startsWith("lockstep-")
          || List.of("etag", "request-id", "location").contains(name)) {
        assertTrue(exposed.toLowerCase(java.util.Locale.ROOT).contains(name), name);
      }
    }
  }

  @Test
  void pageOfAConfiguredOriginCanReadAndWrite() throws IOException {
    Response put = http.put("/v1/kv/page", "x", FROM_CONSOLE, "Sec-Fetch-Site: cross-site");
    assertEquals(201, put.status());
    assertReadable(put);
    assertReadable(http.get("/v1/kv/page", FROM_CONSOLE));
    assertReadable(http.get("/v1/kv/none", FROM_CONSOLE));
    assertReadable(http.put("/v1/kv/page?if_revision=1", "x", FROM_CONSOLE));
    assertEquals(200, http.post("/v1/locks/page:acquire", "{\"ttl\":\"5m\"}").status());
    Response queued = http.post("/v1/locks/page:acquire", "{\"ttl\":\"5m\",\"keep\":true}");
    assertReadable(http.get(queued.header("Location"), FROM_CONSOLE));
    try (RawHttpClient.Connection stream = http.connect()) {
      stream.send("GET", "/v1/watch/page", new byte[0], FROM_CONSOLE);
      assertReadable(stream.head());
    }
  }

  @Test
  void preflightRequestOfAConfiguredOriginIsAllowed() throws IOException {
    String headers = "Access-Control-Request-Headers: idempotency-key,if-lock";
    Response allowed = http.call("OPTIONS", "/v1/kv/page", "", FROM_CONSOLE, PREFLIGHT, headers);
    assertEquals(204, allowed.status());
    assertReadable(allowed);
    assertEquals("idempotency-key,if-lock", allowed.header("Access-Control-Allow-Headers"));
    assertTrue(allowed.header("Access-Control-Allow-Methods").contains("DELETE"));
    assertEquals("600", allowed.header("Access-Control-Max-Age"));
  }

  @Test
  void pageOfAnotherOriginCannotReadOrWrite() throws IOException {
    for (String origin : List.of("http://evil.example", CONSOLE + ".evil.example", "null")) {
      Response read = http.get("/livez", "Origin: " + origin);
      assertEquals(200, read.status());
      assertNull(read.header("Access-Control-Allow-Origin"));
      assertEquals(403, http.put("/v1/kv/page", "x", "Origin: " + origin).status());
      Response preflight = http.call("OPTIONS", "/v1/kv/page", "", "Origin: " + origin, PREFLIGHT);
      assertEquals(403, preflight.status());
      assertNull(preflight.header("Access-Control-Allow-Origin"));
    }
  }
}
