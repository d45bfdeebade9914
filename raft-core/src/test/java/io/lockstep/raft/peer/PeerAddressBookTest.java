package io.lockstep.raft.peer;

import static io.lockstep.raft.peer.Members.N1;
import static io.lockstep.raft.peer.Members.N2;
import static io.lockstep.raft.peer.Members.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.Hello.Purpose;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The addresses that a node dials after a peer with a host name has connected to it. */
class PeerAddressBookTest {
  private static final PeerAddress NAME = PeerAddress.parse("n2.example:8500");

  private final PeerContext own = context(N1);
  private final Hello hello = context(N2).hello(Purpose.LINK, 0, N1);

  private static PeerContext context(NodeId id) {
    TreeMap<NodeId, PeerAddress> cluster =
        new TreeMap<>(Map.of(N1, PeerAddress.parse("n1.example:8500"), N2, NAME));
    return new PeerContext(null, PeerOptions.of(cluster.get(id), cluster), member(id, 1, 2));
  }

  @Test
  void peerThatConnectsFromTheSameHostIsDialedByItsName() {
    assertFalse(own.recordIncomingLink(hello, "127.0.0.2"));
    assertFalse(own.recordIncomingLink(hello, "127.0.0.2"));
    assertEquals(List.of(NAME), own.addresses(N2));
  }

  @Test
  void peerThatConnectsFromAnotherHostIsDialedThereFirst() {
    own.recordIncomingLink(hello, "127.0.0.2");
    for (String host : List.of("127.0.0.3", "::1")) {
      assertTrue(own.recordIncomingLink(hello, host));
      assertEquals(List.of(new PeerAddress(host, 8500), NAME), own.addresses(N2));
    }
  }

  /** Behind NAT, the peer does not listen on the host from which it connects. */
  @Test
  void newHostIsForgottenWhenThePeerAnswersAtItsName() {
    own.recordIncomingLink(hello, "127.0.0.2");
    own.recordIncomingLink(hello, "127.0.0.3");
    own.addresses.recordAnswer(N2, NAME, hello);
    assertEquals(List.of(NAME), own.addresses(N2));
  }
}
