package io.lockstep.raft.peer;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.Introduction;
import io.lockstep.raft.identity.StorageId;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether two nodes may exchange messages. Both ends of a connection run this check.
 *
 * <p>The nodes may know different memberships, because one of them has not received the latest
 * membership entry yet. They must be able to exchange messages nevertheless: a server accepts
 * entries from a leader, and votes for a candidate, that its own configuration does not list (Raft
 * thesis, 4.1). So the check uses only the later of the two memberships: the node that knows it
 * must list the other node with the right storage id. If both know the same membership, each must
 * list the other.
 */
final class HandshakeCheck {
  private HandshakeCheck() {}

  /** Returns why {@code own} rejects the sender of {@code hello}; null if it accepts the sender. */
  static @Nullable Rejection check(Identity own, Roster roster, Hello hello) {
    Rejection wrongNode = checkIntended(own, hello);
    if (wrongNode != null) {
      return wrongNode;
    }
    ClusterId cluster = own.cluster();
    if (cluster == null) {
      return notReady(own.node());
    }
    Introduction peer = hello.introduction();
    boolean sameCluster = cluster.equals(peer.cluster());
    boolean peerKnowsLaterMembership =
        sameCluster && isLater(hello.membershipEntry(), roster.membershipEntry());
    boolean weKnowLaterMembership = isLater(roster.membershipEntry(), hello.membershipEntry());
    StorageId listed = roster.storage(peer.node());
    if (peer.node().equals(own.node()) || listed == null && !peerKnowsLaterMembership) {
      return new Rejection(
          RejectionReason.UNKNOWN_NODE,
          peer.node() + " is not another member of the cluster of " + own.node());
    }
    if (peer.cluster() != null && !sameCluster) {
      return new Rejection(
          RejectionReason.FOREIGN_CLUSTER,
          own.node() + " is in cluster " + cluster + ", " + peer.node() + " in " + peer.cluster());
    }
    if (listed != null && !listed.equals(peer.storage()) && !peerKnowsLaterMembership) {
      return otherDirectory(cluster, peer, listed);
    }
    if (peer.cluster() == null) {
      return notReady(peer.node());
    }
    return weKnowLaterMembership ? null : checkPeerLists(own, peer);
  }

  private static boolean isLater(EntryId one, EntryId other) {
    return !one.equals(other) && one.atLeastAsUpToDateAs(other);
  }

  private static Rejection notReady(NodeId node) {
    return new Rejection(RejectionReason.NOT_READY, node + " has not joined a cluster yet");
  }

  private static @Nullable Rejection checkPeerLists(Identity own, Introduction peer) {
    StorageId listed = peer.storages().get(own.node());
    if (own.storage().equals(listed)) {
      return null;
    }
    return listed == null
        ? new Rejection(RejectionReason.UNKNOWN_NODE, peer.node() + " does not list " + own.node())
        : new Rejection(
            RejectionReason.WRONG_STORAGE,
            peer.node()
                + " lists storage id "
                + listed
                + " for "
                + own.node()
                + ", but its data directory has "
                + own.storage());
  }

  /** Returns a rejection if {@code hello} was meant for a node other than {@code own}. */
  static @Nullable Rejection checkIntended(Identity own, Hello hello) {
    return hello.intended().equals(own.node())
        ? null
        : new Rejection(
            RejectionReason.WRONG_NODE,
            hello.introduction().node()
                + " wants to reach "
                + hello.intended()
                + ", but this is "
                + own.node()
                + ": check the addresses in its --cluster");
  }

  private static Rejection otherDirectory(ClusterId cluster, Introduction peer, StorageId listed) {
    return new Rejection(
        RejectionReason.WRONG_STORAGE,
        "cluster "
            + cluster
            + " lists storage id "
            + listed
            + " for "
            + peer.node()
            + ", but its data directory has "
            + peer.storage()
            + ": it was emptied or exchanged. Start it with the old directory, or remove the member"
            + " and add it again");
  }
}
