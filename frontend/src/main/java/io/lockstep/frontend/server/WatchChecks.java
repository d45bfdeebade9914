package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.Problem;
import io.lockstep.kv.command.KeyRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The permission checks of the watches that a client has added to a stream. A stream may have
 * 100,000 watches, so the checks are repeated only when the client's readable keys change, and in
 * steps. Until the last step, each write checks the watch that sends. Owned by the stream's loop.
 */
final class WatchChecks {
  static final int STEP_CHECKS = 256;

  private final Consumer<Runnable> nextTurn;

  /**
   * The number of watches for each check. A passed check moves to the end, so that frequent changes
   * of permissions cannot keep a check from its turn.
   */
  private final SequencedMap<AccessCheck, Integer> counts = new LinkedHashMap<>();

  /** The client's readable keys; null if unknown. */
  private @Nullable List<KeyRange> readable;

  /** All checks after this many have passed with {@link #readable}. */
  private int unchecked;

  private @Nullable AccessCheck sending;
  private boolean stepScheduled;

  /**
   * Creates an instance without watches.
   *
   * @param nextTurn runs its argument in a later turn, and then calls {@link #refusal}
   */
  WatchChecks(Consumer<Runnable> nextTurn) {
    this.nextTurn = nextTurn;
  }

  /** Adds a watch that has passed {@code check}. */
  void add(AccessCheck check) {
    counts.merge(check, 1, Integer::sum);
  }

  void remove(AccessCheck check) {
    Integer left = counts.computeIfPresent(check, (_, count) -> count == 1 ? null : count - 1);
    unchecked = Math.min(unchecked, counts.size());
    if (left == null && check.equals(sending)) {
      sending = null;
    }
  }

  Set<AccessCheck> all() {
    return counts.keySet();
  }

  /** Declares that the next writes have the data of a watch with this check. */
  void setSending(AccessCheck check) {
    sending = check;
  }

  /** Makes all checks due, unless {@code keys} are known (not null) and unchanged. */
  void setReadable(@Nullable List<KeyRange> keys) {
    if (keys == null || !keys.equals(readable)) {
      readable = keys;
      unchecked = counts.size();
    }
  }

  /**
   * Runs the checks that are due in this turn. Returns the first error, or null.
   *
   * @param checker uses the state of the last {@link #setReadable}
   */
  @Nullable Problem refusal(Function<AccessCheck, @Nullable Problem> checker) {
    Problem refusal = unchecked > 0 && !stepScheduled ? checkStep(checker) : null;
    return refusal == null && unchecked > 0 && sending != null ? checker.apply(sending) : refusal;
  }

  private @Nullable Problem checkStep(Function<AccessCheck, @Nullable Problem> checker) {
    int size = Math.min(unchecked, STEP_CHECKS);
    for (AccessCheck check : all().stream().limit(size).toList()) {
      Problem refusal = checker.apply(check);
      if (refusal != null) {
        return refusal;
      }
    }
    for (int i = 0; i < size; i++) {
      Map.Entry<AccessCheck, Integer> passed = counts.pollFirstEntry();
      counts.put(passed.getKey(), passed.getValue());
    }
    unchecked -= size;
    if (unchecked > 0) {
      stepScheduled = true;
      nextTurn.accept(() -> stepScheduled = false);
    }
    return null;
  }
}
