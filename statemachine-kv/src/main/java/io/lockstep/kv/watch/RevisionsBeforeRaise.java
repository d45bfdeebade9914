package io.lockstep.kv.watch;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The last revisions that a raise of the revision has compacted. They lead open watches to the new
 * history. Immutable.
 *
 * <p>They are not replicated state: snapshots, the hash and the quota leave them out, so the result
 * of an entry must not depend on them.
 */
final class RevisionsBeforeRaise {
  static final RevisionsBeforeRaise NONE = new RevisionsBeforeRaise(new TreeMap<>());

  /** As {@link RevisionWeights#nominal} counts. This is at most 3,500 revisions. */
  private static final long BYTES_MAX = 4 << 20;

  /** Each revision by the number of the one before it, because a raise skips numbers. */
  private final NavigableMap<Long, Revision> byPrevious;

  private RevisionsBeforeRaise(NavigableMap<Long, Revision> byPrevious) {
    this.byPrevious = byPrevious;
  }

  /** Adds the revisions of {@code log} and then {@code raised}, and keeps the newest that fit. */
  RevisionsBeforeRaise plus(EventLog log, Revision raised) {
    NavigableMap<Long, Revision> kept = new TreeMap<>();
    long latest = log.latest().number();
    long floor = log.floorByNominalWeight(BYTES_MAX);
    // The log has its latest revision at any size.
    if (log.nominalWeightAfter(latest - 1) > BYTES_MAX) {
      floor = latest;
    }
    if (floor == log.compacted()) {
      kept.putAll(byPrevious);
    }
    for (long previous = floor; previous < latest; previous++) {
      kept.put(previous, log.at(previous + 1));
    }
    kept.put(latest, raised);
    long bytes =
        kept.values().stream().mapToLong(one -> RevisionWeights.nominal(one.events())).sum();
    while (bytes > BYTES_MAX) {
      bytes -= RevisionWeights.nominal(kept.pollFirstEntry().getValue().events());
    }
    return new RevisionsBeforeRaise(kept);
  }

  @Nullable Revision after(long number) {
    return byPrevious.get(number);
  }
}
