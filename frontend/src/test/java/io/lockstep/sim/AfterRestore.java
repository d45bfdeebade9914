package io.lockstep.sim;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.primitive.StoredAnswer;
import org.jspecify.annotations.Nullable;

/** Wrong rules that take effect on a node after its state was restored from a snapshot. */
abstract class AfterRestore extends SafetyRules {
  private boolean restored;

  /** The node has restored its state from a snapshot. */
  void restored() {
    restored = true;
  }

  boolean isRestored() {
    return restored;
  }

  /** Results that were stored before the restore are missing. */
  static final class AnswersMissing extends AfterRestore {
    private @Nullable RequestTable missing;

    @Override
    void restored() {
      super.restored();
      missing = null;
    }

    @Override
    protected @Nullable StoredAnswer remembered(RequestTable requests, RequestKey key) {
      StoredAnswer answer = super.remembered(requests, key);
      if (!isRestored()) {
        return answer;
      }
      if (missing == null) {
        missing = requests;
      }
      return missing.get(key.scope(), key.text()) == null ? answer : null;
    }
  }

  /** Leases last some seconds longer. */
  static final class DeadlinesReset extends AfterRestore {
    private static final long EXTRA_MILLIS = 5_000;

    @Override
    protected boolean due(long clusterTimeMillis, long deadlineMillis) {
      return super.due(
          clusterTimeMillis, isRestored() ? deadlineMillis + EXTRA_MILLIS : deadlineMillis);
    }
  }
}
