package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.port.StartingService;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.TestProtocols;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.Ports;
import io.lockstep.raft.tls.ForeignCertificate;
import io.lockstep.raft.tls.TlsEngine;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.Waiting;
import io.netty.handler.codec.http2.Http2Error;
import io.vertx.core.Vertx;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Responses of a node with TLS to clients with and without a certificate. */
class ClientTlsTest {
  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(Exchange.class);
  private static final HttpOptions OPTIONS = HttpOptions.listen("127.0.0.1", 0);
  private static final TestCertificates PROD = TestCertificates.PROD;
  private static final TestCertificates OTHER = new TestCertificates("other");
  private static final TlsSource SOURCE = TlsSource.of(PROD.nodeThatAlsoTrusts(OTHER));
  private static final Vertx VERTX = Vertx.vertx();

  private static HttpTestNode node;

  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeAll
  static void start() {
    node = HttpTestNode.lone(OPTIONS.withTls(SOURCE));
  }

  @AfterAll
  static void stop() {
    node.close();
    var _ = VERTX.close();
  }

  @BeforeEach
  void listen() {
    // The nodes of other tests write to this logger too, while this test reads the list.
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    LOGGER.addAppender(log);
  }

  @AfterEach
  void detach() {
    LOGGER.detachAppender(log);
  }

  private static RawHttpClient clientOf(TlsIdentity identity) {
    return new RawHttpClient(node.port(), TestCertificates.sockets(identity, PROD.user(), VERTX));
  }

  private String logText() {
    return String.join("\n", log.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
  }

  private static String refused(RawHttpClient http) throws IOException {
    Response refused = http.get("/v1/kv/a");
    assertEquals(401, refused.status());
    assertEquals("certificate-required", refused.json().get("code").asText());
    return refused.json().get("detail").asText();
  }

  @Test
  void clientsWithAUserOrMemberCertificateAreServed() throws Exception {
    assertEquals(201, clientOf(PROD.user()).put("/v1/kv/a", "1").status());
    assertEquals("1", clientOf(PROD.node()).get("/v1/kv/a").json().get("value").asText());
    assertEquals(200, clientOf(PROD.user()).get("/v1/backup").status());
    Waiting.until("the audit names the user", () -> logText().contains("by=\"user alice\""));
  }

  @Test
  void alpnSelectsHttp2AndTheCertificateCounts() throws Exception {
    assertEquals(200, statusOverHttp2(PROD.user()));
    assertEquals(401, statusOverHttp2(null));
    try (RawHttp2Client plain = new RawHttp2Client(node.port())) {
      assertEquals(
          "https-required", plain.request("GET", "/").response().json().get("code").asText());
      assertEquals(Http2Error.NO_ERROR, plain.awaitGoAway());
    }
  }

  private static int statusOverHttp2(@Nullable TlsIdentity own) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            TestCertificates.sockets(own, PROD.user(), VERTX)
                .createSocket("127.0.0.1", node.port());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
    socket.setSSLParameters(parameters);
    try (RawHttp2Client http = new RawHttp2Client(socket, 1 << 20)) {
      assertEquals("h2", socket.getApplicationProtocol());
      return http.request("GET", "/v1/cluster").response().status();
    }
  }

  @Test
  void etcdMemberListShowsPeerUrlsWithHttps() throws Exception {
    Response list = clientOf(PROD.user()).post("/v3/cluster/member/list", "{}");
    String url = list.json().at("/members/0/peerURLs/0").asText();
    assertTrue(url.startsWith("https://"), url);
  }

  @Test
  void clientWithoutCertificateGetsInstructions() throws Exception {
    RawHttpClient http = node.clientWithoutCertificate();
    assertTrue(refused(http).contains("lockstep certs user NAME"));
    String advice = http.get("/v1/kv/a").json().get("http_advice").asText();
    assertTrue(advice.contains("curl --cacert ca.crt --cert tls.crt --key tls.key"), advice);
    assertEquals(200, http.get("/livez").status());
    assertEquals(200, http.get("/readyz").status());
    assertEquals(401, http.get("/livez/").status());
    assertEquals(401, http.get("/v1/nothing").status());
    Response etcd = http.post("/v3/kv/range", "{\"key\":\"YQ==\"}");
    assertEquals(401, etcd.status());
    assertEquals(16, etcd.json().get("code").asInt(), "Unauthenticated, as etcd's clients know it");
  }

