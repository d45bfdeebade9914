package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaiseRevisionTest {
  private static final Selection ALL_KEYS = new Selection.KeyPrefix(TestMachine.b(""));
  private static final String LARGE = "x".repeat(1 << 20);

  private final TestMachine cluster = TestMachine.newest();

  @Test
  void raiseKeepsKeysAndGrantsAndCompactsTheHistory() {
    LeaseId lease = cluster.lease(10_000);
    cluster.apply(put("a", "1", lease));
    cluster.lock("job", lease);
    long token = cluster.holderToken("job");

    assertEquals(5_000, cluster.submit(new RaiseRevision(5_000)).revision());

    assertEquals("1", cluster.value("a"));
    assertEquals(token, cluster.holderToken("job"));
    assertEquals(4_999, cluster.view().compactedRevision());
    assertFalse(cluster.view().readable(token));
    assertEquals(5_001, cluster.submit(put("b", "2")).revision());
    KvStateMachine copy = Chunks.restored(Chunks.of(cluster.machine));
    assertEquals(cluster.view().stateHash(), copy.view().stateHash());
  }

  @Test
  void repeatedRaiseKeepsTheLaterHistory() {
    cluster.apply(new RaiseRevision(5_000));
    cluster.apply(put("a", "1"));

    assertEquals(5_001, cluster.submit(new RaiseRevision(5_000)).revision());
    assertEquals(5_001, cluster.submit(new RaiseRevision(5_001)).revision());

    assertTrue(cluster.view().readable(5_000));
  }

  @Test
  void highestRevisionLeavesRoomForARestore() {
    assertInstanceOf(
        Failure.MalformedCommand.class, cluster.apply(new RaiseRevision(RaiseRevision.MAX + 1)));
    cluster.apply(new RaiseRevision(RaiseRevision.MAX));

    assertEquals(RaiseRevision.MAX, cluster.revision());
    assertTrue(cluster.restored(0).revision() > RaiseRevision.MAX);
  }

  @Test
  void raiseBelowTheThirdLevelIsRefused() {
    assertEquals(new Failure.LevelTooLow(3), new TestMachine().apply(new RaiseRevision(5_000)));
  }

  @Test
  void openWatchGetsEachChangeAroundSeveralRaises() {
    WatchCursor watch = openWatch(cluster.revision());
    List<Long> written = new ArrayList<>();
    for (long skipped : List.of(5_000L, 1L, 2L, 0L)) {
      written.add(cluster.submit(put("a", "1")).revision());
      cluster.apply(new RaiseRevision(cluster.revision() + skipped));
    }

    assertEquals(written, readAll(watch));
  }

  @Test
  void newWatchBeforeTheRaiseAndWatchOfASkippedRevisionFindAGap() {
    long before = cluster.revision();
    WatchCursor future = openWatch(4_000);
    cluster.apply(new RaiseRevision(5_000));

    assertEquals(new WatchStep.Gap(5_000), next(new WatchCursor(ALL_KEYS, before)));
    assertEquals(new WatchStep.Gap(5_000), next(future));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheLastRevisionsBeforeARaiseStayInMemory(boolean raisesEachTime) {
    WatchCursor slow = openWatch(cluster.revision());
    for (int i = 1; i <= 6; i++) {
      cluster.apply(put("a", LARGE));
      cluster.apply(new RaiseRevision(raisesEachTime ? 100L * i : 1));
    }
    WatchCursor recent = openWatch(cluster.revision());
    long last = cluster.submit(put("a", "1")).revision();
    cluster.apply(new RaiseRevision(5_000));

    assertEquals(new WatchStep.Gap(5_000), next(slow));
    assertEquals(List.of(last), readAll(recent));
  }

  @Test
  void watchThatHasReadAHugeRevisionCrossesTheRaise() {
    for (int i = 0; i < 5; i++) {
      cluster.apply(put("a" + i, LARGE));
    }
    WatchCursor behind = openWatch(cluster.revision());
    cluster.apply(new Command.DeletePrefix(TestMachine.b("a"), 0, List.of()));
    WatchCursor current = openWatch(cluster.revision());
    cluster.apply(new RaiseRevision(5_000));

    assertEquals(new WatchStep.Gap(5_000), next(behind));
    assertEquals(List.of(), readAll(current));
  }

  @Test
  void compactionFreesTheRevisionsBeforeARaise() {
    WatchCursor watch = openWatch(cluster.revision());
    cluster.apply(new RaiseRevision(5_000));
    cluster.apply(put("a", "1"));

    assertEquals(new WatchStep.Gap(5_001), watch.next(cluster.view().events().compact(5_000), 1));
  }

  private WatchCursor openWatch(long after) {
    WatchCursor watch = new WatchCursor(ALL_KEYS, after);
    assertInstanceOf(WatchStep.Changes.class, next(watch));
    return watch;
  }

  private WatchStep next(WatchCursor watch) {
    return watch.next(cluster.view().events(), 1 << 20);
  }

  /** Returns the revisions with changes. */
  private List<Long> readAll(WatchCursor watch) {
    List<Long> revisions = new ArrayList<>();
    while (watch.position() < cluster.revision()) {
      assertInstanceOf(WatchStep.Changes.class, next(watch))
          .frames()
          .forEach(frame -> revisions.add(frame.revision()));
    }
    return revisions;
  }
}
