package io.lockstep.raft.peer;

import static io.lockstep.raft.peer.Members.N1;
import static io.lockstep.raft.peer.Members.N2;
import static io.lockstep.raft.peer.Members.N4;
import static io.lockstep.raft.peer.Members.member;
import static io.lockstep.raft.peer.Members.storage;
import static io.lockstep.raft.peer.TestNode.freePorts;
import static io.lockstep.raft.peer.TestNode.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Learner;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.StorageId;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links follow the membership, even on a node that lacks a log entry. */
class ChangingMembersTest {
  private static final Membership FIRST = new Membership(List.of(N1, N2));
  private static final EntryId LATER = new EntryId(1, 5);
  private static Vertx vertx;
  private final SortedMap<NodeId, Integer> ports = freePorts(N1, N2, N4);

  @BeforeAll
  static void open() {
    vertx = Vertx.vertx();
  }

  @AfterAll
  static void close() {
    TestNode.get(vertx.close());
  }

  /** n1 or n2, which know only each other. */
  private TestNode founder(NodeId node) {
    TestNode founder = startingFounder(node);
    founder.transport.start(founder);
    return founder;
  }

  private TestNode startingFounder(NodeId node) {
    TreeMap<NodeId, Integer> known = new TreeMap<>(ports);
    known.remove(N4);
    PeerOptions options = TestNode.options(node, known, TestNode.FAST);
    return TestNode.starting(vertx, member(node, 1, 2), options);
  }

  /** n4, which joined later, with this storage id. */
  private TestNode joiner(int number) {
    Identity founder = member(N1, 1, 2);
    TreeMap<NodeId, StorageId> members = new TreeMap<>(founder.members());
    members.put(N4, storage(number));
    Identity joined = new Identity(N4, storage(number), founder.cluster(), members, 1);
    return TestNode.started(vertx, joined, ports, TestNode.FAST);
  }

  private Membership withN4(int number) {
    return withN4(number, "127.0.0.1:" + ports.get(N4));
  }

  private static Membership withN4(int number, String peer) {
    MemberInfo contact = new MemberInfo(N4, storage(number).text(), peer, "");
    return new Membership(
        FIRST.voters(), List.of(), List.of(new Learner(N4, false, null)), List.of(contact));
  }

  @Test
  void aNewMemberIsReachedAtItsAddressInTheMembership() {
    try (TestNode one = founder(N1);
        TestNode four = joiner(4)) {
      until(() -> four.refusedByPeers(RejectionReason.UNKNOWN_NODE) > 0);
      one.transport.members(LATER, withN4(4), List.of(N2, N4));
      one.awaitConnected(N4);
      four.awaitConnected(N1);
      one.transport.send(N4, new Message.TimeoutNow(1));
      four.transport.send(N1, new Message.TimeoutNow(2));
      until(() -> !one.messages.isEmpty() && !four.messages.isEmpty());
      assertEquals(List.of(N4), one.senders);
    }
  }

  private static PeerStats.@Nullable Denial denial(TestNode node, NodeId by) {
    return node.transport.stats().links().get(by).denial();
  }

  /**
   * After a restart of all nodes, the founders accept connections before they have read from the
   * log that n4 is a member.
   */
  @Test
  void aNodeThatReadsItsLogRejectsNoMember() {
    try (TestNode one = startingFounder(N1);
        TestNode four = joiner(4)) {
      until(() -> four.refusedByPeers(RejectionReason.NOT_READY) > 3);
      assertNull(denial(four, N1));
      one.transport.members(LATER, withN4(4), List.of(N2, N4));
      one.transport.start(one);
      one.awaitConnected(N4);
      four.awaitConnected(N1);
      assertEquals(0, four.refusedByPeers(RejectionReason.UNKNOWN_NODE));
    }
  }

  @Test
  void aNodeThatMayLackEntriesDeniesNoMembership() {
    try (TestNode one = startingFounder(N1);
        TestNode four = joiner(4)) {
      one.confirmed = false;
      one.transport.start(one);
      until(() -> four.refusedByPeers(RejectionReason.UNCONFIRMED) > 3);
      assertNull(denial(four, N1));
      assertFalse(one.transport.connected(N4));
      one.confirmed = true;
      until(() -> denial(four, N1) != null);
      assertEquals(RejectionReason.UNKNOWN_NODE, denial(four, N1).reason());
    }
  }

  /**
   * Raft thesis, 4.1: a server accepts messages from a leader that its own configuration does not
   * list.
   */
  @Test
  void aPeerWithALaterMembershipIsAccepted() {
    try (TestNode two = founder(N2);
        TestNode four = joiner(4)) {
      four.transport.members(LATER, withN4(4), List.of(N1, N2));
      four.awaitConnected(N2);
      two.awaitConnected(N4);
      two.transport.send(N4, new Message.TimeoutNow(1));
      until(() -> !four.messages.isEmpty());
      two.transport.members(LATER, withN4(4), List.of(N1, N4));
      assertTrue(two.transport.connected(N4));
    }
  }

  @Test
  void aRemovedMemberIsRejected() {
    try (TestNode one = founder(N1);
        TestNode four = joiner(4)) {
      one.transport.members(LATER, withN4(4), List.of(N2, N4));
      four.transport.members(LATER, withN4(4), List.of(N1, N2));
      one.awaitConnected(N4);
      four.awaitConnected(N1);
      one.transport.members(new EntryId(1, 6), FIRST, List.of(N2));
      until(() -> four.refusedByPeers(RejectionReason.UNKNOWN_NODE) > 0);
      until(() -> !four.transport.connected(N1));
      assertFalse(one.transport.connected(N4));
      assertFalse(one.transport.stats().links().containsKey(N4));
    }
  }

  @Test
  void aReplacedDirectoryIsRejected() {
    try (TestNode one = founder(N1);
        TestNode former = joiner(4)) {
      former.transport.members(LATER, withN4(4), List.of(N1, N2));
      one.transport.members(LATER, withN4(4), List.of(N2, N4));
      one.awaitConnected(N4);
      one.transport.members(new EntryId(2, 9), withN4(44), List.of(N2, N4));
      until(() -> former.refusedByPeers(RejectionReason.WRONG_STORAGE) > 0);
      until(() -> !one.transport.connected(N4));
    }
  }

  /**
   * n1 must admit n4 in spite of its address, and reach it at the address that n4 announces. n1
   * tries the address of the membership first, so a connection to it would be waiting by then.
   */
  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0:%d", "127.0.0.1:%d/path"})
  void anInvalidAddressIsIgnored(String address) throws IOException {
    try (ServerSocketChannel listed = ServerSocketChannel.open();
        TestNode one = founder(N1);
        TestNode four = joiner(4)) {
      listed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      listed.configureBlocking(false);

      String invalid = address.formatted(listed.socket().getLocalPort());
      one.transport.members(LATER, withN4(4, invalid), List.of(N2, N4));

      four.awaitConnected(N1);
      one.awaitConnected(N4);
      assertNull(listed.accept());
    }
  }
}
