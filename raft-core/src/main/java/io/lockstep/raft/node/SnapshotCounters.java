package io.lockstep.raft.node;

import io.lockstep.raft.node.NodeStats.Snapshots;
import java.util.concurrent.atomic.AtomicLong;

/** Counts snapshots. Thread-safe. */
final class SnapshotCounters {
  private final AtomicLong taken = new AtomicLong();
  private final AtomicLong takenNanos = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong notSent = new AtomicLong();
  private final AtomicLong installed = new AtomicLong();
  private final AtomicLong lastIndex = new AtomicLong();
  private final AtomicLong lastBytes = new AtomicLong();

  void taken(long index, long bytes, long nanos) {
    taken.incrementAndGet();
    takenNanos.addAndGet(nanos);
    lastIndex.set(index);
    lastBytes.set(bytes);
  }

  void failed() {
    failed.incrementAndGet();
  }

  void sent(boolean delivered) {
    (delivered ? sent : notSent).incrementAndGet();
  }

  /** A snapshot from a leader was installed. */
  void installed(long index) {
    installed.incrementAndGet();
    lastIndex.set(index);
  }

  /** The state was read from a snapshot at startup. */
  void recovered(long index) {
    lastIndex.set(index);
  }

  Snapshots stats() {
    return new Snapshots(
        taken.get(),
        takenNanos.get(),
        failed.get(),
        sent.get(),
        notSent.get(),
        installed.get(),
        lastIndex.get(),
        lastBytes.get());
  }
}
