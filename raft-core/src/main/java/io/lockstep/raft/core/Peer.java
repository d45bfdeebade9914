package io.lockstep.raft.core;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.RecentBytes;

/** What a leader knows about another member. */
final class Peer {
  final NodeId id;
  Progress progress;

  /** When its last message arrived; initially, when the leader began to track it. */
  long lastContactNanos;

  /** Whether it has sent a message in this term. */
  boolean answered;

  /** When the last Append was sent to it. */
  long appendSentNanos;

  /** When its match index last advanced. */
  long advancedNanos;

  /** The highest read round that it has answered. */
  long round;

  /** The highest read round in its Appended messages. A later round means a newer message. */
  long ackRound = -1;

  /** The highest commit index sent to it, capped at the last index that it has or was sent. */
  long commitSent;

  final CatchUp catchUp;

  /** The size of the entries that it has acknowledged. */
  final RecentBytes acknowledged = new RecentBytes();

  /** Whether its state differs from that of the majority. */
  boolean diverged;

  /** The index from which entries are being read from disk for it; 0 for none. */
  long readFrom;

  Peer(NodeId id, Progress progress, CatchUp catchUp, long nowNanos) {
    this.id = id;
    this.progress = progress;
    this.catchUp = catchUp;
    this.lastContactNanos = nowNanos;
    this.appendSentNanos = nowNanos;
    this.advancedNanos = nowNanos;
  }
}
