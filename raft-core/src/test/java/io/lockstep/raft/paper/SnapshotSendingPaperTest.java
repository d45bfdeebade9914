package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.SmallSnapshots.OPTIONS;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.count;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.Message;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.testing.RecordCopy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader sends its snapshot: Raft thesis 5.3. */
class SnapshotSendingPaperTest {
  /** A leader of term 2 whose log was compacted up to 20, all of it committed. */
  private static Subject leading() {
    Subject subject = Subject.restored(OPTIONS, 1, id(1, 20));
    subject.elect();
    subject.matchAll(B);
    subject.takeSent();
    return subject;
  }

  /** {@code c} rejects the last message, with {@code hint} as its last entry. */
  private static List<Effect> rejects(Subject leader, EntryId hint) {
    Message.Append sent = leader.lastSent(C, Message.Append.class);
    return leader.receive(
        C, new Message.AppendRejected(leader.status().term(), sent.previous(), hint, 0));
  }

  private static Subject sending() {
    Subject leader = Subject.restored(OPTIONS, 1, id(1, 20));
    leader.elect();
    assertEquals(
        List.of(new Effect.SendSnapshot(C, leader.status().term())), rejects(leader, EntryId.NONE));
    leader.matchAll(B);
    leader.takeSent();
    return leader;
  }

  private static List<Effect> sendsSnapshots(List<Effect> effects) {
    return effects.stream().filter(Effect.SendSnapshot.class::isInstance).toList();
  }

  @Test
  void aFollowerBehindTheLogIsSentASnapshot() {
    Subject leader = Subject.restored(OPTIONS, 1, id(1, 20));
    leader.elect();
    long term = leader.status().term();
    assertEquals(List.of(new Effect.SendSnapshot(C, term)), rejects(leader, id(1, 12)));
  }

  @Test
  void aFollowerThatEndsWhereTheLogStartsIsSentEntries() {
    Subject leader = Subject.restored(OPTIONS, 1, id(1, 20), 1, 1);
    leader.elect();
    assertEquals(List.of(), sendsSnapshots(rejects(leader, id(1, 20))));
    Message.Append sent = leader.lastSent(C, Message.Append.class);
    assertEquals(id(1, 20), sent.previous());
    assertEquals(3, sent.entries().size());
  }

  @Test
  void aFollowerThatEndsBeforeTheLogIsSentASnapshot() {
    Subject leader = Subject.restored(OPTIONS, 1, id(1, 20), 1, 1);
    leader.elect();
    assertEquals(1, sendsSnapshots(rejects(leader, id(1, 19))).size());
  }

  @Test
  void aFollowerThatFallsBehindIsSentASnapshot() {
    Subject leader = leading();
    leader.matchAll(C);
    leader.pause(600);
    for (int i = 0; i < 12; i++) {
      leader.propose("x");
      leader.matchAll(B);
    }
    assertEquals(33, leader.status().appliedIndex());
    leader.takeSnapshot(false);
    assertEquals(List.of(), leader.host.takeSending(), "one who is silent is sent nothing");
    leader.receive(C, new Message.HeartbeatReply(leader.status().term(), 0));
    assertEquals(
        List.of(new Effect.SendSnapshot(C, leader.status().term())), leader.host.takeSending());
  }

  @Test
  void oneSnapshotIsSentAtATime() {
    Subject leader = sending();
    for (int i = 0; i < 50; i++) {
      leader.pass(100);
      leader.echo(B, C);
    }
    assertEquals(1, leader.host.takeSending().size());
    assertTrue(leader.status().isLeader());
  }

  @Test
  void heartbeatsAreSentDuringATransferOfASnapshot() {
    Subject leader = sending();
    leader.pass(1_000);
    assertTrue(leader.sent(C, Message.Heartbeat.class).size() >= 9);
    assertEquals(List.of(), leader.sent(C, Message.Append.class));
  }

  @Test
  void afterAFailureTheSnapshotIsSentAgain() {
    Subject leader = sending();
    leader.host.takeSending();
    long term = leader.status().term();
    leader.step(new Input.SnapshotSent(C, term, 0, false));
    leader.pass(100);
    leader.echo(B, C);
    assertEquals(List.of(), leader.host.takeSending());
    leader.pass(100);
    leader.echo(B, C);
    assertEquals(
        id(1, 20),
        leader.lastSent(C, Message.Append.class).previous(),
        "it sends the entries again");
    rejects(leader, id(1, 12));
    assertEquals(List.of(new Effect.SendSnapshot(C, term)), leader.host.takeSending());
  }

