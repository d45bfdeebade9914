package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;

/** Describes work that one client does in each period. Each setter returns a new object. */
public interface Once {
  /** Sets the time after which the grant ends without a renewal: 1 s to 24 h, by default 15 s. */
  @CheckReturnValue
  Once ttl(Duration ttl);

  /** As {@link LockBuilder#maxHold}. */
  @CheckReturnValue
  default Once maxHold(Duration time) {
    throw Defaults.unsupported(this, "maxHold");
  }

  /** Claims the period. The result is empty only if its work is running or done. */
  Optional<Claim> tryClaim();

  /**
   * Claims the period without waiting.
   *
   * @throws LockstepException with the code {@code period-running} or {@code period-done}
   */
  Claim claim();
}