  @Test
  void passwordOrTokenReplacesTheCertificate() throws Exception {
    RawHttpClient http = node.clientWithoutCertificate();
    TestUsers users = new TestUsers(node);
    String administrator = users.administrator();
    String user = "{\"name\":\"app\",\"password\":\"secret\"}";
    // On a busy machine, the hash of a password can outlast the default timeout.
    String patient = "Request-Timeout: 30s";
    assertEquals(200, http.post("/v3/auth/user/add", user, administrator, patient).status());
    users.mode(AuthMode.OBSERVE);
    try {
      refused(http);
      String unknown = "Authorization: Bearer jwt-nobody";
      assertEquals(401, http.get("/v1/kv/a", unknown).status(), "a valid token, but no user");
      Response login = http.post("/v3/auth/authenticate", user, patient);
      String token = "Authorization: " + login.json().get("token").asText();
      assertEquals(200, http.post("/v3/kv/range", "{\"key\":\"YQ==\"}", token).status());
      try (Stream watch = new Stream(http.connect(), "/v1/watch/a", token)) {
        watch.next();
        users.apply(new AccessChange.RemoveUser("app"));
        assertThrows(EOFException.class, () -> watch.next(Integer.MAX_VALUE));
      }
      users.mode(AuthMode.ENFORCE);
      assertEquals("unauthenticated", http.get("/v1/kv/a").json().get("code").asText());
      assertEquals(200, http.get("/").status(), "a browser can open the page, and enter a token");
    } finally {
      users.mode(AuthMode.OFF);
    }
  }

  @Test
  void reasonOfARefusedCertificateIsInTheResponseAndTheLog() throws Exception {
    Clock early = Clock.offset(Clock.systemUTC(), Duration.ofDays(-1_000));
    TlsIdentity expired = TestCertificates.load(PROD.authority().at(early).user("carol"), early);
    String detail = refused(clientOf(expired));
    assertTrue(detail.startsWith("the certificate of user carol of cluster prod expired at 20"));
    assertTrue(detail.endsWith("lockstep certs user carol --ca CA --out DIR"), detail);
    assertTrue(logText().contains("client 127.0.0.1 was refused: " + detail), logText());
    detail = refused(clientOf(OTHER.user()));
    assertTrue(detail.contains("alice of cluster other is not for this cluster, which is prod"));
    detail = refused(clientOf(new TestCertificates("prod").node()));
    assertTrue(detail.contains("member n1 of cluster prod was issued by a CA that this node"));
  }

  @Test
  void newCertificateAppliesToNewConnectionsOnly() throws Exception {
    TlsIdentity before = SOURCE.current();
    TestCertificates next = new TestCertificates("prod");
    try (RawHttpClient.Connection old = clientOf(PROD.user()).connect()) {
      old.send("GET", "/v1/kv/none", new byte[0]);
      assertEquals(404, old.answer(false).status());
      SOURCE.replace(next.node());
      assertThrows(SSLException.class, () -> clientOf(PROD.user()).get("/v1/kv/none"));
      RawHttpClient renewed =
          new RawHttpClient(node.port(), TestCertificates.sockets(next.user(), VERTX));
      assertEquals(404, renewed.get("/v1/kv/none").status());
      old.send("GET", "/v1/kv/none", new byte[0]);
      assertEquals(404, old.answer(false).status(), "an open connection is still served");
    } finally {
      SOURCE.replace(before);
    }
    Waiting.until(
        "the log says what the client needs", () -> logText().contains("needs the ca.crt of this"));
  }

  @Test
  void wrongProtocolIsReported() throws Exception {
    Response plain = new RawHttpClient(node.port()).get("/livez");
    assertEquals(400, plain.status());
    assertEquals("https-required", plain.json().get("code").asText());
    try (HttpTestNode other = HttpTestNode.lone(OPTIONS)) {
      RawHttpClient http =
          new RawHttpClient(other.port(), TestCertificates.sockets(PROD.user(), VERTX));
      assertThrows(SSLException.class, () -> http.get("/livez"));
      assertTrue(logText().contains("speaks TLS, but this port speaks plain HTTP"), logText());
    }
  }

  @Test
  void unfinishedHandshakesDoNotCountAsClients() throws Exception {
    HttpOptions few = OPTIONS.withConnections(8, 8).withTls(TlsSource.of(PROD.node()));
    List<RawHttpClient.Connection> silent = new ArrayList<>();
    try (HttpTestNode other = HttpTestNode.lone(few)) {
      for (int i = 0; i < 30; i++) {
        RawHttpClient.Connection one = new RawHttpClient(other.port()).connect();
        one.write(i % 2 == 0 ? "" : "\u0016\u0003\u0001\u0002\u0000");
        silent.add(one);
      }
      assertEquals(404, other.client().get("/v1/kv/none").status());
      assertTrue(silent.getFirst().closedByPeer(), "the oldest connection is closed");
      Waiting.until("no client is left", () -> other.http.stats().connections() == 0);
    } finally {
      for (RawHttpClient.Connection one : silent) {
        one.close();
      }
    }
  }

  @Test
  void clientsWithASeparateCaAreServed() throws Exception {
    TestCertificates partners = new TestCertificates("partners");
    TlsSource cluster = TlsSource.of(PROD.node(), TlsEngine.JAVA);
    HttpOptions both = OPTIONS.withTls(cluster, TlsSource.of(partners.node()));
    try (HttpTestNode other = HttpTestNode.lone(both)) {
      RawHttpClient http =
          new RawHttpClient(other.port(), TestCertificates.sockets(partners.user(), VERTX));
      assertEquals(404, http.get("/v1/kv/none").status());
      http =
          new RawHttpClient(
              other.port(), TestCertificates.sockets(PROD.nodeThatAlsoTrusts(partners), VERTX));
      assertEquals(
          404, http.get("/v1/kv/none").status(), "the certificate of a member is valid too");
    }
  }

