package io.lockstep.bench.load;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Records when the tasks of one group start and stop. Thread-safe. Times are positive nanoseconds.
 */
public final class ShardTimes {
  private final AtomicLongArray stoppedAt;
  private final AtomicIntegerArray tasksOfWorker;
  private final AtomicLong lastStart = new AtomicLong();
  private final Recorder gaps = new Recorder(3);

  public ShardTimes(int shards, int workersMax) {
    stoppedAt = new AtomicLongArray(shards);
    tasksOfWorker = new AtomicIntegerArray(workersMax);
  }

  public void started(int worker, int shard, long nanos) {
    long stopped = stoppedAt.get(shard);
    if (stopped > 0) {
      gaps.recordValue(nanos - stopped);
    }
    lastStart.accumulateAndGet(nanos, Math::max);
    tasksOfWorker.incrementAndGet(worker);
  }

  public void stopped(int worker, int shard, long nanos) {
    tasksOfWorker.decrementAndGet(worker);
    stoppedAt.set(shard, nanos);
  }

  /** Whether the first {@code workers} run all shards, in shares that differ by at most one. */
  public boolean isBalanced(int workers) {
    var tasks = IntStream.range(0, workers).map(tasksOfWorker::get).summaryStatistics();
    return tasks.getSum() == stoppedAt.length() && tasks.getMax() - tasks.getMin() <= 1;
  }

  public long lastStartNanos() {
    return lastStart.get();
  }

  /** For each move since the last call, the time in which the shard had no task. */
  public Histogram takeGaps() {
    return gaps.getIntervalHistogram();
  }
}
