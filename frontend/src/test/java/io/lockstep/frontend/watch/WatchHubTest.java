package io.lockstep.frontend.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.watch.EventBlocks;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.raft.bytes.Bytes;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the turns of a hub one by one, and counts the work of each. */
@Timeout(120)
class WatchHubTest {
  @AutoClose
  private final TestNode node = TestNode.withoutRoutes(HttpOptions.listen("127.0.0.1", 0));

  private static final int KEYS = 10_000;

  private final AtomicBoolean awake = new AtomicBoolean();
  private final AtomicInteger open = new AtomicInteger();
  private Runnable hubTurn = () -> {};
  private Runnable hubClosing = () -> {};
  private WatchHub hub;
  private WatchQueue queue;
  private int calls;
  private boolean slow;

  @BeforeEach
  void start() {
    WatchLoop loop =
        new WatchLoop() {
          @Override
          public void attach(Runnable turn, LongConsumer sweep, Runnable closing) {
            hubTurn = turn;
            hubClosing = closing;
          }

          @Override
          public void wake() {
            awake.set(true);
          }

          @Override
          public BooleanSupplier beginStep() {
            return () -> slow;
          }

          @Override
          public void failed(RuntimeException cause) {
            throw cause;
          }
        };
    hub = new WatchHub(loop, 4_000, node.coordinator, open);
    queue = new WatchQueue(hub);
    BulkWrites.put(node, "k/", KEYS);
  }

  private final class Counter implements WatchCallback {
    int events;
    long gap;
    boolean full;

    @Override
    public boolean full() {
      calls++;
      return full;
    }

    @Override
    public int changes(WatchStep.Changes changes) {
      int count = changes.frames().stream().mapToInt(frame -> frame.events().size()).sum();
      assertTrue(count < 2 * EventBlocks.BLOCK_EVENTS, count + " events in a step");
      events += count;
      return 64 * count;
    }

    @Override
    public void gap(long oldestRevision) {
      gap = oldestRevision;
    }

    @Override
    public void stopping() {
      calls++;
    }

    @Override
    public void diverged() {
      throw new AssertionError("diverged");
    }

    @Override
    public void abort() {
      throw new AssertionError("aborted");
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8(BulkWrites.key("k/", number));
  }

  private Counter watch(WatchQueue own, int from, int end) {
    Counter counter = new Counter();
    hub.watch(
        own,
        new Selection.KeysIn(new KeyRange(key(from), key(end))),
        node.coordinator.view().revision(),
        counter);
    return counter;
  }

  /** Runs turns until the hub is idle, and returns their number. */
  private int runTurns() {
    int turns = 0;
    while (awake.getAndSet(false)) {
      int before = calls;
      hubTurn.run();
      assertTrue(calls - before <= 256, calls - before + " watches in a turn");
      turns++;
    }
    return turns;
  }

  private long deleteAllUnderIdleWatches() {
    runTurns();
    calls = 0;
    return BulkWrites.delete(node, "k/");
  }

  @Test
  void eventOfOneWorkerDoesNotWakeTheOthers() {
    Bytes group = Bytes.utf8("orders");
    List<Counter> workers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Command join =
          new Command.JoinGroup(
              group,
              /* count= */ 1,
              "w" + i,
              WorkerOptions.DEFAULT,
              Duration.ofHours(1).toMillis(),
              node.coordinator.nonce());
      LeaseId lease = ((Result.GroupJoined) BulkWrites.submit(node, join).result()).lease();
      workers.add(new Counter());
      hub.watch(
          queue,
          new Selection.OfWorker(group, lease),
          node.coordinator.view().revision(),
          workers.getLast());
    }
    runTurns();
    calls = 0;

    BulkWrites.apply(node, new Command.RemoveWorker(group, "w19"));
    awake.set(true);
    runTurns();

    assertEquals(1, workers.getLast().events);
    assertEquals(1, calls);
  }

