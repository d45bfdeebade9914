package io.lockstep.cli.run;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Starts few commands at a time, so that many new shards leave processor time for the renewals. */
final class StartQueue {
  private static final int STARTING_MAX = 4;
  private static final long START_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final Set<Long> queued = new LinkedHashSet<>();
  private final Map<Long, Long> startTimes = new HashMap<>();
  private final LongConsumer starter;
  private final LongSupplier nanoClock;

  StartQueue(LongConsumer starter, LongSupplier nanoClock) {
    this.starter = starter;
    this.nanoClock = nanoClock;
  }

  void add(long command) {
    queued.add(command);
    startNext();
  }

  /** Forgets a command that has started, has failed or is no longer needed. */
  void remove(long command) {
    queued.remove(command);
    startTimes.remove(command);
    startNext();
  }

  /** The commands whose processes have not reported, for example because a fork has failed. */
  List<Long> overdue() {
    long now = nanoClock.getAsLong();
    return startTimes.entrySet().stream()
        .filter(start -> now - start.getValue() > START_NANOS_MAX)
        .map(Map.Entry::getKey)
        .toList();
  }

  private void startNext() {
    if (startTimes.size() < STARTING_MAX && !queued.isEmpty()) {
      long command = queued.iterator().next();
      queued.remove(command);
      startTimes.put(command, nanoClock.getAsLong());
      starter.accept(command);
    }
  }
}
