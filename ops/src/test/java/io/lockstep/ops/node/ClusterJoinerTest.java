package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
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
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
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
        "/v1/cluster", exchange -> reply(exchange, new Answer(200, pages.remove())));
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
    server.stop(0);
    TlsIdentity n1 = TlsIdentity.load(ca.node("n1", "n1.example").writeTo(files));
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

  private static void reply(HttpExchange exchange, Answer answer) throws IOException {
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
            new NodeConfig.Join(url, false, null),
            null);
    return new ClusterJoiner(config, config.join(), directory, context);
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
    pages.addAll(
        Arrays.asList(
            page(member("n1", FOUNDER)),
            page(member("n1", FOUNDER)),
            page(member("n1", FOUNDER), self())));
    join();
    assertEquals(2, asked.get());
    assertJoined();
  }

  @Test
  void anIdOfAnotherDirectoryIsRefused() throws Exception {
    String other = page(member("n1", FOUNDER), member("n4", "4".repeat(32)));
    answers.add(new Answer(409, ALREADY));
    pages.addAll(Arrays.asList(other, other));
    StartupException refused = assertThrows(StartupException.class, this::join);
    assertEquals(ExitCode.IDENTITY_REFUSED, refused.exitCode());
    assertTrue(refused.getMessage().contains("already-member"), refused::getMessage);
    assertFalse(directory.identity().hasCluster());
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
