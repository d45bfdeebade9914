package io.lockstep.raft.core;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Converts a limit in bytes to a log index, also for entries that are no longer in memory. Keeps a
 * sample of the log's size for every {@code stepBytes} bytes. Entries that the node found on its
 * disk at the start count as empty.
 */
final class LogSizes {
  private final RaftLog log;
  private final long stepBytes;

  /** For each sampled index, the bytes that were appended up to it. Never empty. */
  private final NavigableMap<Long, Long> samples = new TreeMap<>();

  private long sampledBytes;

  LogSizes(RaftLog log, long stepBytes) {
    this.log = log;
    this.stepBytes = stepBytes;
    samples.put(log.start().index(), log.weightAppended());
    sample();
  }

  /** Entries were appended. */
  void appended() {
    if (log.weightAppended() - sampledBytes > stepBytes) {
      sample();
    }
  }

  /**
   * The first index from which the entries up to {@code last} have at most {@code bytesMax} bytes.
   * Between two samples it errs towards fewer entries.
   */
  long firstWithin(long last, long bytesMax) {
    sample();
    long bytesUpToLast = samples.tailMap(last, true).firstEntry().getValue();
    for (Map.Entry<Long, Long> sample : samples.headMap(last, false).entrySet()) {
      if (bytesUpToLast - sample.getValue() <= bytesMax) {
        return sample.getKey() + 1;
      }
    }
    return last + 1;
  }

  /** Drops the samples of compacted entries, except the last one. */
  void compacted() {
    Long kept = samples.floorKey(log.start().index());
    if (kept != null) {
      samples.headMap(kept, false).clear();
    }
  }

  private void sample() {
    samples.tailMap(log.lastIndex(), false).clear(); // these entries were truncated
    sampledBytes = log.weightAppended();
    samples.put(log.lastIndex(), sampledBytes);
  }
}
