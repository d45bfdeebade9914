package io.lockstep.ops.cli;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.ops.config.Address;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses the values of options. A wrong value causes an exception that names the option. */
final class OptionValues {
  private OptionValues() {}

  static <T> T parse(String option, String text, Function<String, T> parser) {
    try {
      return parser.apply(text.strip());
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(option + ": " + wrong.getMessage(), wrong);
    }
  }

  static Duration duration(String option, String text, long millisMin) {
    return duration(option, text, millisMin, 1);
  }

  static Duration duration(String option, String text, long millisMin, int hoursMax) {
    try {
      return Duration.ofMillis(
          Durations.millis(option, text.strip(), millisMin, hoursMax * 3_600_000L));
    } catch (ProblemException wrong) {
      boolean lacksUnit = text.strip().matches("[0-9]+(\\.[0-9]+)?");
      throw new IllegalArgumentException(
          option
              + " is a duration from "
              + millisMin
              + "ms to "
              + hoursMax
              + "h, not '"
              + text
              + (lacksUnit ? "': add a unit, such as ms, s or m" : "'"),
          wrong);
    }
  }

  /** Null for a blank value. */
  static @Nullable Address addressIfAny(String option, String text) {
    return text.isBlank() ? null : parse(option, text, Address::parse);
  }
}
