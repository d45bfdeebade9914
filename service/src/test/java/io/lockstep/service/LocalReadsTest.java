package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.service.CoordinatorFixture.ReadAnswers;
import io.lockstep.testing.RecordCopy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the age of a node's local state, and waiting for that state to reach a revision. */
class LocalReadsTest {
  private final CoordinatorFixture node = new CoordinatorFixture();

  private ReadAnswers reach(long revision, long deadlineMillis) {
    ReadAnswers answers = new ReadAnswers();
    node.coordinator.awaitRevision(revision, node.time.in(deadlineMillis), answers);
    return answers;
  }

  @Test
  void ageIsUnknownUntilALeaderConfirmsTheState() {
    LocalState unknown = node.coordinator.local();
    assertFalse(unknown.isConfirmed());
    assertFalse(unknown.within(Long.MAX_VALUE / 1_000_000));
    node.confirmedAtNanos = node.time.nanoTime();
    node.time.advance(1_500);
    LocalState known = node.coordinator.local();
    assertEquals(1_500, known.ageMillis());
    assertTrue(known.within(1_500));
    assertFalse(known.within(1_499));
  }

  /** Returns the remaining time of a lease according to this node's local state. */
  private long expiresInMillis(LeaseId lease) {
    LeaseView view = node.coordinator.local().view().lease(lease, 0);
    assertNotNull(view);
    return view.expiresInMillis();
  }

  private LeaseId lease() {
    return ((Result.LeaseGranted) node.applyElsewhere(new Command.LeaseGrant(5_000, 1)).result())
        .lease();
  }

  @Test
  void remainingTimeOfALeaseDecreasesWithoutNewEntries() {
    LeaseId lease = lease();
    assertEquals(0, expiresInMillis(lease), "the age of the state is unknown");
    node.confirmedAtNanos = node.time.nanoTime();
    // The leader confirmed this state 800 ms after it wrote the last entry.
    node.confirmedClusterTimeMillis = node.clusterTimeMillis + 800;
    assertEquals(4_200, expiresInMillis(lease));
    node.time.advance(1_500);
    assertEquals(2_700, expiresInMillis(lease));
    node.time.advance(9_000);
    assertEquals(0, expiresInMillis(lease));
  }

  @Test
  void laterEntryShortensTheRemainingTime() {
    LeaseId lease = lease();
    node.confirmedAtNanos = node.time.nanoTime();
    node.confirmedClusterTimeMillis = node.clusterTimeMillis;
    assertEquals(5_000, expiresInMillis(lease));
    node.clusterTimeMillis += 2_000;
    node.applyElsewhere(CoordinatorFixture.put("a"));
    assertEquals(3_000, expiresInMillis(lease));
  }

  @Test
  void ageIsRoundedUp() {
    node.confirmedAtNanos = node.time.nanoTime() - 1_000_001;
    assertEquals(2, node.coordinator.local().ageMillis());
    assertFalse(node.coordinator.local().within(1));
  }

  @Test
  void presentRevisionIsReachedWithoutAReadRound() {
    node.leader = null;
    assertEquals(1, reach(1, 1_000).current);
    assertEquals(0, node.reads.size());
  }

  @Test
  void waitsEndWhenTheirRevisionIsPublished() {
    List<ReadAnswers> waiting = new ArrayList<>();
    for (long revision : new long[] {4, 2, 3, 2, 9}) {
      waiting.add(reach(revision, 5_000));
    }
    assertEquals(5, node.coordinator.openRequests().reads());
    node.applyElsewhere(CoordinatorFixture.put("a"));
    assertEquals(List.of(0, 1, 0, 1, 0), waiting.stream().map(answers -> answers.current).toList());
    node.applyElsewhere(CoordinatorFixture.put("b"));
    node.applyElsewhere(CoordinatorFixture.put("c"));
    assertEquals(List.of(1, 1, 1, 1, 0), waiting.stream().map(answers -> answers.current).toList());
    assertEquals(1, node.coordinator.openRequests().reads());
  }

  @Test
  void waitIsRefusedAtItsDeadline() {
    ReadAnswers waiting = reach(2, 500);
    node.time.advance(600);
    assertEquals(List.of(RequestRefusal.NOT_REACHED), waiting.refused);
    node.applyElsewhere(CoordinatorFixture.put("a"));
    assertEquals(0, waiting.current);
    assertEquals(0, node.coordinator.openRequests().reads());
  }

  @Test
  void waitsAboveTheLimitAreRefused() {
    CoordinatorOptions small =
        RecordCopy.of(CoordinatorOptions.DEFAULT)
            .with(CoordinatorOptions::outstandingMax, 16)
            .with(CoordinatorOptions::outstandingBytesMax, 1 << 20)
            .with(CoordinatorOptions::readsMax, 2)
            .with(CoordinatorOptions::waitsMax, 100)
            .with(CoordinatorOptions::renewalsMax, 100)
            .build();
    CoordinatorFixture full = new CoordinatorFixture(small, 0);
    ReadAnswers[] answers = {new ReadAnswers(), new ReadAnswers(), new ReadAnswers()};
    for (ReadAnswers one : answers) {
      full.coordinator.awaitRevision(2, full.time.in(5_000), one);
    }
    assertEquals(List.of(RequestRefusal.OVERLOADED), answers[2].refused);
    full.applyElsewhere(CoordinatorFixture.put("a"));
    assertEquals(1, answers[0].current);
    assertEquals(1, answers[1].current);
  }

  @Test
  void stoppingNodeRefusesWaits() {
    ReadAnswers before = reach(2, 5_000);
    node.coordinator.beginShutdown();
    assertEquals(List.of(RequestRefusal.SHUTTING_DOWN), before.refused);
    assertEquals(List.of(RequestRefusal.SHUTTING_DOWN), reach(1, 5_000).refused);
    assertEquals(0, node.coordinator.openRequests().reads());
  }
}
