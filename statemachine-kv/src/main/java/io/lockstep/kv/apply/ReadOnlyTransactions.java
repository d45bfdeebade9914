package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.work.WorkMeter;
import java.util.List;

/** Evaluates transactions without a log entry. */
public final class ReadOnlyTransactions {
  private static final SafetyRules RULES = new SafetyRules();

  private ReadOnlyTransactions() {}

  /**
   * Returns the result of a transaction that only reads. It has the limits of a transaction in the
   * log, so it can take long. Any thread may call this.
   */
  public static Result run(State state, Transaction transaction) {
    return run(state, transaction, RULES.requestUnitsMax());
  }

  /**
   * As {@link #run(State, Transaction)}, with a smaller budget in the units of {@link WorkMeter}.
   */
  public static Result run(State state, Transaction transaction, long unitsMax) {
    Draft draft = new Draft(state, RULES, state.appliedIndex() + 1, 0, state.clusterTimeMillis());
    draft.meter.limit(unitsMax);
    try {
      return Transactions.run(draft, new Command.Txn(transaction, List.of()));
    } catch (WorkMeter.BudgetExceeded e) {
      return new Failure.TooMuchWork();
    }
  }
}
