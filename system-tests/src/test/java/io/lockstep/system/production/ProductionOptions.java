package io.lockstep.system.production;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code bin/lockstep-faults --production}.
 *
 * @param total for how long to repeat the disturbances, or null to run each once
 */
record ProductionOptions(Settings settings, List<Disturbance> kinds, @Nullable Duration total) {
  static final String USAGE =
      """
      Usage: lockstep-faults --production [OPTIONS]

        --kind KINDS      disturbances, separated by commas (default: each)
        --seconds N       the length of each (default: 15 to 25)
        --minutes N       repeat them for this time, and report on heap, threads, files and disk
        --bandwidth N     MB/s in each direction between two members (default 5)
        --delay-ms N      the delay in each direction between two members (default 1)
        --disk-ms N       the time added to each fsync (default 2)
        --slow-disk-ms N  the same in slow-disks and slow-election (default 1200)
        --home DIR        run this built checkout or unpacked archive

      Prints a report for each disturbance. Ends with status 1 unless all held.
      Kinds:\
      """
          + " "
          + List.of(Disturbance.values());

  /** Throws {@link IllegalArgumentException} with a message for the user. */
  static ProductionOptions parse(List<String> arguments, Path workingDirectory) {
    Map<String, String> values = new LinkedHashMap<>();
    for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
      String name = words.next();
      if (!name.equals("--production")) {
        require(
            name.startsWith("--") && USAGE.contains("  " + name + " "),
            "no option " + name + "; see --production --help");
        require(words.hasNext(), name + " needs a value");
        values.put(name, words.next());
      }
    }
    Path home =
        values.containsKey("--home") ? workingDirectory.resolve(values.get("--home")) : null;
    require(
        home == null || Files.isExecutable(home.resolve("bin/lockstep")),
        "--home: there is no bin/lockstep in " + home);
    Settings usual = Settings.DEFAULT;
    Settings settings =
        new Settings(
            number(values, "--bandwidth", 1_000_000).orElse(usual.bandwidth()),
            time(values, "--delay-ms", TimeUnit.MILLISECONDS).orElse(usual.delay()),
            time(values, "--disk-ms", TimeUnit.MILLISECONDS).orElse(usual.disk()),
            time(values, "--slow-disk-ms", TimeUnit.MILLISECONDS).orElse(usual.slowDisk()),
            time(values, "--seconds", TimeUnit.SECONDS).orElse(null),
            home);
    require(settings.bandwidth() > 0, "--bandwidth must be more than 0");
    List<Disturbance> kinds =
        values.containsKey("--kind")
            ? Stream.of(values.get("--kind").split(",", -1)).map(Disturbance::named).toList()
            : List.of(Disturbance.values());
    Duration total = time(values, "--minutes", TimeUnit.MINUTES).orElse(null);
    require(
        total == null || !kinds.stream().allMatch(Disturbance::restartsNodes),
        "--minutes needs a kind that restarts no node");
    return new ProductionOptions(settings, kinds, total);
  }

  private static Optional<Duration> time(Map<String, String> values, String name, TimeUnit unit) {
    return number(values, name, unit.toNanos(1)).map(Duration::ofNanos);
  }

  private static Optional<Long> number(Map<String, String> values, String name, long factor) {
    String text = values.get(name);
    if (text == null) {
      return Optional.empty();
    }
    require(
        text.matches("[0-9]{1,6}(\\.[0-9]{1,3})?"),
        name + " needs a number such as 2 or 0.5, not '" + text + "'");
    return Optional.of(Math.round(Double.parseDouble(text) * factor));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
