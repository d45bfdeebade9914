package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.JoinedCluster;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.MemberSslContext;
import io.lockstep.raft.tls.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a joining node handles the responses of a member. */
class ClusterJoinerTest {
  private static final String CLUSTER = "c".repeat(32);
  private static final String FOUNDER = "1".repeat(32);
  private static final String ALREADY =
      "{\"code\":\"already-member\",\"detail\":\"n4 is a member\"}";

  private final Queue<String> pages = new ArrayDeque<>();
  private final Queue<Answer> answers = new ArrayDeque<>();
  private final AtomicInteger asked = new AtomicInteger();
  private final Queue<String> tokens = new ConcurrentLinkedQueue<>();
  private final List<Long> pauses = new ArrayList<>();
  private ClusterJoiner.Sleeper sleeper = pauses::add;
  private volatile int pageStatus = 200;
  private @Nullable Path tokenFile;
  private HttpServer server;
  private String scheme = "http";
  private @Nullable SSLContext context;
  private DataDirectory directory;

  private record Answer(int status, String body) {}

  @BeforeEach
  void open(@TempDir Path place) throws IOException {
    listen(HttpServer.create());
    directory =
        DataDirectory.open(
            place.resolve("n4"),
            new NodeId("n4"),
            () -> StorageId.generate(new Random(4)),
            Disk.LOCAL);
  }

  private void listen(HttpServer created) throws IOException {
    server = created;
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/cluster", exchange -> reply(exchange, new Answer(pageStatus, pages.remove())));
    server.createContext(
        "/v1/cluster/members",
        exchange -> {
          asked.incrementAndGet();
          reply(exchange, answers.remove());
        });
    server.start();
  }

  /** A member that accepts only certificates of its own CA. */
  private void listenWithTls(Path files, CertificateAuthority ca) throws Exception {
    listenWithTls(TlsIdentity.load(ca.node("n1", "n1.example").writeTo(files)));
  }

