package io.lockstep.raft.peer;

import static io.lockstep.raft.peer.Members.N1;
import static io.lockstep.raft.peer.Members.N2;
import static io.lockstep.raft.peer.Members.N4;
import static io.lockstep.raft.peer.Members.member;
import static io.lockstep.raft.peer.Members.storage;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.Introductions;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.peer.Hello.Purpose;
import io.vertx.core.Vertx;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a node rejects a peer as not being a member. */
class PeerContextTest {
  private static Vertx vertx;
  private final SortedMap<NodeId, Integer> ports = new TreeMap<>();
  private PeerContext own;
  private TestNode receiver;

  @BeforeAll
  static void open() {
    vertx = Vertx.vertx();
  }

  @AfterAll
  static void close() {
    TestNode.get(vertx.close());
  }

  @BeforeEach
  void make() {
    ports.put(N1, 1);
    ports.put(N2, 2);
    PeerOptions options = TestNode.options(N1, ports);
    own = new PeerContext(vertx, options, member(N1, 1, 2));
    receiver = new TestNode(vertx, options, member(N1, 1, 2));
  }

  /**
   * Returns the reason for rejecting a peer with this id and storage id, or null. A later log entry
   * may have added that peer as a member.
   */
  private @Nullable RejectionReason says(NodeId id, int directory) {
    Identity first = own.identity();
    TreeMap<NodeId, StorageId> members = new TreeMap<>(first.members());
    members.put(id, storage(directory));
    return says(new Identity(id, storage(directory), first.cluster(), members, 1));
  }

  private @Nullable RejectionReason says(Identity who) {
    Rejection rejection =
        own.checkHello(new Hello(Purpose.LINK, 0, N1, Introductions.of(who), EntryId.NONE, ""));
    return rejection == null ? null : rejection.reason();
  }

  @Test
  void aStartingNodeDeniesOnlyOtherClusters() {
    assertEquals(RejectionReason.NOT_READY, says(N4, 4));
    assertEquals(RejectionReason.NOT_READY, says(N2, 22));
    assertEquals(RejectionReason.FOREIGN_CLUSTER, says(member(N2, 8, 9)));
    assertEquals(RejectionReason.UNKNOWN_NODE, says(member(N4, 6, 7, 8, 9)));
  }

  @Test
  void aNodeThatMayLackEntriesDeniesOnlyOtherClusters() {
    own.setReceiver(receiver);
    receiver.confirmed = false;
    assertEquals(RejectionReason.UNCONFIRMED, says(N4, 4));
    assertEquals(RejectionReason.UNCONFIRMED, says(N2, 22));
    assertEquals(RejectionReason.FOREIGN_CLUSTER, says(member(N2, 8, 9)));
    assertEquals(RejectionReason.UNKNOWN_NODE, says(member(N4, 6, 7, 8, 9)));
  }

  @Test
  void anUpToDateNodeDeniesMembership() {
    own.setReceiver(receiver);
    assertEquals(RejectionReason.UNKNOWN_NODE, says(N4, 4));
    assertEquals(RejectionReason.WRONG_STORAGE, says(N2, 22));
    assertEquals(null, says(N2, 2));
  }
}
