package io.lockstep.raft.node;

import io.lockstep.raft.Entry;
import io.lockstep.raft.Input;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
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
  private boolean hashing;
  private @Nullable Taken next;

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
    next = new Taken(applied, stateMachine.hash());
    hashNext();
  }

  private void hashNext() {
    Taken taken = next;
    if (taken != null && !hashing) {
      hashing = true;
      next = null;
      snapshotLoop.execute(() -> hash(taken));
    }
  }

  private void hash(Taken taken) {
    failure.guard(
        "state hash",
        () -> {
          StateHash hash = taken.hash();
          report.accept(
              new Input.StateHashed(new StateDigest(taken.index(), hash.format(), hash.value())));
          apply.execute(this::hashed);
        });
  }

  private void hashed() {
    hashing = false;
    hashNext();
  }
}
