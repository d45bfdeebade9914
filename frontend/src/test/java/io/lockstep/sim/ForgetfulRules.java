package io.lockstep.sim;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.primitive.StoredAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Wrong rules that lose a stored answer as soon as three newer ones exist, regardless of its age.
 */
final class ForgetfulRules extends SafetyRules {
  private static final int NEWER_RESULTS_MAX = 3;

  @Override
  protected @Nullable StoredAnswer remembered(RequestTable requests, RequestKey key) {
    StoredAnswer answer = super.remembered(requests, key);
    if (answer == null) {
      return null;
    }
    int newer = 0;
    for (StoredAnswer other : requests.values()) {
      newer += other.index() > answer.index() ? 1 : 0;
    }
    return newer < NEWER_RESULTS_MAX ? answer : null;
  }
}
