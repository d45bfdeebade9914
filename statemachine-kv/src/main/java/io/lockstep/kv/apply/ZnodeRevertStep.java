package io.lockstep.kv.apply;

import io.lockstep.kv.command.ZnodeRestore;
import java.util.ArrayList;
import java.util.List;

/** Collects the changes of a {@link ZnodeRevertPlan} that fit into one command. */
public final class ZnodeRevertStep {
  /** The paths that one step examines. */
  public static final int PATHS_MAX = 5_000;

  /** Leaves room in a log entry for the other fields. A larger node gets a step alone. */
  private static final long WEIGHT_MAX = 3 << 19;

  private final List<ZnodeRestore> nodes = new ArrayList<>();
  private long weight;

  /** Adds a node. Returns false if the step has no room for it. */
  public boolean add(ZnodeRevertPlan.Restore change) {
    weight += change.weight();
    if (weight > WEIGHT_MAX && !nodes.isEmpty()) {
      return false;
    }
    nodes.add(change.restore());
    return true;
  }

  public List<ZnodeRestore> nodes() {
    return nodes;
  }
}
