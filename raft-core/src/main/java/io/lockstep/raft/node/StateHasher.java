package io.lockstep.raft.node;

import io.lockstep.raft.Entry;
import io.lockstep.raft.Input;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the state at checkpoints, so that replicas can compare their states. The apply loop picks
 * the checkpoints; the snapshot loop computes the hashes.
 *
 * <p>All replicas must pick the same indices: the first entry in each second of cluster time. When
 * no entry was applied for a second, the last entry is a checkpoint too. A replica that is behind
 * may skip checkpoints.
 */
final class StateHasher {
  private static final long PERIOD_MILLIS = 1_000;
  private static final long IDLE_NANOS = 1_000_000_000;

  private final StateMachine<?> stateMachine;
  private final Loop apply;
  private final Loop snapshotLoop;
  private final NodeFailure failure;
  private final Consumer<Input> report;

  private long applied;
  private long clusterTimeMillis;
  private long checkpoint;
  private long appliedAtSchedule;
  private boolean idleCheckDue;

  /** The checkpoint that waits for the snapshot loop. It keeps its state in memory. */
  private final AtomicReference<@Nullable Taken> next = new AtomicReference<>();

  private record Taken(long index, StateHash hash) {}

  StateHasher(NodeContext<?> node) {
    NodeParts<?> parts = node.parts();
    this.stateMachine = parts.stateMachine();
    this.apply = parts.loops().apply();
    this.snapshotLoop = parts.loops().snapshots();
    this.failure = node.failure();
    this.report = node.report();
  }

  /** Called on the apply loop after each entry. */
  void applied(Entry entry) {
    long before = clusterTimeMillis;
    applied = entry.index();
    clusterTimeMillis = entry.clusterTimeMillis();
    if (clusterTimeMillis / PERIOD_MILLIS != before / PERIOD_MILLIS) {
      take();
    }
    scheduleIdleCheck();
  }

  /** Skips the checkpoints of the present state, which a snapshot is about to replace. */
  void dropState() {
    checkpoint = applied;
    next.set(null);
  }

  /** Called on the apply loop when the state was read from a snapshot. */
  void restored(long index, long stampMillis) {
    applied = index;
    clusterTimeMillis = stampMillis;
    scheduleIdleCheck();
  }

  private void scheduleIdleCheck() {
    if (!idleCheckDue) {
      idleCheckDue = true;
      appliedAtSchedule = applied;
      apply.executeAfter(IDLE_NANOS, this::checkIdle);
    }
  }

  private void checkIdle() {
    idleCheckDue = false;
    if (failure.hasFailed() || applied == checkpoint) {
      return;
    }
    if (applied == appliedAtSchedule) {
      take();
    } else {
      scheduleIdleCheck();
    }
  }

  /** Takes a checkpoint. It replaces one that still waits for the snapshot loop. */
  private void take() {
    checkpoint = applied;
    if (next.getAndSet(new Taken(applied, stateMachine.hash())) == null) {
      snapshotLoop.execute(() -> failure.guard("state hash", this::hashNext));
    }
  }

  private void hashNext() {
    Taken taken = next.getAndSet(null);
    if (taken != null) {
      StateHash hash = taken.hash();
      report.accept(
          new Input.StateHashed(new StateDigest(taken.index(), hash.format(), hash.value())));
    }
  }
}
