package io.lockstep.raft.peer;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.peer.Hello.Purpose;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.TreeMap;

/** The real handshake and roster of a node without sockets, for the simulator. */
public final class Door {
  private final PeerContext local;
  private final IdentityHashMap<Door, Verdict> known = new IdentityHashMap<>();

  /** The result of a handshake between two nodes with these rosters. */
  private record Verdict(Roster dialers, Roster listeners, boolean opens) {}

  public Door(Identity identity) {
    PeerAddress nowhere = new PeerAddress("127.0.0.1", 0);
    local = new PeerContext(null, PeerOptions.of(nowhere, new TreeMap<>()), identity);
  }

  /** Sets the membership, as the transport does. */
  public void members(EntryId since, Membership membership, List<NodeId> others) {
    local.setRoster(local.roster().next(local, since, membership, others));
  }

  /** Whether this node may send messages to {@code listener}. */
  @SuppressWarnings("ReferenceEquality") // Each change creates a new roster.
  public boolean opens(Door listener) {
    Verdict before = known.get(listener);
    if (before == null
        || before.dialers != local.roster()
        || before.listeners != listener.local.roster()) {
      boolean opens = greets(listener);
      before = new Verdict(local.roster(), listener.local.roster(), opens);
      known.put(listener, before);
    }
    return before.opens;
  }

  private boolean greets(Door listener) {
    NodeId self = local.identity().node();
    NodeId other = listener.local.identity().node();
    Hello hello = local.hello(Purpose.LINK, 0, other);
    if (listener.local.checkHello(hello) != null
        || local.checkHello(listener.local.hello(Purpose.LINK, 0, self)) != null) {
      return false;
    }
    listener.local.recordIncomingLink(hello, "127.0.0.1");
    return true;
  }
}
