package io.lockstep.http.cluster;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.lockstep.raft.ChangeRefusal;
import io.lockstep.raft.NodeId;

/** The problems of membership changes that the leader refuses. */
public final class MembershipProblems {
  private MembershipProblems() {}

  public static Problem of(ChangeRefusal reason) {
    return switch (reason) {
      case ChangeRefusal.InFlight(long index) ->
          Problem.of(
                  ProblemCode.CHANGE_IN_FLIGHT,
                  "the membership change at index " + index + " is not complete yet: retry later")
              .with("index", index)
              .retryAfter(Problems.jittered());
      case ChangeRefusal.LeaderTooNew _ ->
          Problem.of(ProblemCode.NO_LEADER, "the new leader has not committed an entry yet: retry")
              .retryAfter(Problems.jittered());
      case ChangeRefusal.QuorumLost lost -> quorumLost(lost);
      case ChangeRefusal.LastVoter(NodeId id) ->
          Problem.of(
              ProblemCode.QUORUM_WOULD_BE_LOST,
              id + " is the last voter: add and promote another one first");
      case ChangeRefusal.UnknownMember(NodeId id) ->
          Problem.of(
                  ProblemCode.MEMBER_NOT_FOUND,
                  id + " is not a member, or cannot be promoted: check the id")
              .withHttpAdvice("GET /v1/cluster lists the members");
      case ChangeRefusal.AlreadyMember(NodeId id) ->
          Problem.of(
              ProblemCode.ALREADY_MEMBER,
              id + " is already a member, or a member already uses this data directory");
      case ChangeRefusal.NotCaughtUp behind ->
          Problem.of(
                  ProblemCode.NOT_CAUGHT_UP,
                  behind.id()
                      + " has replicated "
                      + behind.matchIndex()
                      + " of "
                      + behind.lastIndex()
                      + " entries, or responds too slowly: retry later")
              .with("match_index", behind.matchIndex())
              .with("last_index", behind.lastIndex())
              .retryAfter(Problems.jittered());
      case ChangeRefusal.TooManyVoters(int max) ->
          tooMany("voters, including learners that will become voters", max);
      case ChangeRefusal.TooManyLearners(int max) -> tooMany("learners", max);
    };
  }

  private static Problem quorumLost(ChangeRefusal.QuorumLost lost) {
    return Problem.of(
            ProblemCode.QUORUM_WOULD_BE_LOST,
            "only "
                + lost.heard()
                + " of "
                + lost.voters()
                + " voters respond"
                + (lost.after() ? " in the new membership, but " : ", but ")
                + lost.needed()
                + " are needed: bring the other voters back first"
                + (lost.after()
                    ? ""
                    : ". Only if they are lost for good, see 'lockstep recover --help'"))
        .with("voters", lost.voters())
        .with("heard", lost.heard())
        .with("needed", lost.needed());
  }

  private static Problem tooMany(String kind, int max) {
    return Problem.of(
            ProblemCode.TOO_MANY_MEMBERS,
            "a cluster has at most " + max + " " + kind + ": remove one first")
        .with("limit", max);
  }
}
