package io.lockstep.sim;

import io.lockstep.frontend.watch.WatchLoop;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeClock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Runs the watch hub of a simulated node. */
final class SimWatchLoop implements WatchLoop {
  private static final long SWEEP_NANOS = 100_000_000;
  private static final int LOSS_INTERVAL = 200;

  private final Loop loop;
  private final NodeClock clock;
  private final boolean losesWakeups;
  private Runnable hubTurn = () -> {};
  private LongConsumer hubSweep = now -> {};
  private int wakeups;

  SimWatchLoop(Loop loop, NodeClock clock, @Nullable SystemBug bug) {
    this.loop = loop;
    this.clock = clock;
    this.losesWakeups = bug == SystemBug.HUB_LOSES_A_WAKEUP;
  }

  @Override
  public void attach(Runnable turn, LongConsumer sweep, Runnable closing) {
    hubTurn = turn;
    hubSweep = sweep;
    sweepLater();
  }

  private void sweepLater() {
    loop.executeAfter(
        SWEEP_NANOS,
        () -> {
          hubSweep.accept(clock.nanoTime());
          sweepLater();
        });
  }

  /** In the simulator, each such failure is an error that ends the run. */
  @Override
  public BooleanSupplier beginStep() {
    return () -> false;
  }

  @Override
  public void failed(RuntimeException cause) {
    throw cause;
  }

  @Override
  public void wake() {
    if (!losesWakeups || ++wakeups % LOSS_INTERVAL != 0) {
      loop.execute(hubTurn);
    }
  }
}
