package io.lockstep.frontend.watch;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** The event loop of a {@link WatchHub} and its watches. */
public interface WatchLoop {
  /**
   * Sets the callbacks. Called once, by the hub.
   *
   * @param turn runs after each {@link #wake}
   * @param sweep runs a few times per second, with the current time
   * @param closing runs when this node begins to stop
   */
  void attach(Runnable turn, LongConsumer sweep, Runnable closing);

  /**
   * Schedules one run of the {@code turn} callback. Any thread may call this method. The hub does
   * not call it again until that run has begun.
   */
  void wake();

  /**
   * Begins a step of work. The result says whether the step has used up its time. Counting watches
   * is not enough: after a change of a role, each one may have to compute its client's rights
   * again.
   */
  BooleanSupplier beginStep();

  /** Logs that serving one watch threw {@code cause}. Only that watch is ended. */
  void failed(RuntimeException cause);
}
