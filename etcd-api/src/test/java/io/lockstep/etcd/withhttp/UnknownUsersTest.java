package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.port.StartingService;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.TestProtocols;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.peer.Ports;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.Waiting;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A node that may lack a client's user or token sends no refusal that the client takes as final.
 */
class UnknownUsersTest {
  private static final String LOOPBACK = "127.0.0.1";
  private static final HttpOptions PLAIN = HttpOptions.listen(LOOPBACK, 0);
  private static final TestCertificates PROD = TestCertificates.PROD;
  private static final TlsSource SOURCE = TlsSource.of(PROD.node());
  private static final HttpOptions TLS = PLAIN.withTls(SOURCE);

  private static final String NO_CREDENTIALS = "User-Agent: test";
  private static final String NEWER_TOKEN = "Authorization: Bearer lockstep_t9_secret";
  private static final List<String> CREDENTIALS =
      List.of(NO_CREDENTIALS, NEWER_TOKEN, "Authorization: Bearer jwt-alice");

  private static final String SOON = "Request-Timeout: 100ms";
  private static final String PATIENT = "Request-Timeout: 30s";
  private static final String EVENTS = "Accept: text/event-stream";
  private static final String WAITING = "waits for n2";
  private static final int GRPC_UNAVAILABLE = 14;
  private static final int WINDOW_BYTES = 1 << 16;

  private final Vertx vertx = Vertx.vertx();
  private final SSLSocketFactory anonymous = TestCertificates.sockets(null, PROD.user(), vertx);

  /** A request with the header of a token. */
  private interface Request {
    Response send(HttpTestNode node, String token) throws IOException;
  }

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void startingNodeAsksEachClientToRetry() throws IOException {
    int port = Ports.free();
    listenAsStartingNode(HttpOptions.listen(LOOPBACK, port).withTls(SOURCE));
    assertEachProtocolAsksForRetry(port);
    RawHttpClient http = new RawHttpClient(port, anonymous);
    assertEquals(GRPC_UNAVAILABLE, etcdCode(http.post("/v3/auth/authenticate", "{}")));
    assertThrows(IOException.class, () -> http.get("/v1/watch/a", NEWER_TOKEN, EVENTS));
  }

  @Test
  void startingNodeTellsAForeignHostOnlyToRetry() throws IOException {
    int port = Ports.free();
    listenAsStartingNode(HttpOptions.listen(LOOPBACK, port));
    for (String target : List.of("/v1/kv/a", "/readyz")) {
      Response response = getAtForeignHost(port, target, NEWER_TOKEN);
      assertEquals(503, response.status(), response.text());
      assertFalse(response.text().contains(WAITING), response.text());
    }
  }

