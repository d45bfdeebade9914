package io.lockstep.kv.watch;

import io.lockstep.kv.map.Digest;

/**
 * The last reading of the cluster's wall time. It gives a time to the revisions of an entry that
 * has no reading of its own, such as an empty entry that ends a lease.
 *
 * @param wallMillis the last reading, in milliseconds since 1970
 * @param clusterTimeMillis the cluster time of the entry with that reading
 * @param firstMillis the first reading. All revisions without a time are older
 * @param setBack always {@link SetBack#NONE} below level 11
 */
public record RevisionClock(
    long wallMillis, long clusterTimeMillis, long firstMillis, SetBack setBack, Stops stops) {
  /** The clock before the first reading. */
  public static final RevisionClock UNSET = new RevisionClock(0, 0, 0, SetBack.NONE, Stops.NONE);

  /**
   * How far the wall time was set back in one term, and has not been set forward again. A gain up
   * to that is a correction, and no stop of the cluster. A new term forgets it, because there the
   * cluster may really have stopped.
   */
  public record SetBack(long millis, long term) {
    public static final SetBack NONE = new SetBack(0, 0);
  }

  public boolean isSet() {
    return wallMillis > 0;
  }

  /** Returns this clock after a reading of {@code wall} at the cluster time {@code now}. */
  public RevisionClock set(long wall, long now) {
    return new RevisionClock(wall, now, isSet() ? firstMillis : wall, setBack, stops);
  }

  /**
   * As {@link #set}, and records a stop, or how far the readings of {@code term} have gone back.
   */
  public RevisionClock setInTerm(long wall, long now, long term) {
    long back = isSet() ? wallMillisAt(now) + setBack.millis() - wall : 0;
    return new RevisionClock(
        wall,
        now,
        isSet() ? firstMillis : wall,
        back > 0 ? new SetBack(back, term) : SetBack.NONE,
        stops.plus(now, stopMillis(wall, now)));
  }

  public RevisionClock withoutSetBack() {
    return new RevisionClock(wallMillis, clusterTimeMillis, firstMillis, SetBack.NONE, stops);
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

  /** For how long cluster time has stood still, if {@code wall} is the next reading. */
  public long stopMillis(long wall, long now) {
    return Math.max(0, lagMillis(wall, now) - setBack.millis());
  }

  Digest addTo(Digest digest) {
    Digest read = isSet() ? digest.add(wallMillis).add(clusterTimeMillis).add(firstMillis) : digest;
    return stops.addTo(
        setBack.millis() == 0 ? read : read.add(setBack.millis()).add(setBack.term()));
  }
}
