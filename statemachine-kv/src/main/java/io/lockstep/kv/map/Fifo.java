package io.lockstep.kv.map;

import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A persistent queue. A change returns a new queue and leaves the old one unchanged. The two queues
 * share their items. Any thread can read any queue.
 *
 * <p>It consists of two lists. When the first is empty, the second one is reversed and replaces it
 * (Okasaki, Purely Functional Data Structures, 5.2). So a change takes O(1) on average, and O(n) if
 * it reverses the list.
 *
 * @param <T> items; not null
 */
public final class Fifo<T> {
  private static final Fifo<?> EMPTY = new Fifo<>(null, null, 0);

  private record Cell<T>(T item, @Nullable Cell<T> next) {}

  /** The oldest items, oldest first; null only if the queue is empty. */
  private final @Nullable Cell<T> front;

  /** The other items, newest first. */
  private final @Nullable Cell<T> back;

  private final int size;

  private Fifo(@Nullable Cell<T> front, @Nullable Cell<T> back, int size) {
    this.front = front;
    this.back = back;
    this.size = size;
  }

  /** An empty queue. */
  @SuppressWarnings("unchecked") // the empty queue has no items
  public static <T> Fifo<T> empty() {
    return (Fifo<T>) EMPTY;
  }

  public int size() {
    return size;
  }

  /** Returns this queue with {@code item} at the end. */
  public Fifo<T> with(T item) {
    return front == null
        ? new Fifo<>(new Cell<>(item, null), null, 1)
        : new Fifo<>(front, new Cell<>(item, back), size + 1);
  }

  /** Returns the oldest item. The queue must not be empty. */
  public T first() {
    return Invariant.present(front, "the queue is not empty").item;
  }

  /** Returns this queue without its oldest item. The queue must not be empty. */
  public Fifo<T> withoutFirst() {
    Cell<T> rest = Invariant.present(front, "the queue is not empty").next;
    return rest == null
        ? new Fifo<>(reversedBack(), null, size - 1)
        : new Fifo<>(rest, back, size - 1);
  }

  /** All items, oldest first. */
  public List<T> items() {
    List<T> items = new ArrayList<>(size);
    for (Cell<T> cell = front; cell != null; cell = cell.next) {
      items.add(cell.item);
    }
    for (Cell<T> cell = reversedBack(); cell != null; cell = cell.next) {
      items.add(cell.item);
    }
    return items;
  }

  private @Nullable Cell<T> reversedBack() {
    Cell<T> reversed = null;
    for (Cell<T> cell = back; cell != null; cell = cell.next) {
      reversed = new Cell<>(cell.item, reversed);
    }
    return reversed;
  }
}
