package io.lockstep.frontend.server;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of compacted states that slow clients of a node keep in memory. Each may be as
 * large as the whole current state. Thread-safe.
 */
public final class RetainedStateLimit {
  /** The number of slow clients that may each retain a state. */
  static final int MAX = 2;

  static final int NONE = -1;

  /** The user of each retained state. */
  private final AtomicReferenceArray<@Nullable String> users = new AtomicReferenceArray<>(MAX);

  /**
   * Returns the slot of one more retained state, or {@link #NONE}. Call {@link #release} with a
   * slot later.
   *
   * @param hasQuota whether the user may retain only one state
   */
  int tryRetain(String user, boolean hasQuota) {
    for (int slot = 0; slot < MAX; slot++) {
      if (users.compareAndSet(slot, null, user)) {
        if (hasQuota
            && IntStream.range(0, MAX).filter(i -> user.equals(users.get(i))).count() > 1) {
          release(slot);
          return NONE;
        }
        return slot;
      }
    }
    return NONE;
  }

  void release(int slot) {
    users.set(slot, null);
  }
}
