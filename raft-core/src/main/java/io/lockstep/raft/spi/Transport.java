package io.lockstep.raft.spi;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.FullLink;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages and snapshots to the other members. Never blocks: a message that cannot be sent at
 * once is dropped and counted. Messages may be lost, and different kinds and sizes may be
 * reordered.
 */
public interface Transport {
  /**
   * Sets the receiver, whose methods are called on threads of the transport. Called once, before
   * the first message is sent and after {@link #members} was called with the membership in the log.
   */
  void start(Receiver receiver);

  /** Sends a protocol message. */
  void send(NodeId to, Message message);

  /**
   * Sends an application-level message, such as a forwarded request. It arrives at most once.
   *
   * @return false if it was certainly not sent
   */
  boolean sendService(NodeId to, Bytes payload);

  /**
   * Sets the current membership.
   *
   * @param since the log entry that contains {@code membership}. If two nodes know different
   *     memberships, the one with the later entry wins.
   * @param others all nodes that this node may exchange messages with; other connections are closed
   */
  default void members(EntryId since, Membership membership, List<NodeId> others) {}

  /** Whether this member seems to be connected. */
  boolean connected(NodeId peer);

  /** Whether this member has just refused a connection because it is still starting. */
  default boolean isStarting(NodeId peer) {
    return false;
  }

  /** The link to this member if it is full; otherwise null. */
  default @Nullable FullLink fullLink(NodeId peer) {
    return null;
  }

  /**
   * Whether this node has had no leader since its start, and a cluster that has replaced its own
   * answers at the address of a member. The transport then drops the node's votes.
   */
  default boolean isReplaced() {
    return false;
  }

  /** The members of a replaced cluster that have recently tried to connect to this node. */
  default List<PredecessorMember> predecessorMembers() {
    return List.of();
  }

  /**
   * Sends a snapshot on a separate connection, so that it does not delay messages. Returns at once.
   * {@code snapshot} is read and closed on the transport's file thread.
   *
   * @param term the sender's term
   * @param done called exactly once, unless the transport is closed
   */
  void sendSnapshot(NodeId to, long term, SnapshotSource snapshot, SnapshotSent done);

  /** Reports the end of a transfer. Called on any thread; must not block. */
  @FunctionalInterface
  interface SnapshotSent {
    /** {@code delivered} means that the receiver has stored the whole snapshot durably. */
    void sent(boolean delivered);
  }

  /** Receives messages and snapshots from authenticated members of this cluster. */
  interface Receiver {
    void onMessage(NodeId from, Message message);

    void onService(NodeId from, Bytes payload);

    /** A connection to {@code peer} was closed. Unanswered messages may or may not have arrived. */
    void onDisconnected(NodeId peer);

    /**
     * The process of {@code peer} seems to have ended: it has no connection to this node and its
     * address refuses new ones. This is only a hint; it may be wrong, repeated or missing.
     */
    void onGone(NodeId peer);

    /** Whether this node has known a leader since its start. */
    default boolean hasHadLeader() {
      return true;
    }

    /** The {@linkplain EntryId#epoch epoch} of the last entry in this node's log. */
    default long epoch() {
      return 0;
    }

    /**
     * Whether this node knew the latest committed membership at some time in the last {@code
     * millis}. If not, a peer that is unknown to this node may still be a member.
     */
    default boolean confirmedWithin(long millis) {
      return true;
    }

    /**
     * Another member begins to send a snapshot. Only one is received at a time. This method and
     * those of the sink are called on the transport's file thread.
     *
     * @param term the sender's term
     * @return the sink for the chunks, which will be finished or aborted; null to refuse the
     *     snapshot
     */
    default @Nullable SnapshotSink onSnapshot(NodeId from, long term, SnapshotMeta meta)
        throws IOException {
      return null;
    }

    /**
     * Called after {@link SnapshotSink#finish}. The sender gets its confirmation after this call.
     */
    default void onSnapshotReceived(NodeId from, long term, SnapshotMeta meta) {
      throw new IllegalStateException("a refused snapshot was received");
    }
  }
}
