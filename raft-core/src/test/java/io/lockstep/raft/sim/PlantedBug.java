package io.lockstep.raft.sim;

import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.node.CoreFactory;
import io.lockstep.raft.spi.CommitStore;
import io.lockstep.raft.spi.HardStateStore;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.RepairStore;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.Transport;
import io.lockstep.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.util.List;

/**
 * A deliberate mistake that a run must find. Each method can replace a component by a wrong one.
 * The invariants observe the layers below, so they see what really happens.
 */
public interface PlantedBug {
  /** No mistake. */
  PlantedBug NONE = () -> "none";

  /** The name in the launcher and in the docs. */
  String name();

  /** The first seed that showed the bug. The build begins its search there. */
  default long seed() {
    return 1;
  }

  /** The properties that the bug has violated, by the names in {@code Violation}. */
  default List<String> breaks() {
    return List.of();
  }

  /**
   * Whether the invariants compare the nodes' states, in addition to the replicas' own comparison.
   */
  default boolean statesObserved() {
    return true;
  }

  default CoreFactory core(CoreFactory real) {
    return real;
  }

  default SegmentStore segments(SegmentStore real) {
    return real;
  }

  /** Replaces the log that a start has recovered. */
  default LogStore recovered(LogStore real) throws IOException {
    return real;
  }

  default LogStore log(LogStore real) {
    return real;
  }

  default HardStateStore hardState(HardStateStore real) {
    return real;
  }

  default CommitStore commits(CommitStore real) {
    return real;
  }

  default RepairStore repairs(RepairStore real) {
    return real;
  }

  default SnapshotDirectory snapshotFiles(SnapshotDirectory real) {
    return real;
  }

  default Transport transport(Transport real) {
    return real;
  }

  default <R> StateMachine<R> stateMachine(StateMachine<R> real) {
    return real;
  }

  /** Replaces the state machine of one node. */
  default <R> StateMachine<R> stateMachine(StateMachine<R> real, int node) {
    return stateMachine(real);
  }
}
