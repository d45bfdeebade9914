package io.lockstep.raft.peer;

import static io.lockstep.raft.peer.Members.N1;
import static io.lockstep.raft.peer.Members.N2;
import static io.lockstep.raft.peer.Members.member;
import static io.lockstep.raft.peer.Members.storage;
import static io.lockstep.raft.peer.TestNode.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.TlsEngine;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The old member n1 dials the address of n2, at which a node of another cluster now listens. */
@OverSockets
class PredecessorOverSocketsTest {
  private static final Identity OLD = member(N1, 1, 2);
  private static final String HOST = "127.0.0.1";
  private static final List<PredecessorMember> KNOWN =
      List.of(new PredecessorMember(HOST, N1, OLD.cluster().text()));
  private static final List<PredecessorMember> UNKNOWN =
      List.of(PredecessorMember.unidentified(HOST));

  @TempDir private static Path directory;
  private static int directories;
  private static Vertx vertx;

  private final SortedMap<NodeId, Integer> ports = TestNode.freePorts(N1, N2);

  @BeforeAll
  static void open() {
    vertx = Vertx.vertx();
  }

  @AfterAll
  static void close() {
    TestNode.get(vertx.close());
  }

  /** The only member of a new cluster. */
  private static Identity lone(@Nullable ClusterId predecessor) {
    ClusterId formed = ClusterId.formedBy(List.of(storage(9)));
    ClusterId cluster = predecessor == null ? formed : formed.asSuccessorOf(predecessor);
    return Members.empty(N2, 9).join(cluster, new TreeMap<>(Map.of(N2, storage(9))));
  }

  private TestNode start(Identity identity, long epoch, @Nullable TlsSource tls) {
    SortedMap<NodeId, Integer> known = new TreeMap<>(ports);
    known.keySet().retainAll(identity.members().keySet());
    PeerOptions plain = TestNode.options(identity.node(), known);
    TestNode node = TestNode.started(vertx, identity, tls == null ? plain : plain.withTls(tls));
    node.epoch = epoch;
    return node;
  }

  private static CertificateAuthority authority() throws Exception {
    return CertificateAuthority.create(directory.resolve("ca" + ++directories), "prod");
  }

  private static TlsIdentity issue(CertificateAuthority ca, String node) throws Exception {
    return TlsIdentity.load(ca.node(node).writeTo(directory.resolve("node" + ++directories)));
  }

  private void assertReported(
      List<PredecessorMember> expected, TestNode successor, @Nullable TlsSource ofOld) {
    try (successor;
        TestNode old = start(OLD, 0, ofOld)) {
      until(() -> successor.transport.predecessorMembers().equals(expected));
      assertFalse(old.transport.connected(N2));
    }
  }

  private static void assertNotReported(TestNode listener, TestNode dialer) {
    try (listener;
        dialer) {
      until(() -> refusals(listener) > 20);
      assertEquals(List.of(), listener.transport.predecessorMembers());
    }
  }

  private static long refusals(TestNode node) {
    return Stream.of(RejectionReason.values())
        .mapToLong(reason -> node.refused(reason) + node.refusedByPeers(reason))
        .sum();
  }

  @Test
  void clusterThatTheIdNamesIsReported() {
    assertReported(KNOWN, start(lone(OLD.cluster()), 0, null), null);
  }

  @Test
  void clusterOfAnEarlierEpochIsReported() {
    assertReported(KNOWN, start(lone(null), 2, null), null);
  }

  @Test
  void unrelatedClusterOfTheSameEpochIsNotReported() {
    assertNotReported(start(lone(null), 0, null), start(OLD, 0, null));
  }

  @Test
  void successorIsNotReportedByItsPredecessor() {
    Identity own = lone(null);
    ClusterId later = OLD.cluster().asSuccessorOf(own.cluster());
    Identity dialer = Members.empty(N1, 1).join(later, OLD.members());
    assertNotReported(start(own, 2, null), start(dialer, 0, null));
  }

  @Test
  void memberWithAnAcceptedCertificateIsNamed() throws Exception {
    CertificateAuthority ca = authority();
    TestNode successor = start(lone(null), 2, TlsSource.of(issue(ca, "n2")));
    assertReported(KNOWN, successor, TlsSource.of(issue(ca, "n1")));
  }

  @ParameterizedTest
  @EnumSource(TlsEngine.class)
  void memberWithACertificateOfAnotherAuthorityIsReportedByItsAddress(TlsEngine engine)
      throws Exception {
    TestNode successor = start(lone(null), 2, TlsSource.of(issue(authority(), "n2"), engine));
    assertReported(UNKNOWN, successor, TlsSource.of(issue(authority(), "n1"), engine));
  }

  @Test
  void memberIsReportedByItsAddressIfOnlyOneSideUsesTls() throws Exception {
    CertificateAuthority ca = authority();
    assertReported(UNKNOWN, start(lone(null), 2, TlsSource.of(issue(ca, "n2"))), null);
    assertReported(UNKNOWN, start(lone(null), 2, null), TlsSource.of(issue(ca, "n1")));
  }

  @Test
  void failedHandshakesAreNotReportedByAClusterThatHasReplacedNone() throws Exception {
    TlsSource tls = TlsSource.of(issue(authority(), "n2"));
    assertNotReported(start(lone(null), 0, tls), start(OLD, 0, null));
  }

  @Test
  void ownMemberWithoutAValidCertificateIsNotReported() throws Exception {
    TlsSource tls = TlsSource.of(issue(authority(), "n2"));
    assertNotReported(start(member(N2, 1, 2), 2, tls), start(OLD, 2, null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n2", "n4"})
  void nodeWithoutALeaderIsReplacedOnlyWhileItsSuccessorAnswers(String name) throws Exception {
    CertificateAuthority ca = authority();
    NodeId id = new NodeId(name);
    Identity identity =
        Members.empty(id, 9)
            .join(lone(OLD.cluster()).cluster(), new TreeMap<>(Map.of(id, storage(9))));
    PeerOptions options = TestNode.options(id, new TreeMap<>(Map.of(id, ports.get(N2))));
    try (TestNode old = start(OLD, 0, TlsSource.of(issue(ca, "n1")))) {
      old.hadLeader = false;
      try (TestNode _ =
          TestNode.started(vertx, identity, options.withTls(TlsSource.of(issue(ca, name))))) {
        until(old.transport::isReplaced);
        old.hadLeader = true;
        assertFalse(old.transport.isReplaced(), "a running majority goes on");
        old.hadLeader = false;
      }
      until(() -> !old.transport.isReplaced());
    }
  }

  @Test
  void unrelatedClusterAtTheAddressOfAMemberReplacesNothing() {
    try (TestNode other = start(lone(null), 0, null);
        TestNode old = start(OLD, 0, null)) {
      old.hadLeader = false;
      until(() -> refusals(other) > 20);
      assertFalse(old.transport.isReplaced());
    }
  }

  @Test
  void loneNodeOfALaterEpochIsASuccessor() {
    try (TestNode _ = start(lone(null), 2, null);
        TestNode old = start(OLD, 0, null)) {
      old.hadLeader = false;
      until(old.transport::isReplaced);
    }
  }
}
