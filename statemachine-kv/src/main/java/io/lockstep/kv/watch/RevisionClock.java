package io.lockstep.kv.watch;

import io.lockstep.kv.map.Digest;

/**
 * The last reading of a leader's wall clock. It gives a time to the revisions of an entry that has
 * no reading of its own, such as an empty entry that ends a lease.
 *
 * @param wallMillis the last reading, in milliseconds since 1970
 * @param clusterTimeMillis the cluster time of the entry with that reading
 * @param firstMillis the first reading. All revisions without a time are older
 */
public record RevisionClock(long wallMillis, long clusterTimeMillis, long firstMillis) {
  /** The clock before the first reading. */
  public static final RevisionClock UNSET = new RevisionClock(0, 0, 0);

  public boolean isSet() {
    return wallMillis > 0;
  }

  /** Returns this clock after a reading of {@code wall} at the cluster time {@code now}. */
  public RevisionClock set(long wall, long now) {
    return new RevisionClock(wall, now, isSet() ? firstMillis : wall);
  }

  /** The wall-clock time at the cluster time {@code now}. The clock must be set. */
  public long wallMillisAt(long now) {
    return wallMillis + now - clusterTimeMillis;
  }

  /**
   * How far this clock, at the cluster time {@code now}, is behind {@code wall}; 0 if it is not.
   */
  public long lagMillis(long wall, long now) {
    return isSet() ? Math.max(0, wall - wallMillisAt(now)) : 0;
  }

  Digest addTo(Digest digest) {
    return isSet() ? digest.add(wallMillis).add(clusterTimeMillis).add(firstMillis) : digest;
  }
}
