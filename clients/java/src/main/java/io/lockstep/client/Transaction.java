package io.lockstep.client;

import java.util.List;

/**
 * Steps that {@link KeyValues#txn} applies at one revision, all or none. Each list has at most 256
 * items.
 *
 * <pre>{@code
 * Transaction.when(Comparison.key("a").isAbsent())
 *     .then(Step.put("a", "x"))
 *     .otherwise(Step.get("a"))
 * }</pre>
 *
 * @param comparisons the comparisons that choose the branch
 * @param thenSteps the steps that run if all comparisons hold
 * @param otherwiseSteps the steps that run if a comparison does not hold
 */
public record Transaction(
    List<Comparison> comparisons, List<Step> thenSteps, List<Step> otherwiseSteps) {

  /** Copies the lists. */
  public Transaction {
    comparisons = List.copyOf(comparisons);
    thenSteps = List.copyOf(thenSteps);
    otherwiseSteps = List.copyOf(otherwiseSteps);
  }

  /** Returns a transaction that always runs these steps. */
  public static Transaction of(Step... steps) {
    return when().then(steps);
  }

  /** Returns a transaction with these comparisons and no steps yet. */
  public static Transaction when(Comparison... comparisons) {
    return new Transaction(List.of(comparisons), List.of(), List.of());
  }

  /** Returns a copy that runs these steps if all comparisons hold. */
  public Transaction then(Step... steps) {
    return new Transaction(comparisons, List.of(steps), otherwiseSteps);
  }

  /** Returns a copy that runs these steps if a comparison does not hold. */
  public Transaction otherwise(Step... steps) {
    return new Transaction(comparisons, thenSteps, List.of(steps));
  }
}
