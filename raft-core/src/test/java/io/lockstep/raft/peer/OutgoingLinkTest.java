package io.lockstep.raft.peer;

import static io.lockstep.raft.peer.Members.N1;
import static io.lockstep.raft.peer.Members.N2;
import static io.lockstep.raft.peer.Members.N3;
import static io.lockstep.raft.peer.Members.empty;
import static io.lockstep.raft.peer.Members.member;
import static io.lockstep.raft.peer.TestNode.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.peer.Hello.Purpose;
import io.vertx.core.Vertx;
import java.net.ServerSocket;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests a link that finds another process at the address of its peer. */
@OverSockets
class OutgoingLinkTest {
  private static final Identity OWN = member(N1, 1, 2);

  private final SortedMap<NodeId, Integer> ports = TestNode.freePorts(N1, N2);
  private Vertx vertx;
  private ServerSocket server;
  private TestNode node;

  @BeforeEach
  void open() throws Exception {
    vertx = Vertx.vertx();
    server = RawPeer.listen(ports.get(N2));
    node = TestNode.started(vertx, OWN, ports, TestNode.FAST);
  }

  @AfterEach
  void close() throws Exception {
    node.close();
    server.close();
    TestNode.get(vertx.close());
  }

  @Test
  void theDialerSendsItsHelloFirst() throws Exception {
    try (RawPeer peer = RawPeer.accept(server)) {
      Hello hello = peer.receiveHello();
      Hello expected = PeerIntruderTest.hello(OWN, N2, Purpose.LINK, 0);
      assertEquals(expected.introduction(), hello.introduction());
      assertEquals(List.of(N2, Purpose.LINK), List.of(hello.intended(), hello.purpose()));
      assertTrue(hello.address().startsWith("127.0.0.1:"), hello.address());
    }
  }

  @Test
  void aLinkThatStartsCancelsNoTimerOfAnotherClass() {
    Vertx fresh = Vertx.vertx();
    AtomicBoolean fired = new AtomicBoolean();
    assertEquals(0, fresh.setTimer(1_000, id -> fired.set(true)), "Vert.x numbers from 0");
    SortedMap<NodeId, Integer> unused = TestNode.freePorts(N1, N2);
    try (TestNode other = TestNode.started(fresh, OWN, unused, TestNode.FAST)) {
      until(() -> other.transport.stats().dialsFailed() > 1);
      until(fired::get);
    }
    TestNode.get(fresh.close());
  }

  @Test
  void aWrongHelloIsRejectedWithItsReason() throws Exception {
    assertRefused(RejectionReason.WRONG_STORAGE, hello(empty(N2, 9), N1));
    assertRefused(RejectionReason.FOREIGN_CLUSTER, hello(member(N2, 1, 3), N1));
    assertRefused(RejectionReason.NOT_READY, hello(empty(N2, 2), N1));
    assertRefused(RejectionReason.WRONG_NODE, hello(member(N2, 1, 2), N3));
  }

  @Test
  void anotherNodeAtTheAddressOfAPeerIsRejected() throws Exception {
    try (RawPeer peer = RawPeer.accept(server)) {
      peer.receiveHello();
      peer.send(hello(member(N3, 1, 2, 3), N1));
      assertTrue(peer.closedByPeer());
    }
    until(() -> node.refused(RejectionReason.WRONG_NODE) >= 1);
    assertFalse(node.transport.connected(N2));
  }

  @Test
  void garbageSilenceAndRefusalAreEachCounted() throws Exception {
    try (RawPeer peer = RawPeer.accept(server)) {
      peer.receiveHello();
      peer.send(new byte[] {0x7f, 0, 0, 0, 1, 2, 3});
      assertTrue(peer.closedByPeer());
    }
    until(() -> node.refused(RejectionReason.OVERSIZED) == 1);
    try (RawPeer peer = RawPeer.accept(server)) {
      peer.receiveHello();
      peer.send(FrameKind.PONG, bytes -> bytes.i64(1));
      assertTrue(peer.closedByPeer());
    }
    until(() -> node.refused(RejectionReason.UNEXPECTED) == 1);
    try (RawPeer peer = RawPeer.accept(server)) {
      peer.receiveHello();
      assertTrue(peer.closedByPeer());
    }
    until(() -> node.refused(RejectionReason.HANDSHAKE_TIMEOUT) == 1);
    try (RawPeer peer = RawPeer.accept(server)) {
      peer.receiveHello();
      peer.send(
          FrameKind.REFUSED, new Rejection(RejectionReason.FOREIGN_CLUSTER, "go away")::encode);
      assertTrue(peer.closedByPeer());
    }
    until(() -> node.refusedByPeers(RejectionReason.FOREIGN_CLUSTER) == 1);
    assertEquals(List.of(), node.disconnected, "what was never up does not go down");
  }

