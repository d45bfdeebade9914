package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.appended;
import static io.lockstep.raft.paper.Subject.id;
import static io.lockstep.raft.paper.Subject.indexes;
import static io.lockstep.raft.paper.Subject.rejected;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a leader finds the last entry that matches: Raft thesis 3.5 and 10.2. */
class LogMatchingPaperTest {
  /** 3.5: a leader first assumes that a follower's log is like its own. */
  @Test
  void aNewLeaderProbesTheEndOfItsLog() {
    Subject subject = Subject.leader(3, 4, 1, 2, 3);
    assertEquals(id(3, 3), subject.lastSent(B, Message.Append.class).previous());
  }

  /** 3.5: the leader steps back until the logs match. */
  @Test
  void afterARejectionAnEarlierEntryIsProbed() {
    Subject subject = Subject.leader(3, 4, 1, 2, 3);
    subject.receive(B, rejected(4, id(3, 3), id(1, 1)));
    Message.Append retry = subject.lastSent(B, Message.Append.class);
    assertEquals(id(1, 1), retry.previous());
    assertEquals(List.of(2L, 3L, 4L), indexes(retry));
    subject.receive(B, appended(4, 4));
    assertEquals(4, subject.status().commitIndex());
  }

  /** 3.5: with the conflicting term a leader skips all entries of a term in one exchange. */
  @Test
  void aConflictingTermIsSkippedInOneExchange() {
    Subject subject = Subject.leader(3, 6, 1, 1, 4, 4, 5, 5);
    subject.receive(B, rejected(6, id(5, 6), id(3, 6)));
    assertEquals(id(1, 2), subject.lastSent(B, Message.Append.class).previous());
  }

  /** 3.5: the hint is the last entry of the follower. */
  @Test
  void theEndOfAShortLogIsFoundInOneExchange() {
    Subject subject = Subject.leader(3, 6, 1, 1, 4, 4, 5, 5);
    subject.receive(B, rejected(6, id(5, 6), id(1, 1)));
    assertEquals(id(1, 1), subject.lastSent(B, Message.Append.class).previous());
  }

  /** 3.5: even with wrong hints, each rejection moves the probe toward the start of the log. */
  @Test
  void wrongHintsDoNotStopTheSearch() {
    Subject subject = Subject.leader(3, 6, 1, 1, 4, 4, 5, 5);
    for (int i = 0; i < 6; i++) {
      EntryId previous = subject.lastSent(B, Message.Append.class).previous();
      subject.receive(B, rejected(6, previous, id(9, 99)));
    }
    assertEquals(EntryId.NONE, subject.lastSent(B, Message.Append.class).previous());
  }

  /** 3.5, Leader Append-Only: a leader never overwrites or removes entries of its own log. */
  @Test
  void aLeaderNeverTruncates() {
    Subject subject = Subject.leader(3, 4, 1, 2, 3);
    subject.receive(B, rejected(4, id(3, 3), EntryId.NONE));
    subject.receive(C, rejected(4, id(3, 3), id(1, 1)));
    assertEquals(id(4, 4), subject.status().lastLog());
    assertEquals(4, subject.host.disk().entries().size());
  }

  /** 10.2: while the last matching entry is unknown, one message is in flight. */
  @Test
  void oneProbeIsSentAtATimeAndRepeatedIfLost() {
    Subject subject = Subject.leader(3, 1);
    assertEquals(1, subject.sent(B, Message.Append.class).size());
    subject.propose("x");
    subject.propose("y");
    assertEquals(1, subject.sent(B, Message.Append.class).size());
    subject.pass(100);
    subject.receive(B, new Message.HeartbeatReply(1, 0));
    assertEquals(2, subject.sent(B, Message.Append.class).size());
    assertEquals(List.of(1L, 2L, 3L), indexes(subject.lastSent(B, Message.Append.class)));
  }

  /** 3.5: Raft does not need ordered delivery, so late and duplicate answers do no harm. */
  @Test
  void lateAnswersDoNoHarm() {
    Subject subject = Subject.leader(3, 1);
    subject.propose("x");
    subject.receive(B, appended(1, 2));
    subject.receive(B, appended(1, 1));
    subject.receive(B, rejected(1, id(1, 1), EntryId.NONE));
    subject.takeSent();
    subject.propose("y");
    assertEquals(id(1, 2), subject.lastSent(B, Message.Append.class).previous());
    assertEquals(2, subject.status().commitIndex());
  }

  /** 3.5: the leader detects a lost message when the follower rejects the next one. */
  @Test
  void aLostMessageIsSentAgain() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B);
    subject.propose("lost");
    subject.propose("y");
    subject.receive(B, rejected(1, id(1, 2), id(1, 1)));
    Message.Append again = subject.lastSent(B, Message.Append.class);
    assertEquals(id(1, 1), again.previous());
    assertEquals(List.of(2L, 3L), indexes(again));
  }

  /** 3.5: the leader retries indefinitely, even if the lost message was the last one. */
  @Test
  void theLastMessageLostIsFoundByHeartbeats() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B);
    subject.propose("lost");
    subject.takeSent();
    subject.pass(200);
    subject.receive(B, new Message.HeartbeatReply(1, 0));
    Message.Append asking = subject.lastSent(B, Message.Append.class);
    assertEquals(id(1, 2), asking.previous());
    subject.receive(B, rejected(1, id(1, 2), id(1, 1)));
    assertEquals(List.of(2L), indexes(subject.lastSent(B, Message.Append.class)));
  }
}
