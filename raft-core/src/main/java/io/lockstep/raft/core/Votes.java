package io.lockstep.raft.core;

import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import java.util.List;

/**
 * The votes that a candidate received. Only a voter's first answer counts (thesis 3.4). In joint
 * consensus the candidate needs a majority of both sets (4.3).
 */
class Votes {
  private static final byte REFUSED = 1;
  private static final byte GRANTED = 2;

  private final List<NodeId> members;
  private final List<NodeId> voters;
  private final List<NodeId> outgoing;
  private final byte[] answers;

  Votes(Membership membership) {
    this.members = membership.members();
    this.voters = membership.voters();
    this.outgoing = membership.outgoing();
    this.answers = new byte[members.size()];
  }

  VoteResult record(NodeId voter, boolean granted) {
    int position = members.indexOf(voter);
    if (position >= 0 && answers[position] == 0) {
      answers[position] = granted ? GRANTED : REFUSED;
    }
    VoteResult incoming = result(voters);
    return outgoing.isEmpty() ? incoming : JointQuorum.of(incoming, result(outgoing));
  }

  private VoteResult result(List<NodeId> voterSet) {
    return VoteResult.of(voterSet.size(), count(voterSet, GRANTED), count(voterSet, REFUSED));
  }

  private int count(List<NodeId> voterSet, byte answer) {
    int count = 0;
    for (NodeId voter : voterSet) {
      count += answers[members.indexOf(voter)] == answer ? 1 : 0;
    }
    return count;
  }
}
