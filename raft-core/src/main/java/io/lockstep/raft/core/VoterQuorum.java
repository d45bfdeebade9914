package io.lockstep.raft.core;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.NodeId;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The voters whose progress a leader counts; in joint consensus both sets (thesis 4.3). Learners do
 * not count (4.2.1), nor does a leader that is not a voter itself (4.2.2).
 */
final class VoterQuorum {
  /** The voters; null stands for the leader itself. */
  private final @Nullable Peer[] incoming;

  private final @Nullable Peer[] outgoing;
  private final long[] incomingValues;
  private final long[] outgoingValues;

  /**
   * Creates the quorum.
   *
   * @param peers must include all voters except the leader
   */
  VoterQuorum(NodeId self, List<NodeId> incoming, List<NodeId> outgoing, List<Peer> peers) {
    this.incoming = find(self, incoming, peers);
    this.outgoing = find(self, outgoing, peers);
    this.incomingValues = new long[incoming.size()];
    this.outgoingValues = new long[outgoing.size()];
  }

  /**
   * The highest value that a quorum has reached.
   *
   * @param own the leader's value
   */
  long reached(long own, ToLongFunction<Peer> value) {
    fill(incoming, incomingValues, own, value);
    fill(outgoing, outgoingValues, own, value);
    return JointQuorum.reached(incomingValues, outgoingValues);
  }

  private static void fill(
      @Nullable Peer[] voters, long[] values, long own, ToLongFunction<Peer> value) {
    for (int i = 0; i < voters.length; i++) {
      Peer peer = voters[i];
      values[i] = peer == null ? own : value.applyAsLong(peer);
    }
  }

  private static @Nullable Peer[] find(NodeId self, List<NodeId> voters, List<Peer> peers) {
    @Nullable Peer[] found = new Peer[voters.size()];
    for (int i = 0; i < found.length; i++) {
      NodeId voter = voters.get(i);
      for (Peer peer : peers) {
        if (peer.id.equals(voter)) {
          found[i] = peer;
        }
      }
      Invariant.check(
          voter.equals(self) == (found[i] == null), "every voter except the leader must be a peer");
    }
    return found;
  }
}