  @Test
  void slowWatchesGetATurnEach() {
    List<Counter> all = IntStream.range(0, 10).mapToObj(i -> watch(queue, i, i + 1)).toList();
    deleteAllUnderIdleWatches();
    slow = true;
    assertTrue(runTurns() >= all.size());
    all.forEach(counter -> assertEquals(1, counter.events));

    AtomicInteger calls = new AtomicInteger();
    hub.inSteps(() -> calls.incrementAndGet() < 10);
    assertEquals(10, runTurns());

    hubClosing.run();
    assertEquals(all.size() - 1, open.get());
  }

  @Test
  void deleteOutsideManyRangesTakesAFewTurnsAndWakesNoWatch() {
    IntStream.range(0, 30_000).forEach(i -> watch(queue, KEYS + i, 100_000));
    long revision = deleteAllUnderIdleWatches();
    assertEquals(Math.ceilDiv(KEYS, IdleWatches.STEP_SEARCHES), runTurns(), 1);
    assertEquals(revision, hub.position());
    assertEquals(0, calls);
  }

  @Test
  void narrowWatchesSkipTheRestOfALargeRevision() {
    List<Counter> all = IntStream.range(0, KEYS).mapToObj(i -> watch(queue, i, i + 1)).toList();
    deleteAllUnderIdleWatches();
    runTurns();
    all.forEach(counter -> assertEquals(1, counter.events));
    assertTrue(calls < 3 * KEYS, calls + " steps");
  }

  @Test
  void overlappingWatchesOfOneResponseDoNotDelayAnother() {
    List<Counter> all = IntStream.range(0, 600).mapToObj(i -> watch(queue, 0, KEYS + i)).toList();
    Counter other = watch(new WatchQueue(hub), KEYS - 1, KEYS);
    deleteAllUnderIdleWatches();
    while (other.events == 0) {
      hubTurn.run();
    }
    assertTrue(calls < all.size(), calls + " steps before the other response");
    runTurns();
    all.forEach(counter -> assertEquals(KEYS, counter.events));
  }

  @Test
  void fullResponsePausesAllItsWatchesAtOnce() {
    List<Counter> all = IntStream.range(0, 1_000).mapToObj(_ -> watch(queue, 0, 1)).toList();
    deleteAllUnderIdleWatches();
    all.forEach(counter -> counter.full = true);
    runTurns();
    assertEquals(1, calls);
    all.forEach(counter -> counter.full = false);
    queue.resume();
    runTurns();
    all.forEach(counter -> assertEquals(1, counter.events));
  }

  @Test
  void revisionThatIsCompactedHalfwayIsFinished() {
    Counter wide = watch(queue, 0, KEYS);
    Counter late = watch(queue, KEYS - 1, KEYS);
    Counter outside = watch(queue, KEYS, KEYS + 1);
    long revision = deleteAllUnderIdleWatches();
    hubTurn.run();
    assertTrue(wide.events > 0 && wide.events < KEYS);
    BulkWrites.put(node, "other/", 1);
    Compaction.keepRevisions(node, 1);
    Compaction.compactTo(node, revision);
    runTurns();
    assertEquals(KEYS, wide.events);
    assertEquals(List.of(0L, revision + 1, 0L), List.of(wide.gap, late.gap, outside.gap));
  }

  @Test
  void stoppingEndsTheWatchesInSteps() {
    IntStream.range(0, 1_000).forEach(i -> watch(queue, i, KEYS));
    hubClosing.run();
    assertTrue(open.get() > 0);
    runTurns();
    assertEquals(0, open.get());
    assertEquals(1_000, calls);
  }

  @Test
  void watchWhoseInitialStateIsDroppedHasNoCompleteRevision() {
    KvView view = node.coordinator.view();
    Selection all = new Selection.KeyPrefix(Bytes.utf8("k/"));
    WatchOutput unused =
        (WatchOutput)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {WatchOutput.class},
                (_, method, _) ->
                    method.getName().equals("full") ? false : fail("it has sent a frame"));
    WatchStream stream =
        new WatchStream(
            hub,
            unused,
            WatchFormat.LINES,
            all,
            view.revision(),
            WatchInitialState.of(view, all, (_, _) -> {}, List.of()),
            null);
    assertTrue(stream.releaseStateIfUnneeded(view.revision() + 1));
    stream.sendProgress(1, view.revision(), 0);
    assertEquals(0, stream.completeRevision(view.revision()));
  }
}
