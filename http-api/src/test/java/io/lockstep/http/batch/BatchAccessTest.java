package io.lockstep.http.batch;

import static io.lockstep.http.batch.Calls.batchOf;
import static io.lockstep.http.batch.Calls.get;
import static io.lockstep.http.batch.Calls.outcomes;
import static io.lockstep.http.batch.Calls.post;
import static io.lockstep.http.batch.Calls.put;
import static io.lockstep.http.batch.Calls.resultsOf;
import static io.lockstep.http.batch.Calls.send;
import static io.lockstep.http.batch.Calls.several;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.tls.TlsSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that credentials, permissions, quotas, the audit log and metrics apply to each call. */
class BatchAccessTest {
  private static final String PAGE = "https://app.example";
  private static final HttpOptions OPTIONS =
      HttpOptions.listen("127.0.0.1", 0).withOrigins(List.of(PAGE));

  private final HttpTestNode node = HttpTestNode.lone(OPTIONS);
  private final RawHttpClient http = node.client();
  private final TestUsers users = new TestUsers(node);
  private final String administrator = users.administrator();
  private final String ann = users.user("ann", own(ObjectKind.KEY), own(ObjectKind.LOCK));

  private static Permission own(ObjectKind kind) {
    return new Permission(kind, KeyRange.prefix(Bytes.utf8("ann/")), true, true, false);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void eachCallHasThePermissionsOfTheBatchsToken() throws IOException {
    users.mode(AuthMode.ENFORCE);
    List<ObjectNode> calls = List.of(put("ann/a", "v"), put("bob/a", "v"), get("bob/a"));
    String refused = "unauthenticated unauthenticated unauthenticated";

    assertEquals("201 forbidden forbidden", outcomes(send(http, calls, ann)));
    assertEquals(refused, outcomes(send(http, calls)));
    assertEquals(refused, outcomes(send(http, calls, "Authorization: Bearer lockstep_0123_wrong")));
  }

  @Test
  void callCannotNameCredentialsOrAnOrigin() throws IOException {
    users.mode(AuthMode.ENFORCE);
    List<String> headers =
        List.of(
            administrator,
            administrator.replace("Authorization", "aUTHORIZATION"),
            "Cookie: a=b",
            "Host: localhost",
            "Origin: " + PAGE,
            "Forwarded: for=127.0.0.1",
            "X-Forwarded-For: 127.0.0.1",
            "Lockstep-Movable: true");

    for (String header : headers) {
      assertEquals("not-batchable", outcomes(send(http, List.of(put("bob/a", "v", header)), ann)));
    }
    assertEquals(404, http.get("/v1/kv/bob/a", administrator).status());
  }

  @Test
  void batchThroughAProxyRunsNoCallInAnyMode() throws IOException {
    String batch = batchOf(List.of(put("a", "v")));

    for (AuthMode mode : AuthMode.values()) {
      users.mode(mode);
      for (String header : List.of("X-Forwarded-For: 192.0.2.1", "Via: 1.1 proxy")) {
        JsonNode refusal = http.post(Batch.PATH, batch, header, administrator).json();
        assertEquals("not-batchable", refusal.path("code").asText(), mode + " " + header);
        assertEquals("not_applied", refusal.path("outcome").asText());
      }
    }
    assertEquals(404, http.get("/v1/kv/a", administrator).status());
  }

  @Test
  void onlyAPageOfAnAllowedOriginCanSendABatch() throws IOException {
    String batch = batchOf(List.of(put("a", "v")));

    assertEquals(403, http.post(Batch.PATH, batch, "Origin: https://other.example").status());
    String head = "POST /v1/batch HTTP/1.1\r\nHost: other.example\r\nContent-Length: ";
    assertEquals(403, http.raw(head + batch.length() + "\r\n\r\n" + batch).status());
    Response allowed = http.post(Batch.PATH, batch, "Origin: " + PAGE);
    assertEquals("201", outcomes(resultsOf(allowed)));
    assertEquals(PAGE, allowed.header("Access-Control-Allow-Origin"));
  }

  @Test
  void withTlsABatchNeedsACertificateOrAToken() throws IOException {
    try (HttpTestNode secure =
        HttpTestNode.lone(OPTIONS.withTls(TlsSource.of(TestCertificates.PROD.node())))) {
      String token = new TestUsers(secure).administrator();
      RawHttpClient stranger = secure.clientWithoutCertificate();
      List<ObjectNode> calls = List.of(put("a", "v"));

      assertEquals(401, stranger.post(Batch.PATH, batchOf(calls)).status());
      assertEquals("201", outcomes(send(secure.client(), calls)));
      assertEquals("200", outcomes(send(stranger, calls, token)));
    }
  }

  @Test
  void auditLogAndMetricsHaveEachCall() throws IOException {
    users.mode(AuthMode.ENFORCE);
    node.audit.clear();

    send(
        http,
        List.of(
            put("ann/a", "v", "Request-Id: own"),
            put("bob/a", "v", "Request-Id: foreign"),
            get("ann/absent")),
        ann);

    List<String> lines = new ArrayList<>();
    for (String line : node.audit) {
      JsonNode json = new ObjectMapper().readTree(line);
      lines.add(
          json.get("request_id").asText()
              + " "
              + json.get("user").asText()
              + " "
              + json.get("status"));
    }
    assertEquals(List.of("foreign ann 403", "own ann 201"), lines.stream().sorted().toList());
    assertEquals(
        List.of("GET /v1/kv 404", "PUT /v1/kv 201", "PUT /v1/kv 403"),
        node.responses.stream().filter(line -> line.contains("/v1/kv")).sorted().toList());
  }

  @Test
  void rateCountsEachCallButNeitherTheBatchNorARelease() throws IOException {
    long token = http.post("/v1/locks/ann/a:acquire", "{}", ann).json().get("token").asLong();
    http.put("/v1/quotas/users/ann", "{\"requests_per_second\":3}", administrator);
    node.clock.stop();
    List<ObjectNode> calls = new ArrayList<>(several(5, i -> put("ann/" + i, "v")));
    calls.add(post("/v1/locks/ann/a:release", "{'token':" + token + "}"));

    assertEquals("201 201 201 rate-limited rate-limited 200", outcomes(send(http, calls, ann)));
  }

  @Test
  void openRequestsCountEachCallUntilItEnds() throws IOException {
    http.put("/v1/quotas/users/ann", "{\"open_requests\":2}", administrator);
    // Such a batch is large enough to count as an upload while it arrives.
    List<ObjectNode> calls = Collections.nCopies(3, put("ann/a", "v".repeat(4_000)));

    assertEquals("201 200 rate-limited", outcomes(send(http, calls, ann)));
    assertFalse(outcomes(send(http, calls.subList(0, 2), ann)).contains("rate-limited"));
  }
}
