package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.appended;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.id;
import static io.lockstep.raft.paper.Subject.indexes;
import static io.lockstep.raft.paper.Subject.rejected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a leader appends and sends, and how much at a time: Raft thesis 3.5, 3.6 and 10.2. */
class ReplicationPaperTest {
  /** 3.6.2, 6.4: a new leader appends an empty entry of its own term. */
  @Test
  void aNewLeaderAppendsAnEmptyEntry() {
    Subject subject = Subject.leader(3, 2, 1);
    assertEquals(id(2, 2), subject.status().lastLog());
    assertEquals(EntryKind.EMPTY, subject.host.disk().entries().getLast().kind());
    assertEquals(2, subject.status().firstIndexOfTerm());
    Message.Append sent = subject.lastSent(B, Message.Append.class);
    assertEquals(id(1, 1), sent.previous());
    assertEquals(List.of(2L), indexes(sent));
  }

  /** 3.5: a command becomes an entry with the leader's term and the next index. */
  @Test
  void aCommandBecomesAnEntry() {
    Subject subject = Subject.leader(3, 2, 1);
    subject.propose("x");
    Entry last = subject.host.disk().entries().getLast();
    assertEquals(id(2, 3), last.id());
    assertEquals(Bytes.utf8("x"), last.payload());
    assertEquals(EntryKind.COMMAND, last.kind());
  }

  /** 10.2.1: the leader writes to its disk in parallel with the followers. */
  @Test
  void entriesAreSentBeforeTheyAreFlushed() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B, C);
    subject.slowDisk();
    List<Effect> effects =
        subject.step(new Input.Propose(List.of(new Input.Proposal(77, Bytes.utf8("x")))));
    assertEquals(1, effects.stream().filter(Effect.AppendLog.class::isInstance).count());
    assertEquals(
        2,
        effects.stream()
            .filter(e -> e instanceof Effect.Send send && send.message() instanceof Message.Append)
            .count());
  }

  /** 10.2.2: once the logs match, entries are sent without waiting for answers. */
  @Test
  void entriesArePipelined() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B);
    subject.takeSent();
    for (int i = 0; i < 3; i++) {
      subject.propose("x" + i);
    }
    List<Message.Append> sent = subject.sent(B, Message.Append.class);
    assertEquals(List.of(2L), indexes(sent.get(0)));
    assertEquals(List.of(3L), indexes(sent.get(1)));
    assertEquals(id(1, 3), sent.get(2).previous());
  }

  /** 10.2.2: after an answer the waiting entries are sent. */
  @Test
  void unacknowledgedMessagesAreLimited() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B);
    subject.takeSent();
    for (int i = 0; i < 7; i++) {
      subject.propose("x" + i);
    }
    assertEquals(4, subject.sent(B, Message.Append.class).size());
    subject.receive(B, appended(1, 2));
    assertEquals(
        List.of(6L, 7L, 8L), indexes(subject.lastSent(B, Message.Append.class)), "one batch");
  }

  /** 10.2.2: the size of each message in bytes is limited too. */
  @Test
  void unacknowledgedBytesAreLimited() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B, C);
    subject.takeSent();
    List<Input.Proposal> large =
        IntStream.range(0, 8)
            .mapToObj(i -> new Input.Proposal(100 + i, Bytes.utf8("x".repeat(900))))
            .toList();
    subject.step(new Input.Propose(large));
    assertEquals(4, subject.sent(B, Message.Append.class).size(), "one a message, four a window");
  }

  @Test
  void aLeaderStepsDownAfterARejectionOfALaterTerm() {
    Subject subject = Subject.leader(3, 1);
    long ticket = subject.propose("x");
    subject.receive(B, rejected(2, id(1, 1), EntryId.NONE));
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertNull(subject.outcome(ticket), "it may yet take effect");
  }

  /** 6.1: the refusal names the leader, if the follower knows it. */
  @Test
  void aFollowerRefusesProposals() {
    Subject subject = Subject.fresh();
    assertEquals(new Outcome.NotLeader(null), subject.outcome(subject.propose("x")));
    subject.receive(B, new Message.Heartbeat(1, 0, 0));
    assertEquals(new Outcome.NotLeader(B), subject.outcome(subject.propose("x")));
    assertTrue(subject.host.disk().entries().isEmpty());
  }

  /** The leader refuses proposals beyond the limit. */
  @Test
  void uncommittedProposalsAreLimited() {
    Subject subject = Subject.leader(3, 1);
    for (int i = 0; i < 8; i++) {
      assertNull(subject.outcome(subject.propose("x" + i)));
    }
    assertEquals(8, subject.status().proposalsInflight());
    assertEquals(new Outcome.Overloaded(), subject.outcome(subject.propose("too many")));
    assertEquals(9, subject.status().lastLog().index());
    subject.receive(B, appended(1, 9));
    assertEquals(0, subject.status().proposalsInflight());
    assertNull(subject.outcome(subject.propose("again")));
  }

  /** Uncommitted entries stay in memory, so their size must be limited. */
  @Test
  void uncommittedBytesAreLimited() {
    Subject subject = Subject.leader(3, 1);
    assertNull(subject.outcome(subject.propose("x".repeat(60_000))));
    assertNull(subject.outcome(subject.propose("x".repeat(60_000))));
    assertEquals(new Outcome.Overloaded(), subject.outcome(subject.propose("x")));
  }

  @Test
  void anEntryOfALaterTermThanItsLeadersIsABrokenInvariant() {
    Subject subject = Subject.fresh();
    assertThrows(
        Invariant.Broken.class, () -> subject.receive(B, append(1, EntryId.NONE, 0, entry(1, 2))));
  }
}
