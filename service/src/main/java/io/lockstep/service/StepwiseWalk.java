package io.lockstep.service;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * A periodic walk over a collection, with one step in each turn of a loop. It visits a copy, so the
 * visitor must expect items that were removed meanwhile. Owned by the loop.
 *
 * @param <T> the type of an item
 */
public final class StepwiseWalk<T> {
  /** The size of a step. It is a count, so that the simulator can reproduce it. */
  public static final int STEP_ITEMS = 512;

  private final Supplier<Collection<T>> items;
  private final ToIntFunction<T> weight;
  private final Consumer<Runnable> nextTurn;
  private boolean stepScheduled;

  /** Creates a walk in which each item counts once. */
  public StepwiseWalk(Supplier<Collection<T>> items, Consumer<Runnable> nextTurn) {
    this(items, _ -> 1, nextTurn);
  }

  /** Creates a walk in which an item counts as {@code weight} items. */
  public StepwiseWalk(
      Supplier<Collection<T>> items, ToIntFunction<T> weight, Consumer<Runnable> nextTurn) {
    this.items = items;
    this.weight = weight;
    this.nextTurn = nextTurn;
  }

  /** Visits the first step at once. Does nothing while the previous walk is under way. */
  public void start(Consumer<T> visitor) {
    start(visitor, () -> {});
  }

  /** As {@link #start(Consumer)}, and runs {@code done} after the last item. */
  public void start(Consumer<T> visitor, Runnable done) {
    if (!stepScheduled) {
      visitStep(List.copyOf(items.get()).iterator(), visitor, done);
    }
  }

  private void visitStep(Iterator<T> rest, Consumer<T> visitor, Runnable done) {
    stepScheduled = false;
    int visited = 0;
    while (visited < STEP_ITEMS && rest.hasNext()) {
      T item = rest.next();
      visited += weight.applyAsInt(item);
      visitor.accept(item);
    }
    if (rest.hasNext()) {
      stepScheduled = true;
      nextTurn.accept(() -> visitStep(rest, visitor, done));
    } else {
      done.run();
    }
  }
}
