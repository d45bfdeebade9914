package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From level 7 on, the events of grants leave the history before those of keys and znodes. */
class ContractLockHistoryTest {
  private static TestMachine cluster(int level, long quotaBytes) {
    TestMachine cluster = new TestMachine();
    cluster.leaderWallMillis = 1_000_000;
    cluster.apply(new Command.RaiseLevel(level));
    cluster.apply(new Command.FirstQuota(quotaBytes));
    return cluster;
  }

  private static void cycle(TestMachine cluster, int count) {
    Command acquire =
        AcquireRequests.exclusive(
            b("billing/invoices"),
            new LeaseSource.OwnLease(15_000),
            "4711@worker-7",
            0,
            TestMachine.SERVER,
            false,
            7);
    for (int i = 0; i < count; i++) {
      cluster.after(10).leaderWallMillis += 10;
      long token = cluster.apply(Result.LockGranted.class, acquire).token();
      cluster.apply(TestMachine.release("billing/invoices", token));
      if (i % 100 == 0) {
        cluster.compactIfDue();
      }
    }
  }

  @Test
  @InGroup(Group.LIMITS)
  void putCanBeUndoneAfterAMillionCycles() {
    EventLog log = undoAfter(1_000_000, 512 << 20);
    assertEquals(
        480_000,
        (log.latest().number() - log.grantsCompacted()) / 2.0,
        10_000,
        "the cycles in limits.md");
  }

  @Test
  void putCanBeUndoneAfterLocksHaveFilledTheHistory() {
    assertTrue(undoAfter(5_000, 1 << 20).weightBytes() < 300_000);
  }

  private static EventLog undoAfter(int cycles, long quotaBytes) {
    TestMachine cluster = cluster(Level.SEVENTH, quotaBytes);
    TestSession.open(cluster).apply(TestSession.newNode("/node"));
    long created = cluster.revision();
    cluster.apply(put("k", "right"));
    cycle(cluster, 10);
    long timeBefore = cluster.leaderWallMillis - 50;
    long wrong = cluster.submit(put("k", "wrong")).revision();

    cycle(cluster, cycles);

    EventLog log = cluster.view().events();
    assertInstanceOf(Event.OfNode.class, cluster.events(created).getFirst());
    assertEquals(b("right"), cluster.view().get(b("k"), log.revisionAt(timeBefore)).value());
    assertEquals(b("wrong"), cluster.view().get(b("k"), wrong + 5).value());
    Selection locks = new Selection.Prefix(Topic.LOCK, Bytes.EMPTY);
    assertEquals(
        new WatchStep.Gap(log.grantsCompacted() + 1), new WatchCursor(locks, wrong).next(log, 1));
    assertEquals(
        new WatchStep.Changes(List.of(), cluster.revision(), false),
        new WatchCursor(new Selection.OneKey(b("k")), wrong).next(log, 1));
    cluster.apply(new Command.Undo(wrong));
    assertEquals("right", cluster.value("k"));
    return log;
  }

  @Test
  void stateBeforeARecentPutOutlivesAnOldPut() {
    TestMachine cluster = cluster(Level.SEVENTH, 1 << 20);
    cluster.apply(put("k", "right"));
    cycle(cluster.after(cluster.view().limits().historyMillisMax()), 6_000);
    long wrong = cluster.submit(put("k", "wrong")).revision();
    cycle(cluster, 6_000);

    assertTrue(cluster.view().compactedRevision() > 0);
    KvView restarted = Chunks.restored(Chunks.of(cluster.machine.snapshot())).view();
    assertEquals(b("right"), restarted.get(b("k"), wrong - 1).value());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void noEventLeavesEarlierThanAtTheSixthLevel(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    TestMachine sixth = cluster(Level.SIXTH, 256 << 10);
    TestMachine seventh = cluster(Level.SIXTH, 256 << 10);
    TreeMap<Long, Long> keyDigests = new TreeMap<>(Map.of(1L, KeySpace.EMPTY.digest()));
    for (int round = 0; round < 300; round++) {
      if (round == 20) {
        seventh.apply(new Command.RaiseLevel(Level.SEVENTH));
      }
      int cycles = random.nextInt(4) == 0 ? random.nextInt(80) : 0;
      int pause = random.nextInt(3_000);
      Command put = put("k" + random.nextInt(5), "v".repeat(1 << random.nextInt(14)));
      for (TestMachine cluster : List.of(sixth, seventh)) {
        cycle(cluster.after(pause), cycles);
        cluster.apply(put);
        cluster.compactIfDue();
      }
      keyDigests.put(sixth.revision(), sixth.view().events().keys().digest());

      EventLog log = seventh.view().events();
      assertTrue(log.grantsCompacted() <= sixth.view().compactedRevision(), "round " + round);
      KvView restarted = Chunks.restored(Chunks.of(seventh.machine.snapshot())).view();
      assertEquals(seventh.view().usedBytes(), restarted.usedBytes());
      long past = random.nextLong(log.compacted(), seventh.revision()) + 1;
      for (EventLog each : List.of(log, restarted.events())) {
        assertEquals(keyDigests.floorEntry(past).getValue(), each.keysAt(past).digest());
      }
    }
  }
}
