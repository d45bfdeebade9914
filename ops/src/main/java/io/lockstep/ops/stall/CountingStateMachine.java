package io.lockstep.ops.stall;

import io.lockstep.raft.Entry;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.Heap;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.StateSnapshot;
import java.io.IOException;

/** Makes each entry a turn of the apply thread. The loading of a snapshot may take any time. */
public final class CountingStateMachine<R> implements StateMachine<R> {
  private final StateMachine<R> machine;
  private final TurnCounter turns;

  public CountingStateMachine(StateMachine<R> machine, TurnCounter turns) {
    this.machine = machine;
    this.turns = turns;
  }

  @Override
  public R apply(Entry entry) {
    turns.next(entry);
    R result = machine.apply(entry);
    turns.next(null);
    return result;
  }

  @Override
  public int operationsOf(R result) {
    return machine.operationsOf(result);
  }

  @Override
  public void restore(ChunkSource chunks) throws IOException {
    turns.detach();
    try {
      machine.restore(chunks);
    } finally {
      turns.attach();
    }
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
    machine.publish();
  }

  @Override
  public StateSnapshot snapshot() {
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
  public Heap heap() {
    return machine.heap();
  }
}
