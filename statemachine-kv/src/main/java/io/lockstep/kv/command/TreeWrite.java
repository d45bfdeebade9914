package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * One request that changes the tree: all its steps take effect in one revision, or none does. A
 * {@code multi} has any number of steps, and each other request has one.
 */
public record TreeWrite(List<TreeStep> steps) {
  public TreeWrite {
    steps = List.copyOf(steps);
  }

  public static TreeWrite of(TreeStep... steps) {
    return new TreeWrite(List.of(steps));
  }

  /** Whether each step deletes or checks a node. */
  public boolean onlyRemoves() {
    return steps.stream().allMatch(TreeStep::addsNothing);
  }

  /** Whether the number of steps and the length of their paths are within {@link TreeLimits}. */
  public boolean isWithinLimits() {
    long characters = 0;
    for (TreeStep step : steps) {
      characters += step.path().length();
    }
    return steps.size() <= TreeLimits.STEPS_MAX
        && (characters <= TreeLimits.WRITE_PATH_BYTES_MAX / 3
            || steps.stream().mapToLong(step -> Bytes.utf8(step.path()).length()).sum()
                <= TreeLimits.WRITE_PATH_BYTES_MAX);
  }
}