  /** The follower may not need the snapshot: perhaps only its acknowledgements were lost. */
  @Test
  void afterAFailureTheFollowerIsProbedFirst() {
    Subject leader = sending();
    leader.host.takeSending();
    long term = leader.status().term();
    leader.step(new Input.SnapshotSent(C, term, 0, false));
    leader.pass(200);
    leader.echo(B, C);
    leader.takeSent();
    leader.receive(C, new Message.Appended(term, 20, 0));
    leader.propose("x");
    assertEquals(22, leader.lastSent(C, Message.Append.class).entries().getLast().index());
    assertEquals(List.of(), leader.host.takeSending());
  }

  @Test
  void aDeliveryInAnEarlierTermIsIgnored() {
    Subject leader = sending();
    long term = leader.status().term();
    leader.step(new Input.SnapshotSent(C, term - 1, 20, true));
    leader.pass(300);
    leader.echo(B, C);
    assertEquals(List.of(), leader.sent(C, Message.Append.class));
  }

  @Test
  void theNextEntriesAreSentAfterTheSnapshot() {
    Subject leader = sending();
    leader.step(new Input.SnapshotSent(C, leader.status().term(), 20, true));
    Message.Append next = leader.lastSent(C, Message.Append.class);
    assertEquals(id(1, 20), next.previous());
    leader.receive(C, new Message.Appended(leader.status().term(), 21, 0));
    leader.propose("x");
    assertEquals(22, leader.lastSent(C, Message.Append.class).entries().getFirst().index());
  }

  @Test
  void aFollowerWithMoreEntriesThanKnownNeedsNoSnapshot() {
    Subject leader = sending();
    leader.receive(C, new Message.Appended(leader.status().term(), 20, 0));
    assertEquals(id(1, 20), leader.lastSent(C, Message.Append.class).previous());
  }

  @Test
  void aDeliveredSnapshotDoesNotCountAsMatch() {
    Subject leader = Subject.restored(OPTIONS, 1, id(1, 20));
    leader.elect();
    rejects(leader, EntryId.NONE);
    leader.step(new Input.SnapshotSent(C, leader.status().term(), 21, true));
    assertEquals(20, leader.status().commitIndex());
  }

  /** Otherwise a follower that has installed a snapshot could need the next one at once. */
  @Test
  void entriesForASlowFollowerAreKeptUpToALimit() {
    Subject leader = sending();
    for (int i = 0; i < 6; i++) {
      leader.propose("x");
      leader.matchAll(B);
    }
    leader.receive(C, new Message.HeartbeatReply(leader.status().term(), 0));
    assertEquals(0, count(leader.takeSnapshot(true), Effect.CompactLog.class));
    for (int i = 0; i < 12; i++) {
      leader.propose("x");
      leader.matchAll(B);
    }
    leader.receive(C, new Message.HeartbeatReply(leader.status().term(), 0));
    assertEquals(List.of(new Effect.CompactLog(32)), leader.takeSnapshot(true), "too much since");
  }

  @Test
  void aFollowerThatIsSlightlyBehindNeedsNoSnapshot() {
    Subject leader = Subject.restored(OPTIONS, 3, id(1, 20));
    leader.elect();
    leader.matchAll(B, C);
    for (int i = 0; i < 30; i++) {
      leader.propose("x");
      leader.matchAll(B, C);
    }
    for (int i = 0; i < 4; i++) {
      leader.propose("x");
      leader.matchAll(B);
    }
    leader.receive(C, new Message.HeartbeatReply(leader.status().term(), 0));
    long wanted = leader.status().lastLog().index() - 3;
    assertEquals(List.of(new Effect.CompactLog(wanted)), leader.takeSnapshot(true));
  }

  @Test
  void aReadOfEntriesThatWereCompactedSinceIsIgnored() {
    RaftOptions tiny =
        RecordCopy.of(Subject.OPTIONS)
            .with(RaftOptions::appendBytesMax, 150)
            .with(RaftOptions::tailBytesMax, 60)
            .with(RaftOptions::applyBytesMax, 9_000)
            .build()
            .withSnapshots(
                new SnapshotOptions(
                    /* entriesMax= */ 10,
                    /* entryBytesMax= */ 10_000,
                    /* segmentsMax= */ 4,
                    /* tailEntries= */ 0,
                    /* catchUpBytesMax= */ 0,
                    /* retryMillis= */ 200));
    Subject leader = new Subject(3, tiny, RaftCore::new);
    leader.start();
    leader.elect();
    for (int i = 0; i < 9; i++) {
      leader.propose("x");
      leader.matchAll(B);
    }
    leader.slowDisk();
    List<Effect> effects = leader.receive(C, new Message.Appended(leader.status().term(), 1, 0));
    assertEquals(1, count(effects, Effect.ReadLog.class), effects.toString());
    leader.takeSnapshot(true);
    leader.takeSent();
    leader.settle();
    assertTrue(leader.nothingSent(Message.Append.class));
    assertEquals(
        List.of(new Effect.SendSnapshot(C, leader.status().term())), leader.host.takeSending());
  }
}
