package io.lockstep.kv.shard;

/**
 * The workers that have tried a given-back shard in one round. A worker is identified by the index
 * of its lease, so a worker that joins later is always untried.
 *
 * @param number counts the earlier rounds, up to that with the longest pause
 * @param first the worker that got the shard first; 0 if none has yet
 * @param regular the regular workers up to this one have had their turn
 * @param lastResort the same for workers of last resort
 */
public record Round(int number, long first, long regular, long lastResort) {
  static final Round FIRST = new Round(0, 0, 0, 0);
  static final int NUMBER_MAX = 5;

  private static final long FIRST_PAUSE_MILLIS = 30_000;

  /** Whether the shard was offered to another worker. */
  public boolean hasBegun() {
    return first > 0 || lastResort > 0;
  }

  /** This round after the turn of {@code worker}. */
  public Round after(ShardWorker worker, long now) {
    long index = worker.requireLease().index();
    if (worker.isLastResort(now)) {
      return new Round(number, first, regular, index);
    }
    return first == 0
        ? new Round(number, index, regular, lastResort)
        : new Round(number, first, index, lastResort);
  }

  /** This round with the last turn undone, if {@code worker} had it as a worker of last resort. */
  Round before(ShardWorker worker) {
    long index = worker.requireLease().index();
    return lastResort == index ? new Round(number, first, regular, index - 1) : this;
  }

  Round next() {
    return new Round(Math.min(number + 1, NUMBER_MAX), 0, 0, 0);
  }

  long pauseMillis() {
    return FIRST_PAUSE_MILLIS << number;
  }
}
