package io.lockstep.kv.command;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Whether permissions are enforced. The codes are part of the binary formats: never renumber.
 * Users, roles and the mode itself are protected in every mode.
 */
public enum AuthMode {
  /** All requests are allowed. */
  OFF(0),
  /** All requests are allowed, and nodes list those that would be refused. */
  OBSERVE(1),
  /** Requests without permission are refused. */
  ENFORCE(2);

  private final int code;

  AuthMode(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }

  /** The name that clients use. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The mode with this {@link #text}; null if there is none. */
  public static @Nullable AuthMode ofText(String text) {
    for (AuthMode mode : values()) {
      if (mode.text().equals(text)) {
        return mode;
      }
    }
    return null;
  }
}
