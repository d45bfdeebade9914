package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.ProposalCompletion;
import io.lockstep.service.job.DueTimes;

/**
 * The only way for a request into the log. It keeps out requests that the cluster's level does not
 * allow, because a member with an earlier program would stop at such an entry. It adds the
 * cluster's wall time to each request, for the times of revisions and for worker ids, and the due
 * time to one with a schedule. Thread-safe.
 */
final class LevelGate {
  private final CoordinatorParts parts;
  private final WallClock time;

  LevelGate(CoordinatorParts parts, WallClock time) {
    this.parts = parts;
    this.time = time;
  }

  /**
   * Proposes {@code payload} if the level allows it and the time is known. Otherwise the proposal
   * fails as if this node did not lead, so that its sender tries again: a follower may apply a new
   * level before the leader does.
   */
  void propose(Bytes payload, ProposalCompletion<AppliedResult> completion) {
    if (time.isKnown() && RequestCodec.isAllowedAt(parts.views().get().level(), payload)) {
      long wallMillis = time.millis();
      Bytes complete = DueTimes.addTo(payload, wallMillis);
      parts.raft().propose(RequestCodec.withWallMillis(complete, wallMillis), completion);
    } else {
      completion.failed(new Outcome.NotLeader(null));
    }
  }
}
