package io.lockstep.kv.command;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An action that a {@link Permission} allows. The codes are part of the binary formats: never
 * renumber.
 */
public enum Verb {
  READ(1),
  WRITE(2),
  /** Actions that can harm others, such as taking a lock by force, or changing the members. */
  ADMIN(4);

  private final int code;

  Verb(int code) {
    this.code = code;
  }

  /** A power of two, so that one byte can contain several verbs. */
  int code() {
    return code;
  }

  /** The name that clients use. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The verb with this {@link #text}; null if there is none. */
  public static @Nullable Verb ofText(String text) {
    for (Verb verb : values()) {
      if (verb.text().equals(text)) {
        return verb;
      }
    }
    return null;
  }
}
