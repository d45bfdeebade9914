package io.lockstep.raft.peer;

import static io.lockstep.raft.peer.Members.N1;
import static io.lockstep.raft.peer.Members.N2;
import static io.lockstep.raft.peer.Members.member;
import static io.lockstep.raft.peer.TestNode.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.IssuedCertificate;
import io.lockstep.raft.tls.TlsEngine;
import io.lockstep.raft.tls.TlsFilesException;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with real sockets and certificates, some of them wrong. */
@OverSockets
class PeerTlsTest {
  private static final Clock LONG_AGO = Clock.offset(Clock.systemUTC(), Duration.ofDays(-1_000));

  @TempDir private static Path directory;
  private static int directories;
  private static Vertx vertx;
  private static CertificateAuthority ca;
  private static TlsIdentity n1;

  private final SortedMap<NodeId, Integer> ports = TestNode.freePorts(N1, N2);

  @BeforeAll
  static void open() throws IOException, TlsFilesException {
    vertx = Vertx.vertx();
    ca = CertificateAuthority.create(next(), "prod");
    n1 = load(ca.node("n1"));
  }

  @AfterAll
  static void close() {
    TestNode.get(vertx.close());
  }

  private static Path next() {
    return directory.resolve(String.valueOf(++directories));
  }

  private static TlsIdentity load(IssuedCertificate issued) throws IOException, TlsFilesException {
    return TlsIdentity.load(issued.writeTo(next()));
  }

  private TestNode node(NodeId id, @Nullable TlsSource tls) {
    PeerOptions plain = TestNode.options(id, ports);
    return TestNode.started(vertx, member(id, 1, 2), tls == null ? plain : plain.withTls(tls));
  }

  /**
   * n2 connects to n1 with this certificate, or without TLS. Both must report {@code reason}, with
   * each TLS engine on either side.
   */
  private void assertRefused(@Nullable TlsIdentity shown, RejectionReason reason) {
    TlsSource fast = shown == null ? null : TlsSource.of(shown);
    assertRefused(TlsSource.of(n1, TlsEngine.JAVA), fast, reason);
    if (shown != null) {
      assertRefused(TlsSource.of(n1), TlsSource.of(shown, TlsEngine.JAVA), reason);
    }
  }

  private void assertRefused(
      @Nullable TlsSource first, @Nullable TlsSource second, RejectionReason reason) {
    try (TestNode one = node(N1, first);
        TestNode two = node(N2, second)) {
      until(() -> one.refused(reason) > 0);
      until(() -> told(two, reason) > 0);
      assertFalse(one.transport.connected(N2));
      assertFalse(two.transport.connected(N1));
      // A node accepts a connection before the other one has checked its certificate.
      until(() -> one.transport.stats().incoming() == 0);
      until(() -> two.transport.stats().incoming() == 0);
    }
  }

  private static long told(TestNode node, RejectionReason reason) {
    return node.refused(reason) + node.refusedByPeers(reason);
  }

  @Test
  void boringSslIsAvailableOnLinux() {
    Assumptions.assumeTrue("Linux".equals(System.getProperty("os.name")), "needs Linux");
    assertTrue(OpenSsl.isAvailable(), () -> "" + OpenSsl.unavailabilityCause());
    assertEquals(SslProvider.OPENSSL, TlsProvider.of(TlsSource.of(n1).engine()));
  }

  @Test
  void membersOfOneCaConnectFromAnyHost() throws Exception {
    try (TestNode one = node(N1, TlsSource.of(n1));
        TestNode two =
            node(N2, TlsSource.of(load(ca.node("n2", "elsewhere.example")), TlsEngine.JAVA))) {
      one.awaitConnected(N2);
      two.awaitConnected(N1);
      one.transport.send(N2, new Message.TimeoutNow(9));
      until(() -> !two.messages.isEmpty());
    }
  }

  @Test
  void anotherMembersCertificateIsRefused() throws Exception {
    assertRefused(load(ca.node("n3")), RejectionReason.WRONG_CERTIFICATE);
  }

  @Test
  void aMemberOfAnotherClusterIsRefused() throws Exception {
    // Both clusters trust both authorities, as when one CA file is used for all.
    CertificateAuthority test = CertificateAuthority.create(next(), "test");
    assertRefused(
        TlsSource.of(trusting(ca.node("n1"), test)),
        TlsSource.of(trusting(test.node("n2"), ca)),
        RejectionReason.WRONG_CERTIFICATE);
  }

  private static TlsIdentity trusting(IssuedCertificate issued, CertificateAuthority other)
      throws IOException, TlsFilesException {
    Path folder = issued.writeTo(next());
    Path authorities = folder.resolve(TlsIdentity.AUTHORITIES_FILE);
    Path others = other.node("x").writeTo(next()).resolve(TlsIdentity.AUTHORITIES_FILE);
    Files.writeString(authorities, Files.readString(authorities) + Files.readString(others));
    return TlsIdentity.load(folder);
  }

  @Test
  void aUsersCertificateIsRefused() throws Exception {
    assertRefused(load(ca.user("alice")), RejectionReason.UNTRUSTED_CERTIFICATE);
  }

  @Test
  void aCertificateOfAnotherAuthorityIsRefused() throws Exception {
    CertificateAuthority other = CertificateAuthority.create(next(), "prod");
    assertRefused(load(other.node("n2")), RejectionReason.UNTRUSTED_CERTIFICATE);
  }

  @Test
  void anExpiredCertificateIsRefused() throws Exception {
    Path folder = ca.at(LONG_AGO).node("n2").writeTo(next());
    assertRefused(TlsIdentity.load(folder, LONG_AGO), RejectionReason.UNTRUSTED_CERTIFICATE);
  }

  @Test
  void aMemberWithoutTlsIsToldToUseIt() {
    assertRefused(null, RejectionReason.PLAIN_TEXT);
  }

  @Test
  void aNodeWithoutTlsListensOnLoopbackOnly() {
    PeerOptions loopback = TestNode.options(N1, ports);
    PeerOptions everywhere =
        new PeerOptions(
            new PeerAddress("0.0.0.0", ports.get(N1)),
            loopback.cluster(),
            loopback.limits(),
            loopback.times());
    TestNode node = new TestNode(vertx, everywhere, member(N1, 1, 2));
    String refusal = TestNode.failure(node.transport.listen()).getMessage();
    assertTrue(refusal.contains("start each node with --tls DIR"), refusal);
    node.close();
  }

  /** Both certificates and the CA change while messages are sent in both directions. */
  @Test
  void aNewCertificateAppliesToNewConnections() throws Exception {
    TlsSource first = TlsSource.of(n1);
    TlsSource second = TlsSource.of(load(ca.node("n2")));
    CertificateAuthority other = CertificateAuthority.create(next(), "prod");
    try (TestNode one = node(N1, first)) {
      try (TestNode two = node(N2, second)) {
        one.awaitConnected(N2);
        two.awaitConnected(N1);
        first.replace(trusting(other.node("n1"), ca));
        second.replace(trusting(other.node("n2"), ca));
        List<Message> sent = new ArrayList<>();
        for (int i = 1; i <= 1_000; i++) {
          sent.add(new Message.TimeoutNow(i));
          one.transport.send(N2, sent.getLast());
        }
        until(() -> two.messages.size() == sent.size());
        assertEquals(sent, two.messages);
        assertEquals(1, one.transport.stats().connects());
      }
      try (TestNode two = node(N2, TlsSource.of(load(other.node("n2"))))) {
        one.awaitConnected(N2);
        two.awaitConnected(N1);
        assertTrue(one.transport.stats().connects() > 1);
      }
    }
  }
}
