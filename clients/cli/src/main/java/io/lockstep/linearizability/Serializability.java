package io.lockstep.linearizability;

import io.lockstep.linearizability.DependencyGraph.Edge;
import io.lockstep.linearizability.DependencyGraph.Reason;
import io.lockstep.linearizability.ListTransaction.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that transactions on lists are strictly serializable, by the method of Elle (Kingsbury and
 * Alvaro, VLDB 2020). The longest list under a key gives the order of its writes, so the check
 * needs no revisions. Its time grows with the total length of the lists that were read.
 */
public final class Serializability {
  /** A proof that no order of the transactions explains the history. */
  public record Anomaly(List<String> sentences, List<ListTransaction> transactions) {}

  private record Longest(List<Long> list, ListTransaction witness) {}

  private final Map<Long, ListTransaction> byValue = new HashMap<>();

  /** Also has the transactions with an unknown outcome whose value was read. */
  private final List<ListTransaction> committed = new ArrayList<>();

  private final Map<Long, Integer> positions = new HashMap<>();
  private final Map<String, Longest> longest = new HashMap<>();

  Serializability(List<ListTransaction> history) {
    for (ListTransaction one : history) {
      byValue.put(one.value(), one);
      if (one.outcome() == Outcome.COMMITTED) {
        positionOf(one.value());
      }
    }
  }

  /** Returns null if the history is strictly serializable. */
  public static @Nullable Anomaly check(List<ListTransaction> history) {
    Serializability check = new Serializability(history);
    Anomaly ofLists = check.orderWrites();
    return ofLists == null ? check.explain(check.graph().shortCycle()) : ofLists;
  }

  /** Counts a transaction as committed. */
  private int positionOf(long value) {
    return positions.computeIfAbsent(
        value,
        absent -> {
          committed.add(Objects.requireNonNull(byValue.get(absent)));
          return committed.size() - 1;
        });
  }

  @Nullable Anomaly orderWrites() {
    for (int i = 0; i < committed.size(); i++) { // The list grows meanwhile.
      for (String key : committed.get(i).reads().keySet()) {
        Anomaly found = extendOrder(key, committed.get(i));
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  private @Nullable Anomaly extendOrder(String key, ListTransaction witness) {
    List<Long> list = witness.after(key);
    Longest known = longest.computeIfAbsent(key, absent -> new Longest(List.of(), witness));
    int common = Math.min(list.size(), known.list.size());
    if (!list.subList(0, common).equals(known.list.subList(0, common))) {
      return new Anomaly(
          List.of(
              saw(known.witness, key),
              saw(witness, key),
              "Neither list continues the other, so an update was lost."),
          List.of(known.witness, witness));
    }
    for (int i = common; i < list.size(); i++) {
      ListTransaction writer = byValue.get(list.get(i));
      if (writer == null || !writer.appends().contains(key)) {
        return new Anomaly(
            List.of(saw(witness, key), "But no transaction appended " + list.get(i) + " to it."),
            List.of(witness));
      }
      boolean isRefused = writer.outcome() == Outcome.REFUSED;
      if (isRefused || writer.after(key).size() != i + 1) {
        String fault =
            isRefused
                ? "But the cluster had refused " + writer.name() + "."
                : "But " + saw(writer, key);
        return new Anomaly(List.of(saw(witness, key), fault), List.of(witness, writer));
      }
      positionOf(writer.value());
    }
    if (list.size() > common) {
      longest.put(key, new Longest(list, witness));
    }
    return null;
  }

  private static String saw(ListTransaction one, String key) {
    String read = one.name() + " found " + key + " = " + one.reads().get(key);
    return read + (one.appends().contains(key) ? ", and appended " + one.value() + "." : ".");
  }

  /** A writer also reads its list, so two writes of a key need no edge of their own. */
  DependencyGraph graph() {
    DependencyGraph graph = new DependencyGraph(committed);
    for (ListTransaction reader : committed) {
      int position = positionOf(reader.value());
      reader
          .reads()
          .forEach((key, read) -> {
            List<Long> order = Objects.requireNonNull(longest.get(key)).list;
            if (!read.isEmpty()) {
              graph.add(positionOf(read.get(read.size() - 1)), position, Reason.SEEN, key);
            }
            if (read.size() < order.size() && !reader.appends().contains(key)) {
              graph.add(position, positionOf(order.get(read.size())), Reason.MISSED, key);
            }
          });
    }
    return graph;
  }

  private @Nullable Anomaly explain(List<Edge> cycle) {
    if (cycle.isEmpty()) {
      return null;
    }
    List<String> sentences = new ArrayList<>(cycle.stream().map(this::sentence).toList());
    List<ListTransaction> members = cycle.stream().map(edge -> committed.get(edge.from())).toList();
    sentences.add("So " + members.get(0).name() + " would precede itself.");
    return new Anomaly(sentences, members);
  }

  private String sentence(Edge edge) {
    ListTransaction first = committed.get(edge.from());
    ListTransaction second = committed.get(edge.to());
    String reason =
        switch (edge.reason()) {
          case SEEN -> "%s found %s in %s".formatted(second.name(), first.value(), edge.key());
          case MISSED ->
              "%s found %s without %s".formatted(first.name(), edge.key(), second.value());
          case TIME -> "%s ended before %s began".formatted(first.name(), second.name());
        };
    return first.name() + " precedes " + second.name() + ", because " + reason + ".";
  }
}
