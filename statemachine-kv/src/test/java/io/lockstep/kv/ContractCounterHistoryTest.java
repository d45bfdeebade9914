package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Bounds;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From level 11 on, revisions of counters with a ttl leave the history before other data. */
class ContractCounterHistoryTest {
  private static final long DEFAULT_QUOTA = 512 << 20;
  private static final long SMALL_QUOTA = 1 << 20;
  private static final long NO_PRESSURE = 1L << 40;

  private static TestMachine cluster(int level, long quotaBytes) {
    TestMachine cluster = new TestMachine();
    cluster.leaderWallMillis = 1_000_000;
    cluster.apply(new Command.RaiseLevel(level));
    cluster.apply(new Command.FirstQuota(quotaBytes));
    return cluster;
  }

  private static Command count(String key) {
    return new Command.Add(
        b(key),
        /* delta= */ 1,
        new KeyCondition.Always(),
        List.of(),
        /* returnCurrent= */ false,
        new Bounds(0, 100),
        new LeaseBinding.OwnTtl(/* ttlMillis= */ 1_000, /* nonce= */ 1));
  }

  private static void call(TestMachine cluster, int callers, int pauseMillis) {
    for (int i = 0; i < callers; i++) {
      cluster.after(pauseMillis).leaderWallMillis += pauseMillis;
      cluster.apply(Result.Added.class, count("rate/" + i));
      if (i % 50 == 0) {
        cluster.compactIfDue();
      }
    }
  }

  @Test
  void putCanBeUndoneAfterAHundredThousandCallers() {
    TestMachine cluster = cluster(Level.ELEVENTH, DEFAULT_QUOTA);
    long right = cluster.submit(put("shop/price", "right")).revision();
    long wrong = cluster.submit(put("shop/price", "wrong")).revision();

    call(cluster, 100_000, /* pauseMillis= */ 1);

    KvView view = cluster.view();
    assertTrue(view.events().weightBytes() < view.limits().historyBytesMax() + (1 << 20));
    assertFalse(view.withHistoryOf(KeyRange.prefix(b("rate/"))).readable(wrong + 1));
    assertTrue(view.withHistoryOf(KeyRange.prefix(b("shop/"))).readable(right));
    cluster.apply(Result.Reverted.class, new Command.Undo(wrong));
    assertEquals("right", cluster.value("shop/price"));
  }

