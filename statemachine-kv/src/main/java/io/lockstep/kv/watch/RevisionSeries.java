package io.lockstep.kv.watch;

import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.OrderedMap;
import org.jspecify.annotations.Nullable;

/**
 * Revisions in ascending order, with gaps in their numbers. Immutable; each method takes O(log n).
 *
 * @param closed all chunks but the last, by the number of their last revision
 * @param open the last chunk; null if the series is empty
 * @param totalWeight the running total after the last revision
 * @param removedWeight the running total before the first revision
 */
record RevisionSeries(
    OrderedMap<Long, RevisionChunk> closed,
    @Nullable RevisionChunk open,
    long totalWeight,
    long removedWeight) {
  static final RevisionSeries EMPTY =
      new RevisionSeries(OrderedMap.natural((_, chunk) -> chunk.sumOfDigests()), null, 0, 0);

  RevisionSeries append(StoredRevision next, long weight, KeySpace keys) {
    if (open != null && open.hasRoomFor(next)) {
      return new RevisionSeries(closed, open.with(next, keys), totalWeight + weight, removedWeight);
    }
    return new RevisionSeries(
        open == null ? closed : closed.put(open.last().number(), open),
        RevisionChunk.of(next, keys),
        totalWeight + weight,
        removedWeight);
  }

  /** Returns this series without the revisions before {@code number}. */
  RevisionSeries from(long number) {
    RevisionChunk found = chunkFrom(number);
    if (found == null) {
      return new RevisionSeries(EMPTY.closed, null, totalWeight, totalWeight);
    }
    RevisionChunk first = found.from(number);
    long removed = first.first().weightBefore();
    return found == open
        ? new RevisionSeries(EMPTY.closed, first, totalWeight, removed)
        : new RevisionSeries(
            closed.from(number).put(first.last().number(), first), open, totalWeight, removed);
  }

  /** The chunk with the first revision from {@code number} on; null if there is none. */
  @Nullable RevisionChunk chunkFrom(long number) {
    if (open == null || number > open.last().number()) {
      return null;
    }
    RevisionChunk earlier =
        number >= open.first().number() ? null : closed.startingAt(number).firstValue();
    return earlier == null ? open : earlier;
  }

  /** The first revision from {@code number} on. */
  @Nullable StoredRevision ceiling(long number) {
    RevisionChunk chunk = chunkFrom(number);
    return chunk == null ? null : chunk.get(chunk.position(number));
  }

  /** The last revision up to {@code number}. */
  @Nullable StoredRevision floor(long number) {
    RevisionChunk chunk = chunkFrom(number);
    if (chunk == null) {
      return open == null ? null : open.last();
    }
    int later = chunk.position(number + 1);
    if (later > 0) {
      return chunk.get(later - 1);
    }
    int rank = closed.rank(number);
    Long previous = rank == 0 ? null : closed.keyAtWeight(rank - 1L);
    return previous == null ? null : closed.require(previous).last();
  }

  long weight() {
    return totalWeight - removedWeight;
  }

  long weightAfter(long number) {
    StoredRevision next = ceiling(number + 1);
    return next == null ? 0 : totalWeight - next.weightBefore();
  }

  long sumOfDigests() {
    return closed.sumOfDigests() + (open == null ? 0 : open.sumOfDigests());
  }
}
