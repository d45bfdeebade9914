package io.lockstep.client;

/**
 * Reads the frames of one watch across connections and nodes. One thread reads, and any thread may
 * close the watch. The field {@code event} of a frame is one of these:
 *
 * <ul>
 *   <li>{@code change} and {@code progress}, as the node sent them
 *   <li>{@code state}, with the {@code items} of the whole state and its {@code revision}
 *   <li>{@code reset}, with a {@code reason}; a {@code state} follows
 * </ul>
 */
public interface ApiWatch extends AutoCloseable {
  /**
   * The objects to watch, and the start.
   *
   * @param kind {@code key}, {@code lock} or another kind of the HTTP API
   * @param name the name of the object, or a prefix
   * @param prefix whether the name is a prefix
   * @param initial whether the watch begins with the whole state
   * @param from the first revision; 0 for the next one. {@code initial} has priority
   * @param previous whether the events of keys have the previous value
   */
  record Target(
      String kind, Bytes name, boolean prefix, boolean initial, long from, boolean previous) {
    /** Throws IllegalArgumentException if the revision is negative. */
    public Target {
      if (from < 0) {
        throw new IllegalArgumentException("The revision is negative. Give 0 or more.");
      }
    }
  }

  /** Waits for the next frame. Throws a LockstepException if the watch cannot continue. */
  Json next() throws InterruptedException;

  /** Ends the watch. A waiting reader gets the code {@code closed}. */
  @Override
  void close();
}
