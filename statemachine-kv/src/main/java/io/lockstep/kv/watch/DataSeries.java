package io.lockstep.kv.watch;

import io.lockstep.kv.key.KeySpace;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that change a key or a znode. Immutable. Its methods are those of {@link
 * RevisionSeries}.
 *
 * @param older the revisions up to {@link CompactedCounters#upTo}, without those of counters. Their
 *     key spaces are right only for the keys that {@code counters} does not cover
 * @param recent all later revisions
 */
record DataSeries(RevisionSeries older, RevisionSeries recent, CompactedCounters counters) {
  /** A series that needs its first revision. */
  static DataSeries empty(CompactedCounters counters) {
    return new DataSeries(RevisionSeries.EMPTY, RevisionSeries.EMPTY, counters);
  }

  private boolean isOlder(long number) {
    return number <= counters.upTo();
  }

  /** The {@link StoredRevision#weightBefore} of the next revision, which has this number. */
  long totalWeightBefore(long number) {
    return (isOlder(number) ? older : recent).totalWeight();
  }

  DataSeries append(StoredRevision next, long weight, KeySpace keys) {
    return isOlder(next.number())
        ? new DataSeries(older.append(next, weight, keys), recent, counters)
        : new DataSeries(older, recent.append(next, weight, keys), counters);
  }

  DataSeries from(long number) {
    return isOlder(number)
        ? new DataSeries(older.from(number), recent, counters)
        : new DataSeries(RevisionSeries.EMPTY, recent.from(number), CompactedCounters.NONE);
  }

  @Nullable RevisionChunk chunkFrom(long number) {
    RevisionChunk found = older.chunkFrom(number);
    return found != null ? found : recent.chunkFrom(number);
  }

  @Nullable StoredRevision ceiling(long number) {
    StoredRevision found = older.ceiling(number);
    return found != null ? found : recent.ceiling(number);
  }

  @Nullable StoredRevision floor(long number) {
    return (isOlder(number) ? older : recent).floor(number);
  }

  long weight() {
    return older.weight() + recent.weight();
  }

  long weightAfter(long number) {
    return older.weightAfter(number) + recent.weightAfter(number);
  }

  long sumOfDigests() {
    return older.sumOfDigests() + recent.sumOfDigests();
  }

  /**
   * Returns this series without the revisions of counters before {@code end}, which must be one of
   * the recent revisions. It reads each recent revision before that one.
   */
  DataSeries withoutCountersBefore(long end) {
    CompactedCounters covered = counters;
    List<Revision> kept = new ArrayList<>();
    RevisionCursor revisions = new RevisionCursor(this, RevisionSeries.EMPTY, counters.upTo() + 1);
    for (Revision next = revisions.next();
        next != null && next.number() < end;
        next = revisions.next()) {
      if (CompactedCounters.changeOnlyCounters(next.events())) {
        for (Event event : next.events()) {
          covered = event instanceof Event.OfKey change ? covered.with(change.key()) : covered;
        }
      } else {
        kept.add(next);
      }
    }
    return new DataSeries(olderWith(kept, covered), recent.from(end), covered.until(end - 1));
  }

  /** The key spaces get no counters, because the quota no longer counts their old records. */
  private RevisionSeries olderWith(List<Revision> kept, CompactedCounters covered) {
    RevisionSeries grown = older;
    KeySpace keys = null;
    for (Revision next : kept) {
      long number = next.number();
      // A large revision is alone in its chunk, so its keys are ready.
      keys =
          keys == null || next.changes() > RevisionChunk.CHANGES_MAX
              ? covered.removeFrom(recentKeysAt(number))
              : changed(keys, next, covered);
      long weight = recent.weightAfter(number - 1) - recent.weightAfter(number);
      grown = grown.append(next.withWeightBefore(grown.totalWeight()), weight, keys);
    }
    return grown;
  }

  private KeySpace recentKeysAt(long number) {
    return Invariant.present(recent.chunkFrom(number), "the revision is recent").keysAt(number);
  }

  private static KeySpace changed(KeySpace before, Revision revision, CompactedCounters covered) {
    KeySpace keys = before;
    for (Event event : revision.events()) {
      if (event instanceof Event.OfKey change && !covered.covers(change.key())) {
        keys = keys.replaced(change.previous(), change.current());
      }
    }
    return keys;
  }
}