  @Test
  void countersPushOutOtherDataBelowTheEleventhLevel() {
    TestMachine cluster = cluster(Level.TENTH, SMALL_QUOTA);
    long written = cluster.submit(put("shop/price", "right")).revision();

    call(cluster, 1_000, /* pauseMillis= */ 100);

    assertFalse(cluster.view().readable(written));
    assertEquals(
        new Failure.LevelTooLow(Level.ELEVENTH),
        cluster.apply(new Command.Compact(0, 0, /* countersRevision= */ written)));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 100})
  void revertOfCountersIsRefusedAndThatOfOtherKeysWorks(int pauseMillis) {
    TestMachine cluster = cluster(Level.ELEVENTH, 8 * SMALL_QUOTA);
    long right = cluster.submit(put("shop/price", "right")).revision();
    long counted = cluster.submit(count("rate/first")).revision();
    cluster.apply(put("shop/price", "wrong"));
    call(cluster, 10_000, pauseMillis);

    long oldest = cluster.view().events().countersCompacted() + 1;
    long now = cluster.revision();
    for (String prefix : List.of("", "ra", "rate/first")) {
      assertEquals(
          new Failure.RevertOutOfHistory(right, oldest, now),
          cluster.apply(new Command.Revert(b(prefix), right, now)));
    }
    assertEquals(
        new Failure.RevertOutOfHistory(counted, oldest, now),
        cluster.apply(new Command.Undo(counted)));
    cluster.apply(Result.Reverted.class, new Command.Revert(b("shop/"), right, now));
    assertEquals("right", cluster.value("shop/price"));
  }

  @Test
  void fewCountersStayAsLongAsOtherData() {
    TestMachine cluster = cluster(Level.ELEVENTH, SMALL_QUOTA);
    for (int i = 0; i < 2_000; i++) {
      cluster.after(50).apply(i % 20 == 0 ? count("rate/alice") : put("k", "v" + i));
      cluster.compactIfDue();
      assertEquals(cluster.view().compactedRevision(), cluster.view().events().countersCompacted());
    }
    assertTrue(cluster.view().compactedRevision() > 0);
  }

  @Test
  void compactionPassesMoreOtherChangesThanOneCommandReads() {
    TestMachine cluster = cluster(Level.ELEVENTH, DEFAULT_QUOTA / 2);
    long first = cluster.revision() + 1;
    for (int i = 0; i < 20_000; i++) {
      cluster.apply(put("k", "v"));
    }

    call(cluster, 30_000, /* pauseMillis= */ 10);

    KvView view = cluster.view();
    assertTrue(view.events().weightBytes() < view.limits().historyBytesMax() + (1 << 20));
    assertTrue(view.withHistoryOf(KeyRange.of(b("k"))).readable(first));
  }

  /** A cluster that never compacts is the reference. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void pastOfEachPrefixIsWholeOrRefused(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    TestMachine whole = cluster(Level.ELEVENTH, NO_PRESSURE);
    TestMachine thinned = cluster(Level.ELEVENTH, SMALL_QUOTA);
    TestMachine restarted = thinned.restarted();
    int readsBetweenHoles = 0;
    for (int round = 0; round < 150; round++) {
      int plainPercent = round % 50 < 45 ? 8 : 80;
      for (int i = 0; i < 30; i++) {
        Command next = command(random, plainPercent);
        int pause = random.nextInt(200);
        for (TestMachine cluster : List.of(whole, thinned, restarted)) {
          cluster.after(pause).leaderWallMillis += pause;
          cluster.apply(next);
        }
      }
      Command.Compact due = thinned.view().compaction();
      assertEquals(due, restarted.view().compaction());
      thinned.apply(due);
      restarted.apply(due);
      whole.apply(new Command.Compact(0));
      assertEquals(thinned.machine.hash().value(), restarted.machine.hash().value());
      assertEquals(thinned.view().usedBytes(), restarted.view().usedBytes());
      restarted = round % 3 == 0 ? thinned.restarted() : restarted;

      for (String prefix : List.of("", "app/", "rate/", "rate/a1", "shop/", "shop/n")) {
        KeyRange range = KeyRange.prefix(b(prefix));
        EventLog all = thinned.view().events();
        long past = random.nextLong(all.ofKeys(range).compacted(), whole.revision()) + 1;
        readsBetweenHoles += past <= all.countersCompacted() ? 1 : 0;
        for (EventLog log : List.of(all, restarted.view().events())) {
          assertSamePast(whole.view().events(), log, range, past);
        }
      }
    }
    assertTrue(readsBetweenHoles > 30, "only " + readsBetweenHoles + " reads were old enough");
  }

  private static Command command(SplittableRandom random, int plainPercent) {
    String counter = (random.nextBoolean() ? "rate/a" : "shop/n") + random.nextInt(200);
    if (random.nextInt(100) >= plainPercent) {
      return count(counter);
    }
    String key = (random.nextBoolean() ? "app/" : "shop/") + random.nextInt(8);
    return switch (random.nextInt(6)) {
      case 0 -> put(counter, "0");
      case 1 -> delete(key);
      case 2 -> TestMachine.acquireOwn(key, /* ttlMillis= */ 1_000, /* waitMillis= */ 0);
      default -> put(key, "v" + random.nextInt());
    };
  }

  private static void assertSamePast(EventLog whole, EventLog log, KeyRange range, long past) {
    assertEquals(
        whole.keysAt(past).first(range, Long.MAX_VALUE),
        log.keysAt(past).first(range, Long.MAX_VALUE));
    Selection keys = new Selection.KeysIn(range);
    assertEquals(eventsAfter(whole, keys, past - 1), eventsAfter(log, keys, past - 1));
    long compacted = log.ofKeys(range).compacted();
    if (compacted > 0) {
      assertEquals(
          new WatchStep.Gap(compacted + 1), new WatchCursor(keys, compacted - 1).next(log, 1));
    }
  }

  private static List<Event> eventsAfter(EventLog log, Selection keys, long revision) {
    List<Event> events = new ArrayList<>();
    WatchCursor watch = new WatchCursor(keys, revision);
    while (watch.position() < log.latest().number()) {
      assertInstanceOf(WatchStep.Changes.class, watch.next(log, Long.MAX_VALUE))
          .frames()
          .forEach(frame -> events.addAll(frame.events()));
    }
    return events;
  }
}
