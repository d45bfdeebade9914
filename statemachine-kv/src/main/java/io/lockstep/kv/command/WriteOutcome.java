package io.lockstep.kv.command;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of one {@link TreeWrite}. */
public sealed interface WriteOutcome {
  /** The zxid of the reply: the revision of the write, or the latest one if it changed nothing. */
  long revision();

  /** All steps have taken effect. There is one result for each. */
  record Applied(long revision, List<StepResult> steps) implements WriteOutcome {
    public Applied {
      steps = List.copyOf(steps);
    }
  }

  /**
   * No step has taken effect.
   *
   * @param step the position of the step that failed; 0 if the write as a whole is too large
   */
  record Refused(long revision, int step, TreeError error) implements WriteOutcome {}

  /**
   * The result of one step.
   *
   * @param path of a created node, with its sequence number; empty for other steps
   * @param stat of the node right after the step; null for a delete and a check
   */
  record StepResult(String path, @Nullable Stat stat) {
    public static final StepResult NONE = new StepResult("", null);
  }
}
