package io.lockstep.http.tree;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Keeps the first items in an order, of any number that it is offered. Owned by one thread. */
final class Ranking<T> {
  private final TreeSet<T> first;
  private final int limit;
  private int offered;

  /** No two items may be equal in {@code order}. */
  Ranking(Comparator<T> order, int limit) {
    this.first = new TreeSet<>(order);
    this.limit = limit;
  }

  void offer(T item) {
    offered++;
    first.add(item);
    if (first.size() > limit) {
      first.pollLast();
    }
  }

  int offered() {
    return offered;
  }

  List<T> first() {
    return List.copyOf(first);
  }
}
