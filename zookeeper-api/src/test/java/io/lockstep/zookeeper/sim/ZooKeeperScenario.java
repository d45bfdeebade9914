package io.lockstep.zookeeper.sim;

import io.lockstep.raft.node.NodeOptions;
import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.raft.sim.RunReport;
import io.lockstep.raft.sim.RunSettings;
import io.lockstep.raft.sim.Scenario;
import io.lockstep.sim.SimulatedSystem;
import io.lockstep.testing.RecordCopy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Simulates ZooKeeper's protocol from the bytes of its sockets to the log. */
final class ZooKeeperScenario implements Scenario {
  /** The size of a client's largest batch of writes, with a reserve. */
  private static final long BATCH_BYTES = 8 << 10;

  private final Map<Occurrence, Long> occurrences = new ConcurrentHashMap<>();

  /** The counts of all runs so far. */
  Map<Occurrence, Long> occurrences() {
    return new TreeMap<>(occurrences);
  }

  @Override
  public String name() {
    return "zookeeper";
  }

  @Override
  public RunReport run(RunSettings settings, PlantedBug bug, @Nullable Appendable echo) {
    ZooKeeperBug planted = bug instanceof ZooKeeperBug own ? own : null;
    Consumer<Occurrence> tally = occurrence -> occurrences.merge(occurrence, 1L, Long::sum);
    return SimulatedSystem.run(
        withRoomForBatches(settings),
        bug,
        system -> new ZooKeeperWorkload(system, planted, tally),
        echo);
  }

  /** Some seeds have a queue that is smaller than one entry. No real node has such a queue. */
  private static RunSettings withRoomForBatches(RunSettings run) {
    NodeOptions node = run.nodeOptions();
    NodeOptions larger =
        RecordCopy.of(node)
            .with(NodeOptions::proposalBytesMax, Math.max(BATCH_BYTES, node.proposalBytesMax()))
            .with(NodeOptions::messageBytesMax, Math.max(BATCH_BYTES, node.messageBytesMax()))
            .build();
    return RecordCopy.of(run).with(RunSettings::nodeOptions, larger).build();
  }

  @Override
  public List<PlantedBug> bugs() {
    return List.of(ZooKeeperBug.values());
  }
}
