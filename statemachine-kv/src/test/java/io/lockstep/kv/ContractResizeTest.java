package io.lockstep.kv;

import static io.lockstep.kv.TestGroup.NAME;
import static io.lockstep.kv.TestGroup.TTL;
import static io.lockstep.kv.command.WorkerOptions.DEFAULT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.watch.Event;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Contract (Resizing): no shard is granted under a new count while one is held under the old. */
class ContractResizeTest {
  private final TestMachine cluster = TestMachine.newest();
  private final TestGroup group = new TestGroup(cluster);

  private void start(int count, WorkerOptions options) {
    group.join(count, "a", options);
    group.join(count, "b", options);
    group.settle();
  }

  private void releaseAll(String worker) {
    cluster.apply(
        Result.ShardsReleased.class,
        group.releaseCommand(worker, group.worker(worker).moving().list()));
  }

  /** The type and the count of each event after a revision. */
  private List<String> eventsAfter(long revision) {
    return LongStream.rangeClosed(revision + 1, cluster.revision())
        .boxed()
        .flatMap(later -> cluster.events(later).stream())
        .filter(Event.OfShard.class::isInstance)
        .map(Event.OfShard.class::cast)
        .map(event -> event.change() + " " + event.count())
        .toList();
  }

  @Test
  void workersLearnTheNewCountAfterTheLastReleaseAndBeforeTheFirstGrant() {
    start(4, DEFAULT);
    long before = cluster.revision();

    group.resize(6);
    releaseAll("a");
    assertEquals(List.of("MOVING 4", "MOVING 4", "RELEASED 4"), eventsAfter(before));
    assertTrue(group.accepts(3, group.token(3)), "the last owner can still write");

    before = cluster.revision();
    releaseAll("b");
    assertEquals(
        List.of("RELEASED 4", "RESIZED 6", "ACQUIRED 6", "ACQUIRED 6"), eventsAfter(before));
    assertEquals(List.of(3, 3), group.counts());
  }

  @Test
  void workerThatJoinsMeanwhileNeedsTheNewCountAndWaits() {
    start(4, DEFAULT);
    group.resize(6);

    assertEquals(
        new Failure.CountDiffers(4, 6), cluster.apply(TestGroup.joinCommand(4, "c", DEFAULT)));
    group.join(6, "c");
    assertEquals(List.of(2, 2, 0), group.counts());
    group.settle();
    assertEquals(List.of(2, 2, 2), group.counts());
  }

  @Test
  void overdueOwnerDelaysTheResizeUntilItsLeaseEnds() {
    start(4, DEFAULT);
    group.resize(2);
    releaseAll("a");

    group.pass(3 * TTL, "a", "b");
    assertEquals(List.of(0, 2), group.counts());
    assertEquals(2, group.state().overdueCount(cluster.now));

    group.pass(2 * TTL, "a");
    assertEquals(List.of(2), group.counts());
  }

  @Test
  void workerThatIsAwayDelaysNothingButGetsItsReservationOnlyAfterTheResize() {
    WorkerOptions grace = new WorkerOptions(1, 0, 30_000);
    start(4, grace);
    group.leave("b");
    group.resize(6);
    group.join(6, "b", grace);
    assertEquals(List.of(2, 0), group.counts());

    group.leave("b");
    releaseAll("a");
    assertEquals(List.of(4, 0), group.counts());
  }

  @Test
  void secondResizeWaitsForTheSameGrants() {
    start(4, DEFAULT);
    group.resize(6);
    releaseAll("a");

    group.resize(8);
    assertEquals(List.of(0, 2), group.counts());
    releaseAll("b");
    assertEquals(List.of(4, 4), group.counts());
  }

  @Test
  void returnToTheOldCountEndsTheWait() {
    start(4, DEFAULT);
    group.resize(6);
    releaseAll("a");

    group.resize(4);
    assertEquals(List.of(2, 2), group.counts());
  }

  @Test
  void resizeThatKeepsTasksEndsTheWait() {
    start(4, DEFAULT);
    group.resize(6);
    releaseAll("a");
    long before = cluster.revision();

    group.resizeKeepingTasks(6);
    assertEquals(List.of("RESIZED 6", "ACQUIRED 6", "ACQUIRED 6"), eventsAfter(before));
  }

  @Test
  void resizeForgetsTheFailuresOfShards() {
    start(4, DEFAULT);
    group.giveBack("a", List.of(0));

    group.resize(6);
    group.settle();
    assertTrue(group.state().isBalanced());
  }

  @Test
  void largestGroupIsRecalledInSteps() {
    start(ShardLimits.COUNT_MAX, DEFAULT);

    group.resize(ShardLimits.COUNT_MAX - 2);
    assertEquals(1_000, group.state().moves().size());
    assertEquals(ShardLimits.COUNT_MAX, group.settle());
    assertEquals(List.of(4_999, 4_999), group.counts());
  }

  @Test
  void snapshotKeepsTheWaitAndARestoreEndsIt() {
    start(4, DEFAULT);
    group.resize(6);

    KvView copy = Chunks.restored(Chunks.of(cluster.machine)).view();
    assertEquals(4, copy.shards().groups().require(NAME).previousCount());
    assertEquals(cluster.view().stateHash(), copy.stateHash());

    TestGroup restored = new TestGroup(cluster.restored(0));
    assertFalse(restored.state().isResizing());
    assertEquals(6, restored.state().count());
  }

  @Test
  void resizeWithAConditionNeedsThatCount() {
    group.join(4, "a");
    group.resizeKeepingTasks(64);

    assertEquals(
        new Failure.CountDiffers(4, 64), cluster.apply(new Command.ResizeGroup(NAME, 8, true, 4)));
    assertEquals(64, group.state().count());
    cluster.apply(Result.Done.class, new Command.ResizeGroup(NAME, 8, false, 64));
    assertEquals(8, group.state().count());
  }

  @Test
  void ninthLevelResizesOnlyIfTasksMayContinue() {
    TestGroup old = new TestGroup(new TestMachine());
    old.cluster.apply(new Command.RaiseLevel(Level.NINTH));
    old.join(4, "a");

    assertEquals(
        new Failure.LevelTooLow(Level.TENTH),
        old.cluster.apply(new Command.ResizeGroup(NAME, 6, false)));
    old.resizeKeepingTasks(6);
    assertEquals(List.of(6), old.counts());
  }
}
