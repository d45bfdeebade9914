package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.appended;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.heartbeat;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Message;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the outcome of a leader's open proposals after it has stepped down: Raft thesis 3.5 and
 * 3.6.2. The subject was the leader of term 1, and its empty entry is at index 1.
 */
class ProposalsPaperTest {
  private static final Outcome LOST = new Outcome.NotLeader(null);

  /** Proposes a command, at index 2, and then receives a heartbeat of term 2. */
  private static long proposeAndStepDown(Subject subject) {
    long ticket = subject.propose("x");
    subject.receive(B, heartbeat(2));
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertNull(subject.outcome(ticket), "it may yet take effect");
    return ticket;
  }

  /** The proposal completes before its entry is applied. */
  @Test
  void aProposalThatTheNextLeaderCommitsIsCommitted() {
    Subject subject = Subject.leader(3, 1);
    long ticket = proposeAndStepDown(subject);
    subject.receive(B, append(2, id(1, 2), 0, entry(3, 2)));
    assertNull(subject.outcome(ticket), "held by both, and not known to be committed");
    List<Effect> effects = subject.receive(B, new Message.Heartbeat(2, 3, 0));
    assertEquals(new Outcome.Committed(2), subject.outcome(ticket));
    int answered = effects.indexOf(new Effect.Complete(ticket, new Outcome.Committed(2)));
    int applied = effects.indexOf(first(effects, Effect.Apply.class));
    assertTrue(answered < applied, "else its effect could not be told: " + effects);
  }

  private static Effect first(List<Effect> effects, Class<? extends Effect> kind) {
    return effects.stream().filter(kind::isInstance).findFirst().orElseThrow();
  }

  /** Another entry is committed at its index. */
  @Test
  void aReplacedProposalHasNoEffect() {
    Subject subject = Subject.leader(3, 1);
    long ticket = proposeAndStepDown(subject);
    subject.receive(B, append(2, id(1, 1), 1, entry(2, 2)));
    assertNull(subject.outcome(ticket), "another leader may still bring it back");
    subject.receive(B, new Message.Heartbeat(2, 2, 0));
    assertEquals(LOST, subject.outcome(ticket));
  }

  /**
   * Terms never decrease along a log, so the proposal cannot follow a committed entry of a later
   * term.
   */
  @Test
  void aProposalAfterACommittedEntryOfALaterTermHasNoEffect() {
    Subject subject = Subject.leader(3, 1);
    subject.propose("w");
    long ticket = proposeAndStepDown(subject);
    subject.receive(B, append(2, id(1, 1), 2, entry(2, 2)));
    assertEquals(2, subject.status().lastLog().index(), "the log ends before its place");
    assertEquals(LOST, subject.outcome(ticket));
  }

  /** The next leader may also have the proposal's entry. */
  @Test
  void aProposalAfterACommittedEntryOfItsTermStaysOpen() {
    Subject subject = Subject.leader(3, 1);
    long first = subject.propose("w");
    long ticket = proposeAndStepDown(subject);
    subject.receive(B, append(2, id(1, 3), 2));
    assertEquals(new Outcome.Committed(2), subject.outcome(first));
    assertNull(subject.outcome(ticket));
  }

  @Test
  void aProposalMayBeCommittedInALaterTermOfTheSameLeader() {
    Subject subject = Subject.leader(3, 1);
    long ticket = proposeAndStepDown(subject);
    subject.elect();
    subject.receive(C, appended(3, 2));
    assertNull(subject.outcome(ticket), "a majority holds it, but it is of an earlier term");
    subject.receive(C, appended(3, 3));
    assertEquals(new Outcome.Committed(2), subject.outcome(ticket));
  }

  /** The snapshot does not tell which entries it includes. */
  @Test
  void afterASnapshotTheOutcomeIsUnknown() {
    Subject subject = Subject.leader(3, 1);
    long ticket = proposeAndStepDown(subject);
    subject.receiveSnapshot(B, 2, id(2, 5));
    assertEquals(new Outcome.Unknown(), subject.outcome(ticket));
  }

  /** Callers do not wait forever. */
  @Test
  void withoutANewLeaderTheOutcomeIsUnknownAfterAWhile() {
    Subject subject = Subject.leader(3, 1);
    long ticket = subject.propose("x");
    subject.pass(1_010);
    assertEquals(RoleName.FOLLOWER, subject.role(), "nobody answers");
    subject.pass(4_990);
    assertNull(subject.outcome(ticket));
    subject.pass(20);
    assertEquals(new Outcome.Unknown(), subject.outcome(ticket));
  }

  /** The limit holds even if a node steps down repeatedly. */
  @Test
  void openProposalsAreLimited() {
    Subject subject = Subject.leader(3, 1);
    long oldest = subject.propose("oldest");
    for (int i = 1; i < Subject.OPTIONS.requestsInflightMax(); i++) {
      subject.propose("x" + i);
    }
    subject.receive(B, heartbeat(2));
    subject.elect();
    long latest = subject.propose("latest");
    assertNull(subject.outcome(oldest));
    subject.receive(B, heartbeat(subject.status().term() + 1));
    assertEquals(new Outcome.Unknown(), subject.outcome(oldest));
    assertNull(subject.outcome(latest));
  }
}
