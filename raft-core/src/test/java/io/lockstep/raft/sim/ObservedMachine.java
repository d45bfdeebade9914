package io.lockstep.raft.sim;

import io.lockstep.raft.Entry;
import io.lockstep.raft.sim.check.RaftInvariants;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.Heap;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.StateSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Reports each applied entry of a state machine to the invariants. */
final class ObservedMachine<R> implements StateMachine<R> {
  private static final int COMPARED_EVERY = 128;

  private final StateMachine<R> machine;
  private final RaftInvariants invariants;
  private final int node;
  private final boolean compares;
  private final Heap heap;
  private long applied;

  /** Wraps {@code machine}. If {@code compares} is set, also compares the states of the nodes. */
  ObservedMachine(
      StateMachine<R> machine, RaftInvariants invariants, int node, boolean compares, Heap heap) {
    this.machine = machine;
    this.invariants = invariants;
    this.node = node;
    this.compares = compares;
    this.heap = heap;
  }

  @Override
  public Heap heap() {
    return heap;
  }

  @Override
  public R apply(Entry entry) {
    invariants.applied(node, entry);
    R result = machine.apply(entry);
    applied = entry.index();
    if (machine.accessIndex() == applied) {
      invariants.restarts().accessChanged(applied);
    }
    if (applied % COMPARED_EVERY == 0) {
      compare();
    }
    return result;
  }

  @Override
  public long nextDueMillis() {
    return machine.nextDueMillis();
  }

  @Override
  public long accessIndex() {
    return machine.accessIndex();
  }

  @Override
  public void publish() {
    invariants.restarts().published(node, applied);
    machine.publish();
  }

  @Override
  public StateSnapshot snapshot() {
    compare();
    return machine.snapshot();
  }

  @Override
  public long snapshotBytesMax() {
    return machine.snapshotBytesMax();
  }

  @Override
  public StateHash hash() {
    return machine.hash();
  }

  @Override
  public void restore(ChunkSource chunks) throws IOException {
    machine.restore(chunks);
    if (chunks instanceof SnapshotSource source) {
      applied = source.meta().last().index();
      invariants.restored(node, applied);
      compare();
    }
  }

  private void compare() {
    if (compares) {
      invariants.state(node, applied, digest());
    }
  }

  /** Returns a digest of the snapshot of the present state. */
  private long digest() {
    long[] sum = {0};
    try {
      machine
          .snapshot()
          .writeTo(chunk -> sum[0] = Chance.mix(sum[0] * 31 + chunk.hashCode() + chunk.length()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sum[0];
  }
}
