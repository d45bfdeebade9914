package io.lockstep.kv.command;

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
}
