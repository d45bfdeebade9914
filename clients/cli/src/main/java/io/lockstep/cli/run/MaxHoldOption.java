package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import java.time.Duration;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --max-hold}. */
final class MaxHoldOption {
  @Option(
      names = "--max-hold",
      paramLabel = "DURATION",
      description =
          "Stop the command after this time, with SIGTERM and 5s later SIGKILL, and exit with 76"
              + " (default: no limit).")
  @Nullable Duration time;

  <B> B addTo(B builder, BiFunction<B, Duration, B> setter) {
    if (time == null) {
      return builder;
    }
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(365)) > 0) {
      throw CommandException.usage(
          "--max-hold is " + Durations.format(time) + ": give 1ms to 365d");
    }
    return setter.apply(builder, time);
  }

  Watchdog start() {
    Duration limit = time;
    long begin = System.nanoTime();
    return () ->
        limit == null || System.nanoTime() - begin < limit.toNanos()
            ? null
            : "it has run for its --max-hold of " + Durations.format(limit);
  }
}
