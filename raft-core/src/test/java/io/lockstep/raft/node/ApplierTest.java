package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests the applier with one thread that adds entries and one that applies them. */
class ApplierTest {
  private static final int BATCHES = 500;
  private static final int SPINS_MAX = 200_000;

  private final NodeFixture node = new NodeFixture();
  private final AtomicReference<Runnable> turn = new AtomicReference<>(() -> {});

  /** A loop that runs turns continuously, even when there is no work. */
  private final class EagerLoop implements Loop {
    @Override
    public void execute(Runnable task) {
      turn.set(task);
    }

    @Override
    public void executeAfter(long delayNanos, Runnable task) {}
  }

  /** An entry added while an empty turn ends must be found by the next turn. */
  @Test
  void entriesAddedWhileAnEmptyTurnEndsAreApplied() throws InterruptedException {
    Loop idle = node.time.loop(Duration.ZERO);
    NodeParts<String> parts = node.parts(new NodeParts.Loops(idle, idle, new EagerLoop(), idle));
    CountDownLatch failed = new CountDownLatch(1);
    NodeFailure failure =
        new NodeFailure((where, cause) -> node.fatal.add(cause.getMessage()), failed::countDown);
    NodeContext<String> context =
        new NodeContext<>(parts, failure, new SnapshotCounters(), input -> {});
    SnapshotSpace space = new SnapshotSpace(parts.log(), parts.snapshots(), _ -> {}, () -> {});
    LogWriter log = new LogWriter(context, space, () -> {});
    Applier<String> applier = new Applier<>(context, new SnapshotTaker(context, log, space), log);
    Thread applying =
        Thread.ofPlatform()
            .start(() -> {
              while (applier.appliedEntries() < BATCHES && failed.getCount() > 0) {
                turn.get().run();
              }
            });
    for (int index = 1; index <= BATCHES && failed.getCount() > 0; index++) {
      awaitApplied(applier, index - 1);
      applier.add(NodeFixture.entries(index, index, 1), List.of());
      applier.wakeUp();
    }
    applying.join();
    assertEquals(List.of(), node.fatal);
  }

  /** Spins, so that the next entry is added just when a turn ends. */
  private static void awaitApplied(Applier<String> applier, long entries) {
    for (int spins = 0; applier.appliedEntries() < entries && spins < SPINS_MAX; spins++) {
      Thread.onSpinWait();
    }
  }
}
