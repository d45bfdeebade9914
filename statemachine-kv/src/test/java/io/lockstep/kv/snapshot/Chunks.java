package io.lockstep.kv.snapshot;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.StateSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Writes snapshots to lists of chunks, and restores them. */
public final class Chunks {
  private Chunks() {}

  /** The chunks of a snapshot of {@code machine}. */
  public static List<Bytes> of(KvStateMachine machine) {
    return of(machine.snapshot());
  }

  public static List<Bytes> of(StateSnapshot snapshot) {
    List<Bytes> chunks = new ArrayList<>();
    try {
      snapshot.writeTo(chunks::add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return chunks;
  }

  public static ChunkSource source(List<Bytes> chunks) {
    Iterator<Bytes> rest = chunks.iterator();
    return () -> rest.hasNext() ? rest.next() : null;
  }

  /** A new state machine that is restored from these chunks, and published. */
  public static KvStateMachine restored(List<Bytes> chunks) {
    return restored(chunks, new SafetyRules());
  }

  public static KvStateMachine restored(List<Bytes> chunks, SafetyRules rules) {
    KvStateMachine machine = new KvStateMachine(() -> {}, rules);
    try {
      machine.restore(source(chunks));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    machine.publish();
    return machine;
  }
}
