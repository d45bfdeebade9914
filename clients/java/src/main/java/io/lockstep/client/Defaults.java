package io.lockstep.client;

import java.util.Objects;
import java.util.Optional;

/** The shared parts of the default methods. */
final class Defaults {
  private Defaults() {}

  /** Throws the failure of an acquire, unless it says that the wait is over. */
  static Optional<Grant> emptyIfBusy(LockstepException failure) {
    if (!failure.code().equals("lock-held")) {
      throw failure;
    }
    return Optional.empty();
  }

  static String textToUpdate(String key, Bytes value) {
    if (!value.isText()) {
      throw new IllegalStateException(
          "The value of '"
              + key
              + "' is not UTF-8, so the client has not changed it. Call update with"
              + " Bytes.of(key) and a function on Bytes.");
    }
    return value.text();
  }

  @SuppressWarnings("NullAway") // Null is the only value of Void.
  static LockBuilder.Computation<Void> withoutResult(LockBuilder.Task task) {
    Objects.requireNonNull(task, "task");
    return grant -> {
      task.run(grant);
      return null;
    };
  }
}
