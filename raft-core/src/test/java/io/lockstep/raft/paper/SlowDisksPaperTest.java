package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Message;
import io.lockstep.raft.RaftStatus.RoleName;
import org.junit.jupiter.api.Test;

/** Leaders and elections on disks that are slower than the election timeout. */
class SlowDisksPaperTest {
  private static Subject stalledLeader() {
    Subject leader = Subject.leader(3, 1);
    leader.matchAll(B, C);
    leader.slowDisk().propose("x");
    return leader;
  }

  private static void passWithHeartbeats(Subject leader, int millis) {
    for (int passed = 0; passed < millis; passed += 100) {
      leader.pass(100);
      leader.echo(B, C);
    }
  }

  private static void assertKeepsLeadership(Subject leader) {
    assertEquals(RoleName.LEADER, leader.role());
    assertTrue(leader.nothingSent(Message.TimeoutNow.class));
  }

  @Test
  void leaderStaysIfNoFollowerStoresAnything() {
    Subject leader = stalledLeader();
    passWithHeartbeats(leader, 20_000);
    assertKeepsLeadership(leader);
  }

  @Test
  void leaderStaysIfFollowersAreAheadButAsSlow() {
    Subject leader = stalledLeader();
    leader.matchAll(B, C);
    passWithHeartbeats(leader, 1_500);
    leader.matchAll(B, C);
    passWithHeartbeats(leader, 2_100);
    assertKeepsLeadership(leader);
  }

  @Test
  void singleFasterVoterCountsOnlyAfterALongStall() {
    Subject leader = stalledLeader();
    leader.matchAll(B);
    passWithHeartbeats(leader, 300);
    leader.matchAll(B);
    passWithHeartbeats(leader, 2_700);
    assertKeepsLeadership(leader);
    leader.pass(10);
    assertEquals(RoleName.FOLLOWER, leader.role());
  }

  @Test
  void candidateWaitsForItsOwnDiskAndForEquallySlowVoters() {
    Subject candidate = Subject.fresh().slowDisk();
    candidate.campaign();
    candidate.pass(2_400);
    candidate.settle();
    candidate.pass(4_800);
    assertEquals(RoleName.CANDIDATE, candidate.role());
    candidate.pass(1_010);
    assertEquals(RoleName.PRE_CANDIDATE, candidate.role());
  }

  @Test
  void voterDoesNotCampaignWhileItStoresItsVote() {
    Subject voter = Subject.fresh().slowDisk();
    voter.receive(B, Subject.vote(1, Subject.id(0, 0)));
    voter.pass(2_400);
    voter.settle();
    voter.pass(500);
    assertTrue(voter.granted(B));
    assertTrue(voter.nothingSent(Message.PreVote.class));
  }

  @Test
  void lateVoteOfASlowVoterElectsTheCandidateOnce() {
    Subject candidate = Subject.fresh();
    candidate.campaign();
    candidate.pass(2_400);
    candidate.receive(B, new Message.VoteReply(1, true));
    assertEquals(RoleName.LEADER, candidate.role());

    candidate.pass(2_400);
    candidate.receive(C, new Message.VoteReply(1, true));
    assertEquals(RoleName.PRE_CANDIDATE, candidate.role(), "it has stepped down in this term");
  }
}
