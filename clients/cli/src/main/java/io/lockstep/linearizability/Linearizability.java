package io.lockstep.linearizability;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Decides whether a history is linearizable (Herlihy and Wing): whether one order of its calls
 * respects real time and explains every response. The search is that of Wing and Gong with the
 * cache of Lowe, "Testing for linearizability" (2017): it never tries the same set of ordered calls
 * with the same state twice.
 *
 * <p>Linearizability is local (Herlihy and Wing, theorem 1), so a history of many keys is checked
 * key by key.
 */
public final class Linearizability {
  /**
   * Enough for several hundred calls on one object, several dozen of them with unknown outcomes.
   */
  public static final long STEPS_MAX = 2_000_000;

  private Linearizability() {}

  /** Checks a history of one object. */
  public static <S, C, R> Verdict check(Model<S, C, R> model, List<Operation<C, R>> history) {
    return check(model, history, STEPS_MAX);
  }

  /**
   * Checks a history of one object. Returns {@link Verdict.Undecided} after {@code stepsMax} steps.
   */
  public static <S, C, R> Verdict check(
      Model<S, C, R> model, List<Operation<C, R>> history, long stepsMax) {
    return new OrderSearch<>(model, history, stepsMax).verdict();
  }

  /** Checks a history of many independent objects. It is legal if the part of each object is. */
  public static <K extends Comparable<K>, S, C, R> Verdict checkEach(
      Model<S, C, R> model, List<Operation<C, R>> history, Function<C, K> key) {
    Map<K, List<Operation<C, R>>> parts = new TreeMap<>();
    for (Operation<C, R> operation : history) {
      parts.computeIfAbsent(key.apply(operation.call()), k -> new ArrayList<>()).add(operation);
    }
    for (Map.Entry<K, List<Operation<C, R>>> part : parts.entrySet()) {
      Verdict verdict = check(model, part.getValue());
      if (verdict instanceof Verdict.Illegal illegal) {
        return new Verdict.Illegal(part.getKey() + ": " + illegal.explanation());
      }
      if (!verdict.isLegal()) {
        return verdict;
      }
    }
    return new Verdict.Legal();
  }
}