  private void listenWithTls(TlsIdentity n1) throws Exception {
    server.stop(0);
    HttpsServer https = HttpsServer.create();
    https.setHttpsConfigurator(
        new HttpsConfigurator(MemberSslContext.of(n1, null)) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters mutual = getSSLContext().getDefaultSSLParameters();
            mutual.setNeedClientAuth(true);
            parameters.setSSLParameters(mutual);
          }
        });
    listen(https);
    scheme = "https";
  }

  @Test
  void itJoinsWithItsCertificateWhateverTheHostIsCalled(@TempDir Path place) throws Exception {
    CertificateAuthority ca = CertificateAuthority.create(place.resolve("ca"), "prod");
    listenWithTls(place.resolve("n1"), ca);
    context =
        MemberSslContext.of(TlsIdentity.load(ca.node("n4").writeTo(place.resolve("n4"))), null);
    answers.add(new Answer(201, page(member("n1", FOUNDER), self())));
    join();
    assertJoined();
  }

  @Test
  void aClusterWithAnotherCaIsRefusedAtOnce(@TempDir Path place) throws Exception {
    listenWithTls(place.resolve("n1"), CertificateAuthority.create(place.resolve("ca"), "prod"));
    CertificateAuthority test = CertificateAuthority.create(place.resolve("test-ca"), "test");
    context =
        MemberSslContext.of(TlsIdentity.load(test.node("n4").writeTo(place.resolve("n4"))), null);
    StartupException refused = assertThrows(StartupException.class, this::join);
    assertEquals(ExitCode.TLS_REFUSED, refused.exitCode());
    assertTrue(
        refused.getMessage().contains("belongs to member n1 of cluster prod, not to a member"),
        refused::getMessage);
  }

  @AfterEach
  void close() throws IOException {
    server.stop(0);
    directory.close();
  }

  private void reply(HttpExchange exchange, Answer answer) throws IOException {
    tokens.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
    byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private void join() throws StartupException {
    joining().run();
  }

  private ClusterJoiner joining() {
    URI url = URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
    NodeConfig config =
        NodeConfig.small(
            new NodeId("n4"),
            directory.log().getParent(),
            Address.parse("127.0.0.1:8403"),
            PeerAddress.parse("127.0.0.1:8503"),
            Collections.emptySortedMap(),
            NodeConfig.Journal.FILE,
            new NodeConfig.Join(url, false, null, tokenFile),
            null);
    JoinClient client = new JoinClient(url, () -> context, ClusterJoiner.REQUEST_TIMEOUT);
    return new ClusterJoiner(config, config.join(), directory, client, sleeper);
  }

  private static String page(String... members) {
    return "{\"cluster_id\":\""
        + CLUSTER
        + "\",\"founders\":[\"n1\"],\"members\":["
        + String.join(",", members)
        + "]}";
  }

  private static String member(String id, String storage) {
    return "{\"id\":\"" + id + "\",\"storage_id\":\"" + storage + "\",\"peer\":\"127.0.0.1:1\"}";
  }

  private String self() {
    return member("n4", directory.identity().storage().text());
  }

  private void assertJoined() throws IOException {
    JoinedCluster joined = directory.joined();
    assertTrue(directory.identity().hasCluster(), "the directory belongs to the cluster");
    assertEquals(
        "[n1, n4]",
        "" + (joined == null ? null : joined.members().stream().map(m -> m.id()).toList()));
  }

  @Test
  void itJoins() throws Exception {
    answers.add(new Answer(201, page(member("n1", FOUNDER), self())));
    join();
    assertJoined();
  }

  @Test
  void aFounderJoinsOnlyIfTheClusterExistsWithoutItsDirectory() throws Exception {
    pages.addAll(
        Arrays.asList(
            page(member("n1", FOUNDER), self()),
            page(member("n1", FOUNDER), member("n4", "4".repeat(32))),
            page(member("n1", FOUNDER))));
    assertFalse(joining().isOutside(), "it is a member: it fell before it knew");
    assertTrue(joining().isOutside());
    assertTrue(joining().isOutside());
    server.stop(0);
    assertFalse(joining().isOutside(), "nobody says that there is a cluster");
  }

  @Test
  void aLostResponseIsRecovered() throws Exception {
    answers.add(new Answer(409, ALREADY));
    pages.add(page(member("n1", FOUNDER), self()));
    join();
    assertJoined();
  }

  @Test
  void aMemberThatLacksTheEntryIsAskedAgain() throws Exception {
    answers.addAll(Arrays.asList(new Answer(409, ALREADY), new Answer(409, ALREADY)));
    pages.addAll(Arrays.asList(page(member("n1", FOUNDER)), page(member("n1", FOUNDER), self())));
    join();
    assertEquals(2, asked.get());
    assertJoined();
  }

  @Test
  void anIdOfAnotherDirectoryIsRefused() throws Exception {
    String other = page(member("n1", FOUNDER), member("n4", "4".repeat(32)));
    answers.add(new Answer(409, ALREADY));
    pages.add(other);
    StartupException refused = assertThrows(StartupException.class, this::join);
    assertEquals(ExitCode.IDENTITY_REFUSED, refused.exitCode());
    assertTrue(refused.getMessage().contains("already-member"), refused::getMessage);
    assertTrue(refused.getMessage().contains("'lockstep member remove n4'"), refused::getMessage);
    assertFalse(directory.identity().hasCluster());
  }

  private static Answer problem(int status, String code) {
    return new Answer(status, "{\"code\":\"" + code + "\",\"detail\":\"the detail\"}");
  }

  private Answer added() {
    return new Answer(201, page(member("n1", FOUNDER), self()));
  }

  private void assertRefused(ExitCode status, String cause) {
    StartupException refused = assertThrows(StartupException.class, this::join);
    assertEquals(status, refused.exitCode());
    assertTrue(refused.getMessage().contains(cause), refused::getMessage);
  }

  @Test
  void temporaryErrorsAreRetriedWithoutALimit() throws Exception {
    for (int i = 0; i < 25; i++) {
      answers.addAll(
          List.of(
              problem(503, "no-leader"),
              problem(504, "outcome-unknown"),
              problem(429, "too-many-connections"),
              problem(408, "request-timeout"),
              problem(409, "change-in-flight"),
              problem(409, "quorum-would-be-lost"),
              new Answer(502, "<html>Bad Gateway</html>")));
    }
    answers.add(added());
    join();
    assertJoined();
    assertTrue(pauses.stream().mapToLong(Long::longValue).sum() > 600_000, pauses::toString);
    assertEquals(List.of(500L, 5_000L), List.of(Collections.min(pauses), Collections.max(pauses)));
  }

  @Test
  void lastingErrorsEndTheStart() {
    for (String code : List.of("member-too-old", "too-many-members", "member-not-found")) {
      answers.add(problem(409, code));
      assertRefused(ExitCode.IDENTITY_REFUSED, code + ": the detail");
    }
    answers.add(new Answer(404, "<html>Not Found</html>"));
    assertRefused(ExitCode.IDENTITY_REFUSED, "is not a Lockstep node: it answers status 404");
    assertEquals(List.of(), pauses);
  }

  @Test
  void memberWithAnExpiredCertificateIsAskedAgain(@TempDir Path place) throws Exception {
    Clock past = Clock.offset(Clock.systemUTC(), Duration.ofDays(-10));
    CertificateAuthority ca = CertificateAuthority.create(place.resolve("ca"), "prod", past);
    Path expired = ca.validFor(Duration.ofDays(1)).node("n1").writeTo(place.resolve("n1"));
    listenWithTls(TlsIdentity.load(expired, past));
    context =
        MemberSslContext.of(TlsIdentity.load(ca.node("n4").writeTo(place.resolve("n4"))), null);
    sleeper =
        millis -> {
          throw new CancellationException("the node waits for its next attempt");
        };
    assertThrows(CancellationException.class, this::join);
  }

  @Test
  void eachRequestHasTheCurrentTokenOfTheFile(@TempDir Path place) throws Exception {
    String first = BearerToken.create().text();
    String second = BearerToken.create().text();
    Path file = Files.writeString(place.resolve("token"), first + "\r\n");
    tokenFile = file;
    Queue<String> contents = new ArrayDeque<>(List.of("", second));
    sleeper = millis -> assertDoesNotThrow(() -> Files.writeString(file, contents.remove()));
    answers.addAll(
        List.of(problem(503, "no-leader"), problem(503, "no-leader"), new Answer(409, ALREADY)));
    pages.add(page(member("n1", FOUNDER), self()));
    join();
    assertEquals(
        Stream.of(first, first, second, second).map(token -> "Bearer " + token).toList(),
        List.copyOf(tokens));
  }

  @Test
  void refusalForLackOfPermissionNamesTheOption(@TempDir Path place) throws Exception {
    answers.add(problem(401, "unauthenticated"));
    assertRefused(ExitCode.IDENTITY_REFUSED, "name the file with --join-token-file");
    tokenFile = Files.writeString(place.resolve("token"), BearerToken.create().text());
    answers.add(problem(403, "forbidden"));
    assertRefused(
        ExitCode.IDENTITY_REFUSED, tokenFile + " must hold an auth token with the permissions");
    answers.add(new Answer(409, ALREADY));
    pageStatus = 403;
    pages.add(problem(403, "forbidden").body());
    assertRefused(ExitCode.IDENTITY_REFUSED, "the permissions read and admin on cluster");
  }

  @Test
  void founderNeedsTheTokenFileOnlyIfItsClusterExists(@TempDir Path place) throws Exception {
    tokenFile = place.resolve("missing");
    pageStatus = 503;
    pages.add(problem(503, "no-leader").body());
    assertFalse(joining().isOutside());
    pageStatus = 401;
    pages.add(problem(401, "unauthenticated").body());
    assertTrue(joining().isOutside(), "it must not form a second cluster");
    assertRefused(ExitCode.USAGE, "there is no such file");
  }

  @Test
  void anotherServerIsRefused() throws Exception {
    answers.add(new Answer(201, "<html>created</html>"));
    StartupException refused = assertThrows(StartupException.class, this::join);
    assertEquals(ExitCode.IDENTITY_REFUSED, refused.exitCode());
    assertTrue(refused.getMessage().contains("is not a Lockstep node"), refused::getMessage);
    assertFalse(directory.identity().hasCluster());
  }
}
