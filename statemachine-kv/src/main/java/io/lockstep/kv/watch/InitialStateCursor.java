package io.lockstep.kv.watch;

import java.util.function.Consumer;

/** Reads the initial state of a watch, item by item. Owned by one thread. */
@FunctionalInterface
public interface InitialStateCursor {
  /** No items. */
  InitialStateCursor NONE = items -> false;

  /**
   * Advances the cursor, and passes at most one item to {@code items}. Returns false at the end. Do
   * not call this method again after that.
   */
  boolean step(Consumer<InitialStateItem> items);
}
