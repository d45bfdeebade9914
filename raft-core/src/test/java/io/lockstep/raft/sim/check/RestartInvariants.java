package io.lockstep.raft.sim.check;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.node.RaftNode;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Checks that a restart does not take a node back in time. It observes the states that nodes
 * publish, and never reads their commit marks.
 */
public final class RestartInvariants {
  /**
   * After a kill, a node needs no leader to serve the state that it had served when its log loop
   * was last idle.
   */
  public static final String RECOVERS = "a restart recovers the applied entries";

  /** Holds after every fault, also after the loss of the whole disk. */
  public static final String FAILS_CLOSED = "a node never serves under older access rules";

  private final List<NodeId> nodes;
  private final Consumer<Violation> report;
  private final TreeSet<Long> accessChanges = new TreeSet<>(List.of(0L));
  private final long[] published;

  /** The last change of the access rules that each machine has published in any run. */
  private final long[] enforced;

  /** The index that each node must recover from its own disk. */
  private final long[] recoverable;

  RestartInvariants(List<NodeId> nodes, Consumer<Violation> report) {
    this.nodes = nodes;
    this.report = report;
    published = new long[nodes.size()];
    enforced = new long[nodes.size()];
    recoverable = new long[nodes.size()];
  }

  public void accessChanged(long index) {
    accessChanges.add(index);
  }

  public void published(int node, long index) {
    published[node] = index;
    enforced[node] = Math.max(enforced[node], Objects.requireNonNull(accessChanges.floor(index)));
  }

  void started(int node, boolean damaged) {
    published[node] = 0;
    if (damaged) {
      mayHaveLostWrites(node);
    }
  }

  /** Records a power cut, or damage to the disk of {@code node}. */
  public void mayHaveLostWrites(int node) {
    recoverable[node] = 0;
  }

  /**
   * Checks a running node after each of its tasks. A log loop that waits in a force is not idle.
   */
  public void observe(int node, RaftNode<?> raft, boolean logBlocked) {
    RecoveryStatus recovery = raft.recovery();
    if (recovery.isDone()) {
      require(FAILS_CLOSED, node, published[node], enforced[node]);
      require(RECOVERS, node, published[node], recoverable[node]);
      if (!logBlocked
          && published[node] > recoverable[node]
          && raft.stats().logOperationsQueued() == 0) {
        recoverable[node] = published[node];
      }
    } else if (recovery == RecoveryStatus.UNVERIFIED) {
      require(RECOVERS, node, 0, recoverable[node]);
    } else if (raft.status().term() > 0) {
      require(RECOVERS, node, raft.status().commitIndex(), recoverable[node]);
    }
  }

  private void require(String property, int node, long index, long indexMin) {
    if (index < indexMin) {
      report.accept(
          new Violation(
              property, nodes.get(node) + " is back at " + index + ", had published " + indexMin));
    }
  }
}