  @Test
  void peerCountsAsStartingOnlyWhileItSaysSo() throws Exception {
    refuseWith(RejectionReason.TOO_MANY);
    until(() -> node.refusedByPeers(RejectionReason.TOO_MANY) == 1);
    assertFalse(node.transport.isStarting(N2));
    server.close();
    try (TestNode _ = TestNode.starting(vertx, member(N2, 1, 2), TestNode.options(N2, ports))) {
      until(() -> node.transport.isStarting(N2));
    }
    until(() -> !node.transport.isStarting(N2));
  }

  @Test
  void consecutiveDenialsOfMembershipAreCounted() throws Exception {
    refuseWith(RejectionReason.FOREIGN_CLUSTER);
    refuseWith(RejectionReason.UNKNOWN_NODE);
    until(() -> new PeerStats.Denial(RejectionReason.UNKNOWN_NODE, 2).equals(denial()));
    refuseWith(RejectionReason.TOO_MANY);
    until(() -> denial() == null);
    refuseWith(RejectionReason.WRONG_STORAGE);
    until(() -> new PeerStats.Denial(RejectionReason.WRONG_STORAGE, 1).equals(denial()));
    RawPeer.accept(server).close();
    until(() -> denial() == null);
  }

  @Test
  void anUnreachablePeerIsLoggedOnce() throws Exception {
    List<String> lines =
        logged(() -> {
          server.close();
          until(() -> node.transport.stats().dialsFailed() > 10);
        });
    String expected = "cannot reach n2 at 127.0.0.1:" + ports.get(N2);
    assertEquals(1, lines.stream().filter(line -> line.startsWith(expected)).count(), "" + lines);
  }

  @FunctionalInterface
  private interface Action {
    void run() throws Exception;
  }

  private static List<String> logged(Action action) throws Exception {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(PeerTransport.class);
    logger.addAppender(log);
    try {
      action.run();
    } finally {
      logger.detachAppender(log);
    }
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private void refuseWith(RejectionReason reason) throws Exception {
    try (RawPeer peer = RawPeer.accept(server)) {
      peer.receiveHello();
      peer.send(FrameKind.REFUSED, new Rejection(reason, "go away")::encode);
      assertTrue(peer.closedByPeer());
    }
  }

  private PeerStats.Denial denial() {
    return node.transport.stats().links().get(N2).denial();
  }

  @Test
  void aPeerWithoutPongsIsDialedAgain() throws Exception {
    for (int life = 1; life <= 2; life++) {
      int lives = life;
      try (RawPeer stopped = linked()) {
        node.awaitConnected(N2);
        for (long ping = 1; ping <= TestNode.FAST.pingsUnansweredMax(); ping++) {
          assertEquals(ping, stopped.receive(FrameKind.PING).i64());
        }
        assertTrue(stopped.closedByPeer());
        until(() -> node.disconnected.size() == lives);
      }
    }
    assertEquals(2, node.refused(RejectionReason.SILENT));
  }

  @Test
  void aPeerThatAnswersItsPingsStaysConnected() throws Exception {
    try (RawPeer peer = linked()) {
      node.awaitConnected(N2);
      for (long ping = 1; ping <= 2L * TestNode.FAST.pingsUnansweredMax(); ping++) {
        ByteReader payload = peer.receive(FrameKind.PING);
        assertEquals(ping, payload.i64());
        long number = ping;
        peer.send(FrameKind.PONG, bytes -> bytes.i64(number));
      }
      assertTrue(node.transport.connected(N2));
      peer.send(FrameKind.PONG, bytes -> bytes.i64(1_000));
      assertTrue(peer.closedByPeer(), "a pong without a ping");
    }
    assertEquals(1, node.refused(RejectionReason.UNEXPECTED));
  }

  @Test
  void aPeerAtTheAddressOfTheNodeItselfIsLogged() throws Exception {
    node.close();
    SortedMap<NodeId, Integer> mistaken = new TreeMap<>(ports);
    mistaken.put(N2, ports.get(N1));
    List<String> lines =
        logged(() -> {
          node = TestNode.started(vertx, OWN, mistaken);
          until(() -> node.transport.stats().dialsFailed() > 10);
        });
    assertTrue(
        lines.stream().anyMatch(line -> line.contains("address of this node itself")),
        lines::toString);
    assertFalse(node.transport.connected(N2));
  }

  private RawPeer linked() throws Exception {
    RawPeer peer = RawPeer.accept(server);
    peer.receiveHello();
    peer.send(PeerIntruderTest.hello(member(N2, 1, 2), N1, Purpose.LINK, 99));
    peer.enter(99);
    return peer;
  }

  private void assertRefused(RejectionReason expected, Hello answer) throws Exception {
    long before = node.refused(expected);
    try (RawPeer peer = RawPeer.accept(server)) {
      peer.receiveHello();
      peer.send(answer);
      peer.enter(answer.session());
      assertEquals(expected, peer.receiveRejection().reason());
      assertTrue(peer.closedByPeer());
    }
    until(() -> node.refused(expected) == before + 1);
    assertFalse(node.transport.connected(N2));
  }

  private static Hello hello(Identity from, NodeId to) {
    return PeerIntruderTest.hello(from, to, Purpose.LINK, 7);
  }
}
