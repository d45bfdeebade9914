package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;

/**
 * A number of permits of a semaphore, requested or held.
 *
 * @param count 1 to {@code limit}
 * @param limit how many permits the semaphore has in all; 1 to {@link #LIMIT_MAX}
 */
public record Permits(int count, int limit) {
  /** The maximum number of permits that a semaphore can have. */
  public static final int LIMIT_MAX = 1_000_000;

  /** For locks and elections, which have no permits. */
  public static final Permits NONE = new Permits(0, 0);

  /** Adds these permits to a digest, unless there are none. */
  public Digest addTo(Digest digest) {
    return count == 0 ? digest : digest.add(count).add(limit);
  }
}
