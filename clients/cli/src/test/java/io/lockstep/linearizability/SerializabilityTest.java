package io.lockstep.linearizability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.linearizability.ListTransaction.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SerializabilityTest {
  private static final List<String> KEYS = List.of("a", "b", "c");

  /** Lists are written as {@code a12 b}: the key, and a digit for each value. */
  private static ListTransaction committed(
      long value, String lists, String appends, long from, long to) {
    Map<String, List<Long>> reads = new TreeMap<>();
    for (String list : lists.split(" ", -1)) {
      reads.put(
          list.substring(0, 1),
          list.chars().skip(1).mapToObj(digit -> (long) digit - '0').toList());
    }
    return new ListTransaction(
        "client",
        value,
        reads,
        appends.chars().mapToObj(Character::toString).collect(Collectors.toSet()),
        Outcome.COMMITTED,
        from,
        to);
  }

  private static String proof(ListTransaction... history) {
    Serializability.Anomaly anomaly = Serializability.check(List.of(history));
    return anomaly == null ? "" : String.join(" ", anomaly.sentences());
  }

  @Test
  void lostUpdateIsRejected() {
    assertEquals(
        "T1 found a = [], and appended 1. T2 found a = [], and appended 2."
            + " Neither list continues the other, so an update was lost.",
        proof(committed(1, "a", "a", 0, 9), committed(2, "a", "a", 0, 9)));
  }

  @Test
  void writeSkewIsRejected() {
    assertEquals(
        "T2 precedes T1, because T2 found a without 1."
            + " T1 precedes T2, because T1 found b without 2. So T2 would precede itself.",
        proof(committed(1, "a b", "a", 0, 9), committed(2, "a b", "b", 0, 9)));
  }

  @Test
  void halfVisibleTransactionIsRejected() {
    assertEquals(
        "T2 precedes T1, because T2 found b without 1."
            + " T1 precedes T2, because T2 found 1 in a. So T2 would precede itself.",
        proof(committed(1, "a b", "ab", 0, 9), committed(2, "a1 b", "", 0, 9)));
  }

  @Test
  void staleReadIsRejectedUnlessItOverlapsTheWrite() {
    ListTransaction write = committed(1, "a", "a", 0, 1);
    assertEquals(
        "T3 precedes T1, because T3 found a without 1."
            + " T1 precedes T3, because T1 ended before T3 began. So T3 would precede itself.",
        proof(write, committed(2, "a1", "a", 2, 3), committed(3, "a", "", 4, 5)));
    assertEquals("", proof(write, committed(2, "a", "", 1, 2)));
  }

  @Test
  void unknownWriteMayAppearLateButARefusedOneNever() {
    ListTransaction write = committed(1, "a", "a", 0, 1);
    ListTransaction without = committed(2, "a", "", 2, 3);
    ListTransaction with = committed(3, "a1", "", 4, 5);
    assertEquals("", proof(write.ended(Outcome.UNKNOWN, 1), without, with));
    assertEquals(
        "T3 found a = [1]. But the cluster had refused T1.",
        proof(write.ended(Outcome.REFUSED, 1), without, with));
    assertEquals("T3 found a = [1]. But no transaction appended 1 to it.", proof(with));
  }

  @Test
  void verdictEqualsThatOfASearchOfAllOrders() {
    int illegal = 0;
    for (int seed = 0; seed < 3_000; seed++) {
      List<ListTransaction> history = history(new Random(seed), 6, 10);
      boolean hasOrder = hasOrder(history, Map.of());
      assertEquals(hasOrder, Serializability.check(history) == null, history::toString);
      illegal += hasOrder ? 0 : 1;
    }
    assertTrue(illegal > 600 && illegal < 2_400, illegal + " histories are illegal");
  }

  @ParameterizedTest
  @ValueSource(ints = {10_000, 100_000})
  void graphGrowsLinearlyAndALongHistoryHasAShortProof(int size) {
    List<ListTransaction> history = history(new Random(1), size, 0);
    Serializability check = new Serializability(history);
    assertNull(check.orderWrites());
    DependencyGraph graph = check.graph();
    assertTrue(graph.edgeCount() < 7L * size);
    assertEquals(List.of(), graph.shortCycle());

    history.add(
        new ListTransaction(
            "client",
            size,
            Map.of("a0", List.of(), "b0", List.of()),
            Set.of(),
            Outcome.COMMITTED,
            2L * size,
            2L * size));
    long began = System.nanoTime();
    assertTrue(Serializability.check(history).transactions().size() <= 3);
    System.out.println(size + " transactions: " + (System.nanoTime() - began) / 1_000_000 + " ms");
  }

  /** Runs transactions in turn on a store that goes wrong at this percentage of its chances. */
  private static List<ListTransaction> history(Random random, int size, int faultPercent) {
    BooleanSupplier isFaulty = () -> random.nextInt(100) < faultPercent;
    Map<String, List<Long>> store = new HashMap<>();
    List<ListTransaction> history = new ArrayList<>();
    for (long i = 0; i < size; i++) {
      Map<String, List<Long>> reads = new TreeMap<>();
      Set<String> appends = new TreeSet<>();
      for (int pick = 0; pick < 2; pick++) {
        String key = KEYS.get(random.nextInt(KEYS.size())) + i / 100;
        List<Long> list = store.getOrDefault(key, List.of());
        reads.put(key, isFaulty.getAsBoolean() ? list.subList(0, list.size() / 2) : list);
        if (random.nextBoolean()) {
          appends.add(key);
        }
      }
      Outcome outcome =
          switch (random.nextInt(8)) {
            case 6 -> Outcome.REFUSED;
            case 7 -> Outcome.UNKNOWN;
            default -> Outcome.COMMITTED;
          };
      ListTransaction next =
          new ListTransaction(
              "client", i, reads, appends, outcome, i - random.nextInt(3), i + random.nextInt(3));
      boolean applies =
          outcome == Outcome.UNKNOWN ? random.nextBoolean() : outcome == Outcome.COMMITTED;
      for (String key : appends) {
        if (applies != isFaulty.getAsBoolean()) {
          store.put(key, next.after(key));
        }
      }
      history.add(next);
    }
    return history;
  }

  private static boolean hasOrder(List<ListTransaction> left, Map<String, List<Long>> store) {
    long firstEnd =
        left.stream()
            .filter(one -> one.outcome() == Outcome.COMMITTED)
            .mapToLong(ListTransaction::returnedAt)
            .min()
            .orElse(Long.MAX_VALUE);
    for (ListTransaction next : left) {
      boolean fits =
          next.reads().entrySet().stream()
              .allMatch(
                  read -> read.getValue().equals(store.getOrDefault(read.getKey(), List.of())));
      if (fits && next.outcome() != Outcome.REFUSED && next.invokedAt() <= firstEnd) {
        Map<String, List<Long>> after = new HashMap<>(store);
        next.appends().forEach(key -> after.put(key, next.after(key)));
        if (hasOrder(left.stream().filter(one -> one.value() != next.value()).toList(), after)) {
          return true;
        }
      }
    }
    return firstEnd == Long.MAX_VALUE;
  }
}
