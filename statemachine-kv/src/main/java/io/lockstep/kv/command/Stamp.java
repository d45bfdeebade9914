package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;

/**
 * The time and the author of a revision. The revision and the keys that it wrote share one object.
 * No rule of the state machine depends on a stamp.
 *
 * @param timeMillis the leader's wall clock, in milliseconds since 1970; never less than the time
 *     of an earlier revision
 * @param author the user whose request caused the revision; empty if the cluster itself caused it
 */
public record Stamp(long timeMillis, String author) {
  /** The stamp of the revisions below {@link Level#THIRD}. */
  public static final Stamp NONE = new Stamp(0, "");

  /** Whether the revision has a time. */
  public boolean isKnown() {
    return timeMillis > 0;
  }

  /**
   * The stamp of the revision that follows this one. To save memory, it is this object if they are
   * equal, and all stamps of a user share one string.
   */
  public Stamp next(long wallMillis, String user) {
    long time = Math.max(timeMillis, wallMillis);
    if (!author.equals(user)) {
      return new Stamp(time, user.intern());
    }
    return time == timeMillis ? this : new Stamp(time, author);
  }

  /** Adds a known stamp to a hash. The hash of a state without stamps stays the same. */
  public Digest addTo(Digest digest) {
    return isKnown() ? digest.add(timeMillis).add(author) : digest;
  }
}