  @Test
  void commonNameThatCannotBeAUserIsNamedInTheRefusal(@TempDir Path folder) throws Exception {
    ForeignCertificate root = ForeignCertificate.root("company", 9);
    TlsIdentity port = load(folder.resolve("port"), root.member(9), root);
    TlsIdentity sam = load(folder.resolve("sam"), root.named("Sam Sample", 9), root);
    TlsSource cluster = TlsSource.of(PROD.node(), TlsEngine.JAVA);
    try (HttpTestNode other = HttpTestNode.lone(OPTIONS.withTls(cluster, TlsSource.of(port)))) {
      RawHttpClient http = new RawHttpClient(other.port(), TestCertificates.sockets(sam, VERTX));
      assertEquals(404, http.get("/v1/kv/none").status());
      TestUsers users = new TestUsers(other);
      String token = users.administrator();
      users.mode(AuthMode.ENFORCE);

      String cause = "its common name 'Sam Sample' cannot be a user";
      assertEquals(401, http.post("/v3/kv/range", "{\"key\":\"YQ==\"}").status());
      Waiting.until("the log has the cause", () -> logText().contains(cause));
      Response refused = http.get("/v1/kv/none");
      assertEquals(401, refused.status());
      assertTrue(refused.text().contains(cause), refused::text);
      assertEquals(404, http.get("/v1/kv/none", token).status());
    }
  }

  private static TlsIdentity load(Path folder, ForeignCertificate own, ForeignCertificate root)
      throws Exception {
    return TlsIdentity.load(ForeignCertificate.trust(own.writeTo(folder, own), root));
  }

  @Test
  void pageOfTheNodeCanWriteUnderEachNameOfItsCertificate() throws Exception {
    String page = "/v1/kv/page";
    String host = "Host: lockstep.example:8400";
    try (RawHttpClient.Connection browser = clientOf(PROD.user()).connect()) {
      browser.write(
          "PUT "
              + page
              + " HTTP/1.1\r\n"
              + host
              + "\r\nOrigin: https://lockstep.example:8400\r\n"
              + "Content-Length: 1\r\n\r\nx");
      assertEquals(2, browser.answer(false).status() / 100);
      browser.write(
          "PUT "
              + page
              + " HTTP/1.1\r\n"
              + host
              + "\r\nOrigin: http://lockstep.example:8400\r\n"
              + "Content-Length: 1\r\n\r\nx");
      assertEquals(403, browser.answer(false).status());
    }
    HttpOptions shared = OPTIONS.withTls(SOURCE).withOrigins(List.of("https://console.example"));
    try (HttpTestNode other = HttpTestNode.lone(shared)) {
      String[] preflight = {
        "Origin: https://console.example", "Access-Control-Request-Method: PUT"
      };
      Response before = other.clientWithoutCertificate().call("OPTIONS", page, "", preflight);
      assertEquals(204, before.status(), "browsers send a preflight request without a certificate");
      assertEquals("true", before.header("Access-Control-Allow-Credentials"));
    }
  }

  @Test
  void publicPortWithoutTlsCausesAWarning() throws Exception {
    assertFalse(clientOf(PROD.user()).get("/v1/cluster").text().contains("has no TLS"));
    try (HttpTestNode other = HttpTestNode.lone(HttpOptions.listen("0.0.0.0", 0))) {
      String warning = other.client().get("/v1/cluster").json().get("warnings").get(0).asText();
      assertTrue(
          warning.startsWith("client port 0.0.0.0:0 has no TLS: anyone on this network"), warning);
    }
  }

  @Test
  void startingNodeUsesTls() throws Exception {
    int port = Ports.free();
    HttpOptions options = HttpOptions.listen("127.0.0.1", port).withTls(SOURCE);
    StartingService starting =
        StartingService.listen(
                VERTX,
                options,
                HttpTestNode.newGate(),
                TestProtocols.PATHS,
                new NodeId("n1"),
                () -> "waits for n2")
            .toCompletionStage()
            .toCompletableFuture()
            .get();
    RawHttpClient http =
        new RawHttpClient(port, TestCertificates.sockets(null, PROD.user(), VERTX));
    assertEquals(200, http.get("/livez").status());
    assertEquals(503, http.get("/readyz").status());
    assertEquals(503, http.get("/v1/kv/a").status());
    http = new RawHttpClient(port, TestCertificates.sockets(PROD.user(), VERTX));
    assertEquals(503, http.get("/v1/kv/a").status());
    CompletableFuture<Void> closing;
    try (RawHttpClient.Connection late = new RawHttpClient(port).connect()) {
      // This connection is accepted before the next one, and sends nothing until the node has
      // started.
      assertEquals(503, http.get("/readyz").status());
      closing = starting.close().toCompletionStage().toCompletableFuture();
      late.write("GET /livez HTTP/1.1\r\nHost: a\r\n\r\n");
      assertEquals(400, late.answer(false).status());
    }
    closing.get();
  }
}
