package io.lockstep.sim;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.raft.sim.SimCluster;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts events in many runs, which may be concurrent. */
final class SystemTally {
  final LongAdder reverts = new LongAdder();
  final LongAdder quotaRefusals = new LongAdder();
  final LongAdder shardTasks = new LongAdder();

  /** The kinds of change in the groups that ended balanced. */
  final Set<ShardChange> shardChanges = ConcurrentHashMap.newKeySet();

  private final Map<Feature, LongAdder> uses = new EnumMap<>(Feature.class);
  private final LongAdder leaseReads = new LongAdder();

  SystemTally() {
    for (Feature feature : Feature.values()) {
      uses.put(feature, new LongAdder());
    }
  }

  void used(Feature feature) {
    uses.get(feature).increment();
  }

  /** Returns how often extra clients have used this feature successfully. */
  long of(Feature feature) {
    return uses.get(feature).sum();
  }

  /** Returns the number of reads that leaders served by their leases. */
  long leaseReads() {
    return leaseReads.sum();
  }

  void follow(SimCluster<AppliedResult> cluster) {
    long[] before = new long[cluster.nodes().size()];
    cluster.observe((node, status) -> {
      leaseReads.add(Math.max(0, status.leaseReads() - before[node.index()]));
      before[node.index()] = status.leaseReads();
    });
  }

  @Override
  public String toString() {
    return uses + "; " + leaseReads + " reads by lease; " + shardTasks + " tasks on shards";
  }
}
