package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.util.Locale;

/** Checks the names in calls for administrators, and converts the names of constants. */
final class Names {
  private Names() {}

  /** A missing name would select another route or a wider effect. */
  static String required(String name) {
    if (name.isBlank()) {
      throw new IllegalArgumentException("An argument is empty. Give a name or an id.");
    }
    return name;
  }

  static String path(String collection, String name) {
    return collection + "/" + Request.escape(required(name));
  }

  static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  static <E extends Enum<E>> E constant(Class<E> type, String name) {
    for (E constant : type.getEnumConstants()) {
      if (of(constant).equals(name)) {
        return constant;
      }
    }
    throw new LockstepException(
        "bad-response",
        Outcome.NOT_APPLIED,
        "The response has the unknown value '" + name + "'. Use a newer client.");
  }
}
