package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Outcome;
import io.lockstep.raft.node.ReadCompletion;
import io.lockstep.service.CoordinatorFixture.ReadAnswers;
import io.lockstep.testing.RecordCopy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Linearizable reads share rounds, but never join a round that began before them. */
class LinearizableReadsTest {
  private final CoordinatorFixture node = new CoordinatorFixture();

  @Test
  void readsThatArriveDuringARoundShareTheNextOne() {
    ReadAnswers first = node.read(5_000);
    List<ReadAnswers> later = List.of(node.read(5_000), node.read(5_000), node.read(5_000));
    assertEquals(1, node.reads.size(), "one round is in progress");
    node.reads.get(0).current(1);
    assertEquals(1, first.current);
    for (ReadAnswers answers : later) {
      assertEquals(0, answers.current, "the first round began before this read");
    }
    assertEquals(2, node.reads.size(), "one round for all waiting reads");
    node.reads.get(1).current(1);
    for (ReadAnswers answers : later) {
      assertEquals(1, answers.current);
    }
    assertEquals(0, node.coordinator.openRequests().reads());
  }

  @Test
  void nodeThatFallsBehindRefusesWaitingReadsAndNewOnesAtOnce() {
    List<ReadAnswers> waiting = List.of(node.read(60_000), node.read(60_000));
    node.behind = true;
    assertEquals(List.of(RequestRefusal.BEHIND), node.read(60_000).refused);
    node.time.advance(100);
    waiting.forEach(answers -> assertEquals(List.of(RequestRefusal.BEHIND), answers.refused));
    assertEquals(0, node.coordinator.openRequests().reads());
  }

  @Test
  void failedRoundIsFollowedByANewOne() {
    ReadAnswers answers = node.read(5_000);
    node.reads.get(0).failed(new Outcome.NotLeader(null));
    assertEquals(1, node.reads.size(), "not before the next sweep");
    node.time.advance(100);
    assertEquals(2, node.reads.size());
    node.reads.get(1).current(3);
    assertEquals(1, answers.current);
    assertTrue(answers.refused.isEmpty());
  }

  @Test
  void nextRoundBeginsBesideASlowOneAndEachConfirmsEarlierReads() {
    ReadAnswers early = node.read(10_000);
    node.time.advance(50);
    ReadAnswers late = node.read(10_000);
    assertEquals(1, node.reads.size(), "the first round is not slow yet");
    node.time.advance(100);
    assertEquals(2, node.reads.size());
    node.time.advance(5_000);
    assertEquals(2, node.reads.size(), "no read waits for a third round");
    node.reads.get(0).current(1);
    assertEquals(1, early.current);
    assertEquals(0, late.current, "that round began before this read");
    node.reads.get(1).current(1);
    assertEquals(1, late.current);
    assertEquals(0, node.coordinator.openRequests().reads());
  }

  @Test
  void readsOfAFailedSlowRoundJoinANewOne() {
    ReadAnswers answers = node.read(10_000);
    node.time.advance(500);
    node.reads.get(0).failed(new Outcome.NotLeader(null));
    node.time.advance(20);
    assertEquals(2, node.reads.size());
    node.reads.get(1).current(3);
    assertEquals(1, answers.current);
  }

  @Test
  void readIsRefusedAtItsDeadline() {
    ReadAnswers short1 = node.read(500);
    ReadAnswers short2 = node.read(600);
    ReadAnswers patient = node.read(9_000);
    node.time.advance(700);
    assertEquals(List.of(RequestRefusal.NOT_CONFIRMED), short1.refused);
    assertEquals(List.of(RequestRefusal.NOT_CONFIRMED), short2.refused);
    node.leader = null;
    node.time.advance(9_000);
    assertEquals(List.of(RequestRefusal.NO_LEADER), patient.refused);
    for (ReadCompletion round : List.copyOf(node.reads)) {
      round.current(5);
    }
    assertEquals(
        0,
        short1.current + short2.current + patient.current,
        "refused reads are not confirmed later");
    assertEquals(0, node.coordinator.openRequests().reads());
  }

  @Test
  void readsAboveTheLimitAreRefused() {
    CoordinatorOptions small =
        RecordCopy.of(CoordinatorOptions.DEFAULT)
            .with(CoordinatorOptions::outstandingMax, 16)
            .with(CoordinatorOptions::outstandingBytesMax, 1 << 20)
            .with(CoordinatorOptions::readsMax, 3)
            .with(CoordinatorOptions::waitsMax, 100)
            .with(CoordinatorOptions::renewalsMax, 100)
            .build();
    CoordinatorFixture full = new CoordinatorFixture(small, 0);
    for (int i = 0; i < 3; i++) {
      assertTrue(full.read(5_000).refused.isEmpty());
    }
    assertEquals(List.of(RequestRefusal.OVERLOADED), full.read(5_000).refused);
    full.reads.get(0).current(1);
    assertTrue(full.read(5_000).refused.isEmpty());
  }

  @Test
  void afterSlowRoundsTheNextRoundBeginsSoonAndAfterAFastOneItWaits() {
    node.read(5_000);
    node.time.advance(100);
    node.reads.get(0).current(1);
    node.read(5_000);
    ReadAnswers late = node.read(5_000);
    node.time.advance(3);
    assertEquals(2, node.reads.size());
    node.time.advance(1);
    assertEquals(3, node.reads.size());
    node.reads.get(1).current(1);
    assertEquals(0, late.current, "that round began before this read");
    node.reads.get(2).current(1);
    assertEquals(1, late.current);
    node.read(5_000);
    node.read(5_000);
    node.time.advance(50);
    assertEquals(4, node.reads.size());
  }
}
