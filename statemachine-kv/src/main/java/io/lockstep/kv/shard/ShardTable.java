package io.lockstep.kv.shard;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * All groups of shards, indexed by name, by their workers' leases and by their next step.
 * Immutable.
 */
public final class ShardTable {
  public static final ShardTable EMPTY =
      new ShardTable(
          OrderedMap.natural((name, group) -> group.digest()),
          OrderedMap.natural((lease, worker) -> 0),
          OrderedMap.natural((step, name) -> 0));

  /** The group and the name of a worker. */
  public record WorkerName(Bytes group, String worker) {}

  private record NextStep(long millis, Bytes group) implements Comparable<NextStep> {
    static NextStep of(ShardGroup group) {
      return new NextStep(group.nextStepMillis(), group.name());
    }

    @Override
    public int compareTo(NextStep other) {
      return millis == other.millis
          ? group.compareTo(other.group)
          : Long.compare(millis, other.millis);
    }
  }

  private final OrderedMap<Bytes, ShardGroup> groups;
  private final OrderedMap<LeaseId, WorkerName> leases;
  private final OrderedMap<NextStep, Bytes> steps;

  private ShardTable(
      OrderedMap<Bytes, ShardGroup> groups,
      OrderedMap<LeaseId, WorkerName> leases,
      OrderedMap<NextStep, Bytes> steps) {
    this.groups = groups;
    this.leases = leases;
    this.steps = steps;
  }

  public OrderedMap<Bytes, ShardGroup> groups() {
    return groups;
  }

  /** The leases of all workers. */
  public OrderedMap<LeaseId, WorkerName> leases() {
    return leases;
  }

  /** The worker that has this lease; null if there is none. */
  public @Nullable ShardWorker workerOf(LeaseId lease) {
    WorkerName name = leases.get(lease);
    return name == null ? null : groups.require(name.group()).workers().require(name.worker());
  }

  /** The current grant of a shard; null if it has none, or if {@code name} is null. */
  public @Nullable ShardGrant grant(@Nullable ShardName name) {
    ShardGroup group = name == null ? null : groups.get(name.group());
    return name == null || group == null ? null : group.grants().get(name.number());
  }

  /** The earliest {@link ShardGroup#nextStepMillis}. */
  public long nextStepMillis() {
    NextStep first = steps.firstKey();
    return first == null ? ShardGroup.NEVER : first.millis();
  }

  /** The names of the groups, in the order of their next steps. */
  public MapEntries<?, Bytes> byNextStep() {
    return steps;
  }

  /** Adds or replaces a group. */
  public ShardTable with(ShardGroup group) {
    ShardGroup before = groups.get(group.name());
    OrderedMap<NextStep, Bytes> rest = before == null ? steps : steps.remove(NextStep.of(before));
    return new ShardTable(
        groups.put(group.name(), group), leases, rest.put(NextStep.of(group), group.name()));
  }

  /** Removes a group whose workers have no leases. */
  public ShardTable without(ShardGroup group) {
    return new ShardTable(groups.remove(group.name()), leases, steps.remove(NextStep.of(group)));
  }

  public ShardTable withLease(LeaseId lease, Bytes group, String worker) {
    return new ShardTable(groups, leases.put(lease, new WorkerName(group, worker)), steps);
  }

  public ShardTable withoutLease(LeaseId lease) {
    return new ShardTable(groups, leases.remove(lease), steps);
  }

  /** The same groups without their workers. */
  public ShardTable withoutWorkers() {
    ShardTable table = EMPTY;
    for (ShardGroup group : groups.values()) {
      table = table.with(ShardGroup.empty(group.name(), group.creator(), group.count()));
    }
    return table;
  }

  public long weightBytes() {
    return groups.weight();
  }
}
