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
  ENFORCE(2),
  /**
   * As {@link #OFF} for {@link Principal#LOOPBACK}, and as {@link #ENFORCE} for all other clients.
   * The default of a new cluster. Needs {@link Level#TENTH}.
   */
  TRUST_LOOPBACK(3);

  private final int code;

  AuthMode(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }

  /** The name that clients use. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether this mode refuses the requests of some clients for lack of a permission. */
  public boolean enforces() {
    return this == ENFORCE || this == TRUST_LOOPBACK;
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
