package io.lockstep.linearizability;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** Says which transaction must precede which, and finds a short cycle in linear time. */
final class DependencyGraph {
  /** The search for a shorter cycle starts from this many transactions of the first one. */
  private static final int STARTS_MAX = 8;

  /** Why one transaction precedes another. */
  enum Reason {
    /** The second has read the value of the first. */
    SEEN,
    /** The first has read the list just before the second appended to it. */
    MISSED,
    /** The first has returned before the second was invoked. */
    TIME
  }

  /** {@code key} is empty for {@link Reason#TIME}. */
  record Edge(int from, int to, Reason reason, String key) {}

  private final int transactions;

  /** The edges from each transaction, and then from each moment at which one has returned. */
  private final List<List<Edge>> edges = new ArrayList<>();

  /** Orders the transactions by time. A chain of moments avoids an edge for each pair. */
  DependencyGraph(List<ListTransaction> all) {
    transactions = all.size();
    long[] moments =
        all.stream().mapToLong(ListTransaction::returnedAt).sorted().distinct().toArray();
    for (int node = 0; node < transactions + moments.length; node++) {
      edges.add(new ArrayList<>(2));
      if (node > transactions) {
        add(node - 1, node, Reason.TIME, "");
      }
    }
    for (int i = 0; i < transactions; i++) {
      ListTransaction one = all.get(i);
      if (one.outcome() == ListTransaction.Outcome.COMMITTED) {
        add(i, transactions + Arrays.binarySearch(moments, one.returnedAt()), Reason.TIME, "");
      }
      int found = Arrays.binarySearch(moments, one.invokedAt());
      int earlier = found < 0 ? -found - 1 : found;
      if (earlier > 0) {
        add(transactions + earlier - 1, i, Reason.TIME, "");
      }
    }
  }

  void add(int from, int to, Reason reason, String key) {
    edges.get(from).add(new Edge(from, to, reason, key));
  }

  long edgeCount() {
    return edges.stream().mapToLong(List::size).sum();
  }

  /** The edges of a cycle between transactions; empty if there is none. */
  List<Edge> shortCycle() {
    int start = transactionOnCycle();
    return start < 0
        ? List.of()
        : shortestThrough(start).stream()
            .limit(STARTS_MAX)
            .map(edge -> shortestThrough(edge.from))
            .min(Comparator.comparingInt(List::size))
            .orElseThrow();
  }

  /** A depth-first search without recursion. Returns -1 if the graph has no cycle. */
  private int transactionOnCycle() {
    int[] followed = new int[edges.size()];
    boolean[] isOnPath = new boolean[edges.size()];
    Deque<Integer> path = new ArrayDeque<>();
    for (int root = 0; root < transactions; root++) {
      path.push(root);
      while (!path.isEmpty()) {
        int node = path.element();
        isOnPath[node] = followed[node] < edges.get(node).size();
        if (!isOnPath[node]) {
          path.pop();
          continue;
        }
        int next = edges.get(node).get(followed[node]++).to;
        if (isOnPath[next]) {
          // The moments alone form no cycle.
          return path.stream().filter(one -> one < transactions).findFirst().orElseThrow();
        }
        path.push(next);
      }
    }
    return -1;
  }

  /** A breadth-first search in which the moments cost nothing. */
  private List<Edge> shortestThrough(int start) {
    Edge[] reachedBy = new Edge[edges.size()];
    Deque<Integer> queue = new ArrayDeque<>(List.of(start));
    while (reachedBy[start] == null) {
      int node = queue.remove();
      int origin = node < transactions ? node : reachedBy[node].from;
      for (Edge edge : edges.get(node)) {
        if (reachedBy[edge.to] == null) {
          reachedBy[edge.to] = new Edge(origin, edge.to, edge.reason, edge.key);
          if (edge.to < transactions) {
            queue.addLast(edge.to);
          } else {
            queue.addFirst(edge.to);
          }
        }
      }
    }
    Deque<Edge> cycle = new ArrayDeque<>(List.of(reachedBy[start]));
    while (cycle.element().from != start) {
      cycle.push(reachedBy[cycle.element().from]);
    }
    return List.copyOf(cycle);
  }
}
