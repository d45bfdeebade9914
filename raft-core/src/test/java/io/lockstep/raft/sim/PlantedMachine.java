package io.lockstep.raft.sim;

import io.lockstep.raft.Entry;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.StateSnapshot;
import java.io.IOException;

/**
 * Passes all calls on to a real state machine. Subclasses override a method to plant a mistake.
 *
 * @param <R> the state machine's result
 */
public class PlantedMachine<R> implements StateMachine<R> {
  private final StateMachine<R> real;

  public PlantedMachine(StateMachine<R> real) {
    this.real = real;
  }

  @Override
  public R apply(Entry entry) {
    return real.apply(entry);
  }

  @Override
  public long nextDueMillis() {
    return real.nextDueMillis();
  }

  @Override
  public long accessIndex() {
    return real.accessIndex();
  }

  @Override
  public void publish() {
    real.publish();
  }

  @Override
  public StateSnapshot snapshot() {
    return real.snapshot();
  }

  @Override
  public StateHash hash() {
    return real.hash();
  }

  @Override
  public void restore(ChunkSource chunks) throws IOException {
    real.restore(chunks);
  }
}
