package io.lockstep.kv.lock;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A long computation as small pieces of work. A piece that another one adds runs first. */
final class Steps {
  private final Deque<Runnable> stack = new ArrayDeque<>();

  /**
   * Runs these pieces next, in this order. Each begins when the work of the one before has ended.
   */
  void next(Runnable... pieces) {
    for (int i = pieces.length - 1; i >= 0; i--) {
      stack.push(pieces[i]);
    }
  }

  /** Makes a piece of each item, until the source returns null. */
  <T> void drain(Supplier<@Nullable T> source, Consumer<T> action) {
    stack.push(() -> {
      T item = source.get();
      if (item != null) {
        drain(source, action);
        action.accept(item);
      }
    });
  }

  <T> void forEach(Iterable<T> items, Consumer<T> action) {
    Iterator<T> rest = items.iterator();
    this.<T>drain(() -> rest.hasNext() ? rest.next() : null, action);
  }

  /** Runs up to {@code count} pieces. Returns whether all work is done. */
  boolean run(int count) {
    for (int i = 0; i < count && !stack.isEmpty(); i++) {
      stack.pop().run();
    }
    return stack.isEmpty();
  }
}
