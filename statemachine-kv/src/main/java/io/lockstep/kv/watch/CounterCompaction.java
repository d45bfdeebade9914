package io.lockstep.kv.watch;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the revisions of counters that leave a full history. The leader sends its choice in a
 * command, so these are no replicated rules.
 */
public final class CounterCompaction {
  /** One command reads about this many events. The next one continues. */
  static final int EVENTS_MAX = 16_384;

  private static final int SAMPLES = 15;

  private CounterCompaction() {}

  /**
   * Compacts counters until {@code bytesMax} remain. If the other data before them exceeds half of
   * that size, its oldest revisions leave too.
   *
   * @param upTo the revisions after this one stay
   * @return null if the history fits, or if counters take too little of it to pay for the shorter
   *     history of their prefixes
   */
  public static @Nullable EventLog shrink(EventLog log, long bytesMax, long upTo) {
    if (log.weightBytes() <= bytesMax || !hasMostlyCounters(log)) {
      return null;
    }
    EventLog thinned = log.compactCounters(lastToRead(log, log.weightBytes() - bytesMax, upTo));
    long counters = thinned.countersCompacted();
    long kept = Math.max(bytesMax, thinned.weightAfter(counters) + bytesMax / 2);
    return thinned.compact(Math.min(Math.min(counters, upTo), thinned.floorByWeight(kept)));
  }

  private static long lastToRead(EventLog log, long excessBytes, long upTo) {
    RevisionCursor revisions = log.dataAfter(log.countersCompacted());
    long last = 0;
    long freed = 0;
    long events = 0;
    for (Revision next = revisions.next();
        next != null && next.number() <= upTo && freed < excessBytes && events < EVENTS_MAX;
        next = revisions.next()) {
      events += next.changes();
      last = log.dataFrom(next.number() + 1) - 1;
      if (CompactedCounters.changeOnlyCounters(next.events())) {
        freed += RevisionWeights.nominal(next.events());
      }
    }
    return Math.min(last, upTo);
  }

  /** Takes samples at equal distances in the bytes after the compacted counters. */
  private static boolean hasMostlyCounters(EventLog log) {
    long bytes = log.weightAfter(log.countersCompacted());
    int ofCounters = 0;
    for (int i = 0; i < SAMPLES; i++) {
      long number = log.floorByWeight(bytes * (2 * i + 1) / (2 * SAMPLES));
      if (log.contains(number) && CompactedCounters.changeOnlyCounters(log.at(number).events())) {
        ofCounters++;
      }
    }
    return ofCounters > SAMPLES / 2;
  }
}
