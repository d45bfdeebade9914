package io.lockstep.frontend.server;

import static io.lockstep.raft.tls.ForeignCertificate.keys;
import static io.lockstep.raft.tls.ForeignCertificate.root;
import static io.lockstep.raft.tls.ForeignCertificate.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.raft.tls.ForeignCertificate;
import io.lockstep.raft.tls.MemberSslContext;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client port whose certificate comes from another CA than that of the cluster. */
class ServedCertificateTest {
  private static final ForeignCertificate ROOT = root("Root", 300);
  private static final ForeignCertificate MIDDLE = ROOT.intermediate("Middle", 200);
  private static final Vertx VERTX = Vertx.vertx();

  @TempDir private static Path directory;
  private static TlsIdentity trustingRoot;
  private static TlsSource port;
  private static TestNode node;

  @BeforeAll
  static void start() throws Exception {
    ForeignCertificate first = ROOT.member(100);
    trustingRoot = load(trust(first.writeTo(folder(), first), ROOT));
    port = TlsSource.of(trustingRoot);
    TlsSource member = TlsSource.of(TestCertificates.PROD.node());
    node = TestNode.withoutRoutes(HttpOptions.listen("127.0.0.1", 0).withTls(member, port));
  }

  @AfterAll
  static void stop() {
    node.close();
    var _ = VERTX.close();
  }

  private static Path folder() throws Exception {
    return Files.createTempDirectory(directory, "tls");
  }

  private static TlsIdentity load(Path folder) throws Exception {
    return TlsIdentity.loadForClients(folder, Clock.systemUTC());
  }

  private static List<Certificate> served() throws Exception {
    var sockets = TestCertificates.sockets(null, trustingRoot, VERTX);
    try (SSLSocket socket = (SSLSocket) sockets.createSocket("127.0.0.1", node.port())) {
      socket.startHandshake();
      return List.of(socket.getSession().getPeerCertificates());
    }
  }

  private static Response get(TlsIdentity client) throws Exception {
    return new RawHttpClient(node.port(), TestCertificates.sockets(client, trustingRoot, VERTX))
        .get("/v1/kv/none");
  }

  @Test
  void renewalWithTheIntermediateCaTwiceIsServed() throws Exception {
    ForeignCertificate next = MIDDLE.member(90);
    port.replace(load(trust(next.writeTo(folder(), next, MIDDLE, MIDDLE), ROOT)));
    assertEquals(List.of(next.certificate(), MIDDLE.certificate()), served());
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp384r1", "secp521r1", "Ed25519", "Ed448"})
  void keyOfEachCurveIsServed(String curve) throws Exception {
    ForeignCertificate next = ROOT.server(90, keys(curve));
    port.replace(load(trust(next.writeTo(folder(), next), ROOT)));
    assertEquals(List.of(next.certificate()), served());
  }

  @Test
  void withoutCaFileOnlyTheClusterCaAdmitsClients() throws Exception {
    port.replace(trustingRoot);
    assertEquals(404, get(trustingRoot).status());
    ForeignCertificate next = MIDDLE.member(90);
    port.replace(load(next.writeTo(folder(), next, MIDDLE)));
    assertEquals(401, get(trustingRoot).status());
    assertEquals(404, get(TestCertificates.PROD.user()).status());
  }

  @Test
  void certificateThatOnePortRefusesIsServedByNone() throws Exception {
    List<Certificate> before = served();
    ForeignCertificate refused = ROOT.member(90);
    TlsIdentity next = load(trust(refused.writeTo(folder(), refused), ROOT));
    port.onChange(identity -> {
      if (identity.certificate().equals(refused.certificate())) {
        throw new IllegalStateException("unusable");
      }
      return () -> {};
    });
    assertThrows(IllegalStateException.class, () -> port.replace(next));
    assertEquals(before, served());
    assertEquals(before.getFirst(), port.current().certificate());
  }

  @Test
  void refusedClientLearnsTheRealCause() throws Exception {
    port.replace(trustingRoot);
    ForeignCertificate server = ROOT.server(90, keys("secp256r1"));
    assertRefused("Extended key usage does not permit", load(server.writeTo(folder(), server)));
    ForeignCertificate client = MIDDLE.member(90);
    Path files = client.writeTo(folder(), client, ROOT.signAgain(MIDDLE, -1));
    Clock earlier = Clock.offset(Clock.systemUTC(), Duration.ofDays(-2));
    assertRefused(
        "depends on the CA 'Middle', which expired at 20",
        TlsIdentity.loadForClients(files, earlier));
  }

  private static void assertRefused(String cause, TlsIdentity client) throws Exception {
    String detail = get(client).json().get("detail").asText();
    assertTrue(detail.contains(cause), detail);
  }

  @Test
  void joiningMemberTrustsTheCaOfItsOwnClientPort() throws Exception {
    ForeignCertificate other = MIDDLE.intermediate("Company", 150);
    ForeignCertificate theirs = other.server(90, keys("secp256r1"));
    port.replace(load(theirs.writeTo(folder(), theirs, other, MIDDLE)));
    ForeignCertificate own = other.server(90, keys("secp256r1"));
    TlsIdentity ownPort = load(own.writeTo(folder(), own, other));
    var sockets = MemberSslContext.of(TestCertificates.PROD.node(), ownPort).getSocketFactory();
    try (SSLSocket socket = (SSLSocket) sockets.createSocket("127.0.0.1", node.port())) {
      socket.startHandshake();
      assertEquals(theirs.certificate(), socket.getSession().getPeerCertificates()[0]);
    }
  }
}
