package io.lockstep.raft.sim;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.sim.check.RaftInvariants;
import io.lockstep.raft.spi.LogSpace;
import io.lockstep.raft.spi.LogStore;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/** Reports each change of a log to the invariants. */
final class ObservedStore implements LogStore {
  private final LogStore store;
  private final RaftInvariants invariants;
  private final int node;
  private final LongSupplier termOnDisk;

  ObservedStore(LogStore store, RaftInvariants invariants, int node, LongSupplier termOnDisk) {
    this.store = store;
    this.invariants = invariants;
    this.node = node;
    this.termOnDisk = termOnDisk;
  }

  @Override
  public EntryId last() {
    return store.last();
  }

  @Override
  public long firstIndex() {
    return store.firstIndex();
  }

  @Override
  public int append(List<Entry> entries) throws IOException {
    int count = store.append(entries);
    invariants.appended(node, entries.subList(0, count));
    return count;
  }

  @Override
  public void truncateFrom(long fromIndex) throws IOException {
    store.truncateFrom(fromIndex);
    invariants.truncated(node, fromIndex, termOnDisk.getAsLong());
  }

  @Override
  public void compactTo(long firstKept) throws IOException {
    invariants.compacting(node, firstKept);
    store.compactTo(firstKept);
  }

  @Override
  public void resetTo(EntryId last) throws IOException {
    invariants.resetting(node, last);
    store.resetTo(last);
  }

  @Override
  public int segments() {
    return store.segments();
  }

  @Override
  public int segmentsAfter(long index) {
    return store.segmentsAfter(index);
  }

  @Override
  public LogSpace space() throws IOException {
    return store.space();
  }

  @Override
  public void limitGrowth(GrowthLimit limit) {
    store.limitGrowth(limit);
  }

  @Override
  public void force() throws IOException {
    store.force();
    invariants.forced(node);
  }

  @Override
  public List<Entry> read(long from, long toExclusive, int bytesMax) throws IOException {
    return store.read(from, toExclusive, bytesMax);
  }

  @Override
  public List<Entry> tail(int bytesMax) throws IOException {
    return store.tail(bytesMax);
  }

  @Override
  public void markForced() throws IOException {
    store.markForced();
  }

  @Override
  public Room room() throws IOException {
    return store.room();
  }

  @Override
  public void close() throws IOException {
    store.close();
  }
}
