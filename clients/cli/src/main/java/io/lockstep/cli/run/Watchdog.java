package io.lockstep.cli.run;

import org.jspecify.annotations.Nullable;

/** Decides that a running command must stop, although its grant is safe. */
interface Watchdog extends AutoCloseable {
  Watchdog NONE = () -> null;

  /**
   * Returns the reason to stop the command, or null. The supervisor calls it several times a
   * second, so it must not block.
   */
  @Nullable String check();

  /** Names its cause in the result of a run. */
  default String cause() {
    return "max-hold";
  }

  @Override
  default void close() {}
}
