package io.lockstep.kv.watch;

import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.Digest;

/**
 * The old end of an {@link EventLog}.
 *
 * @param compacted the last revision that cannot be read
 * @param grantsCompacted up to this revision, the log lacks the revisions of grants; at least
 *     {@code compacted}
 * @param timeMillis a wall-clock time at which the keys were those of the oldest revision; 0 for
 *     none
 * @param keys the keys before the first revision of data in the log, if the log begins before it
 * @param splitFrom the first revision with the rules of level 7; 0 for none
 */
record HistoryStart(
    long compacted, long grantsCompacted, long timeMillis, KeySpace keys, long splitFrom) {
  boolean isSplitAt(long revision) {
    return splitFrom != 0 && revision >= splitFrom;
  }

  Digest addTo(Digest digest) {
    return splitFrom == 0 ? digest : digest.add(splitFrom).add(grantsCompacted).add(timeMillis);
  }
}