  @Test
  void recoveringNodeAsksEachClientToRetry() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(TLS)) {
      for (RecoveryStatus status : EnumSet.complementOf(EnumSet.of(RecoveryStatus.DONE))) {
        node.recovery = status;
        RawHttpClient http = node.clientWithoutCertificate();
        for (String target : List.of("/", "/metrics", "/health", "/v1/cluster", "/v1/kv/a")) {
          assertEquals(503, http.get(target, NEWER_TOKEN, SOON).status(), status + " " + target);
        }
        assertThrows(IOException.class, () -> http.get("/v1/watch/a", EVENTS, SOON));
      }
    }
  }

  @Test
  void restartedNodeWithoutALeaderAsksEachClientToRetry() throws IOException {
    List<NodeId> members = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    try (HttpTestNode node =
        new HttpTestNode(members.getFirst(), members, new TestNetwork(), TLS).startCutOff()) {
      Waiting.until("the node serves data", () -> node.coordinator.recovery().isDone());
      assertEachProtocolAsksForRetry(node.port());
    }
  }

  @Test
  void newerTokenReplacesACertificateAndItsRequestKeepsItsBody() throws Exception {
    String value = "v".repeat(400_000);
    try (Trio trio = new Trio(TLS)) {
      Response put =
          sendWithNewerToken(
              trio.follower,
              new TestUsers(trio.leader),
              (node, token) ->
                  node.clientWithoutCertificate().put("/v1/kv/a", value, token, PATIENT));
      assertEquals(201, put.status(), put.text());
      assertEquals(value, trio.leader.client().get("/v1/kv/a?raw").text());
      RawHttpClient stranger = trio.follower.clientWithoutCertificate();
      assertEquals(401, stranger.put("/v1/kv/a", "1", NEWER_TOKEN, PATIENT).status());
    }
  }

  @Test
  void newerTokenPassesAStaleReadOfItsOwnUser() throws Exception {
    assertNewerTokenPassesEnforcement(
        (node, token) -> node.client().get("/v1/auth?consistency=stale", token, PATIENT));
  }

  @Test
  void newerTokenPassesAtAForeignHost() throws Exception {
    assertNewerTokenPassesEnforcement(
        (node, token) -> getAtForeignHost(node.port(), "/v1/users", token));
  }

  @Test
  void tokenOfAnIssuerWithoutKeysGetsARetryWhereItMatters() throws IOException {
    String token = "Authorization: Bearer unread-alice";
    try (HttpTestNode node = HttpTestNode.lone(TLS)) {
      RawHttpClient http = node.clientWithoutCertificate();
      assertEquals(404, node.client().get("/v1/kv/a", token).status());
      TestUsers users = new TestUsers(node);
      users.administrator();
      for (AuthMode mode : List.of(AuthMode.OFF, AuthMode.ENFORCE)) {
        users.mode(mode);
        assertEquals(503, http.get("/v1/kv/a", token).status(), mode.name());
        assertEquals(503, http.put("/v1/kv/a", "1", token).status(), mode.name());
        assertEquals(GRPC_UNAVAILABLE, etcdCode(range(http, token)), mode.name());
      }
    }
  }

  @Test
  void stateThatANodePassesAfterItsStartCutsAWatchInsteadOfDenyingIt() throws IOException {
    try (Trio trio = new Trio()) {
      HttpTestNode node = trio.follower;
      TestUsers users = new TestUsers(trio.leader);
      users.administrator();
      try (RawHttpClient.Stream watch =
          new RawHttpClient.Stream(node.client().connect(), "/v1/watch/a", EVENTS)) {
        assertEquals(200, watch.head().status());
        node.status = RaftStatus.beforeStart(node.id, node.raft.status().membership());
        users.mode(AuthMode.ENFORCE);
        assertThrows(
            IOException.class,
            () -> {
              while (true) {
                String frame = watch.next();
                assertFalse(frame.contains("unauthenticated"), frame);
              }
            });
      }
    }
  }

  private void listenAsStartingNode(HttpOptions options) {
    StartingService.listen(
            vertx,
            options,
            HttpTestNode.newGate(),
            TestProtocols.PATHS,
            new NodeId("n1"),
            () -> WAITING)
        .await();
  }

  private void assertEachProtocolAsksForRetry(int port) throws IOException {
    RawHttpClient http = new RawHttpClient(port, anonymous);
    for (String credentials : CREDENTIALS) {
      assertEquals(503, http.get("/v1/kv/a?consistency=stale", credentials, SOON).status());
      assertEquals(503, http.put("/v1/kv/a", "1", credentials, SOON).status());
      assertEquals(503, http.get("/metrics", credentials, SOON).status());
      assertEquals(GRPC_UNAVAILABLE, etcdCode(range(http, credentials, SOON)));
      assertEquals(503, sendByHttp2(port, "GET", "/v1/kv/a", credentials, SOON).status());
      String grpc = "Content-Type: application/grpc";
      Response call = sendByHttp2(port, "POST", "/etcdserverpb.KV/Range", grpc, credentials, SOON);
      assertEquals(Integer.toString(GRPC_UNAVAILABLE), call.header("grpc-status"));
    }
  }

  private Response sendByHttp2(int port, String method, String target, String... headers)
      throws IOException {
    try (RawHttp2Client http2 =
        new RawHttp2Client(
            anonymous.createSocket(InetAddress.getLoopbackAddress(), port), WINDOW_BYTES)) {
      return http2.request(method, target, headers).response();
    }
  }

  private static void assertNewerTokenPassesEnforcement(Request request) throws Exception {
    try (Trio trio = new Trio()) {
      TestUsers users = new TestUsers(trio.leader);
      users.administrator();
      users.mode(AuthMode.ENFORCE);
      Waiting.until(
          "the follower enforces permissions",
          () -> trio.follower.coordinator.view().access().mode().enforces());
      Response response = sendWithNewerToken(trio.follower, users, request);
      assertEquals(200, response.status(), response.text());
    }
  }

  /** The follower applies the token only after the request has reached it. */
  private static Response sendWithNewerToken(
      HttpTestNode follower, TestUsers atLeader, Request request) throws Exception {
    Runnable resume = follower.pauseApplying();
    FutureTask<Response> response;
    try {
      String token = atLeader.administrator();
      response = new FutureTask<>(() -> request.send(follower, token));
      Thread.startVirtualThread(response);
      Waiting.until(
          "the request waits or has ended",
          () -> response.isDone() || follower.coordinator.openRequests().reads() > 0);
    } finally {
      resume.run();
    }
    return response.get();
  }

  private static Response getAtForeignHost(int port, String target, String token)
      throws IOException {
    String request =
        "GET %s HTTP/1.1\r\nHost: tunnel.example\r\n%s\r\n%s\r\n\r\n"
            .formatted(target, token, PATIENT);
    return new RawHttpClient(port).raw(request);
  }

  private static Response range(RawHttpClient http, String... headers) throws IOException {
    return http.post("/v3/kv/range", "{\"key\":\"YQ==\"}", headers);
  }

  private static int etcdCode(Response response) throws IOException {
    return response.json().get("code").asInt();
  }
}
