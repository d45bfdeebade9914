package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.A;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.OPTIONS;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.contact;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.id;
import static io.lockstep.raft.paper.Subject.membership;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Learner;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.core.RaftCore;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a member that was removed and then rejoined under the same name with an empty disk. It
 * starts with the founders' membership, which lists that name as a voter.
 */
class JoinedPaperTest {
  private static final String NEW_STORAGE = "the new directory of a";

  /** The membership after the old data directory was removed. */
  private static final Membership WITHOUT_A =
      new Membership(List.of(B, C), List.of(), List.of(), List.of(contact(B), contact(C)));

  private static final MemberInfo AGAIN = new MemberInfo(A, NEW_STORAGE, "a", "");

  /** The membership after the new data directory was added. */
  private static final Membership AS_LEARNER =
      new Membership(
          List.of(B, C),
          List.of(),
          List.of(new Learner(A, false, null)),
          List.of(AGAIN, contact(B), contact(C)));

  private static final Membership AS_VOTER =
      new Membership(List.of(A, B, C), List.of(), List.of(), AS_LEARNER.contacts());

  /**
   * Returns {@code a}, one of {@code founders} founders, which has rejoined with an empty
   * directory.
   */
  private static Subject joined(int founders) {
    Subject subject = new Subject(founders, OPTIONS, RaftCore::new);
    subject.host.disk().joinedAs(NEW_STORAGE);
    subject.start();
    return subject;
  }

  private static boolean grants(Subject subject, NodeId candidate, long term, EntryId last) {
    subject.pass(1_100);
    subject.takeSent();
    subject.receive(candidate, new Message.Vote(term, last, false));
    subject.settle();
    return subject.granted(candidate);
  }

  @Test
  void theOnlyFounderDoesNotElectItself() {
    Subject subject = joined(1);
    subject.pass(10_000);
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(HardState.INITIAL, subject.host.disk().hardState());
  }

  @Test
  void oneOfThreeFoundersNeitherCampaignsNorVotes() {
    Subject subject = joined(3);
    subject.pass(10_000);
    assertTrue(subject.nothingSent(Message.PreVote.class));
    assertFalse(grants(subject, C, 7, id(6, 9)), "c may lack that the old directory was removed");
  }

  @Test
  void itDoesNotVoteWithEntriesFromBeforeItJoined() {
    Subject subject = joined(1);
    subject.receive(B, append(4, EntryId.NONE, 2, entry(1, 1), entry(2, 1)));
    subject.pass(10_000);
    assertEquals(RoleName.FOLLOWER, subject.role());
    subject.receive(B, append(4, id(1, 2), 3, membership(3, 3, WITHOUT_A)));
    assertFalse(grants(subject, C, 5, id(3, 3)));
  }

  @Test
  void itDoesNotVoteAfterARestartWithoutTheLog() {
    Subject subject = joined(1);
    subject.receive(B, append(4, EntryId.NONE, 1, entry(1, 1)));
    subject.host.crash(0);
    subject.start();
    subject.pass(10_000);
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  @Test
  void itVotesOnceItsLogHasTheMembershipThatAddedIt() {
    Subject subject = joined(1);
    subject.receive(
        B,
        append(
            4,
            EntryId.NONE,
            1,
            entry(1, 1),
            membership(2, 3, WITHOUT_A),
            membership(3, 4, AS_LEARNER)));
    assertFalse(grants(subject, C, 5, id(3, 2)), "c lacks the entry");
    assertTrue(grants(subject, C, 6, id(4, 3)));
  }

  @Test
  void itLeadsOnceItIsAVoterAndAfterARestartToo() {
    Subject subject = joined(3);
    subject.receive(
        B, append(4, EntryId.NONE, 2, membership(1, 4, AS_LEARNER), membership(2, 4, AS_VOTER)));
    subject.elect();
    assertEquals(RoleName.LEADER, subject.role());
    subject.host.crash(0);
    subject.start();
    subject.elect();
    assertEquals(RoleName.LEADER, subject.role());
  }

  @Test
  void itVotesAfterASnapshotWithItsMembership() {
    Subject subject = joined(1);
    subject.receiveSnapshot(B, 4, id(4, 8), AS_VOTER);
    assertTrue(grants(subject, C, 6, id(4, 8)));
  }

  /** If the cluster has shrunk to this member, it is a quorum by itself, like a single founder. */
  @Test
  void theLastMemberOfAClusterLeadsAfterARestart() {
    Subject subject = joined(1);
    Membership alone = new Membership(List.of(A), List.of(), List.of(), List.of(AGAIN));
    subject.receive(B, append(4, EntryId.NONE, 1, membership(1, 4, alone)));
    subject.host.crash(0);
    subject.start();
    subject.pass(20);
    assertEquals(RoleName.LEADER, subject.role());
  }
}
