package io.lockstep.raft.sim;

import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Searches for planted bugs from seed 1 on, one after the other. Prints the seed and the violated
 * invariant of each.
 */
final class HuntCommand {
  /** The processor time of each thread after which a bug counts as not found. */
  private static final long NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  private final int threads;
  private final PrintStream out;
  private double seconds;
  private double longest;
  private int found;
  private int missed;

  HuntCommand(int threads, PrintStream out) {
    this.threads = threads;
    this.out = out;
  }

  /** Searches for each of {@code bugs} in runs of {@code scenario}. */
  void hunt(Scenario scenario, List<PlantedBug> bugs) {
    for (PlantedBug bug : bugs) {
      Hunt hunt = Hunt.of(scenario, bug, 1, Long.MAX_VALUE, threads, NANOS_MAX);
      seconds += hunt.seconds();
      longest = Math.max(longest, hunt.seconds());
      report(scenario, hunt);
    }
  }

  private void report(Scenario scenario, Hunt hunt) {
    if (hunt.found() == null) {
      missed++;
      out.printf(Locale.ROOT, "%s was not found in %.0f s%n", hunt.bug().name(), hunt.seconds());
      return;
    }
    long seed = Objects.requireNonNull(hunt.found()).seed();
    out.printf(
        Locale.ROOT,
        "%s: seed %d after %.1f s: %s%n",
        hunt.bug().name(),
        seed,
        hunt.seconds(),
        hunt.property());
    RunReport without = scenario.run(seed);
    if (!hunt.violatesRecordedProperty() || !without.passed()) {
      missed++;
      out.println(
          "  recorded: " + hunt.bug().breaks() + "; without the bug: " + without.violation());
    } else {
      found++;
    }
  }

  /** Prints the totals. Returns the exit status. */
  int end() {
    out.printf(
        Locale.ROOT,
        "%d bugs found, %d not, in %.1f s of processor time, the longest in %.1f s; commit %s%n",
        found,
        missed,
        seconds,
        longest,
        System.getProperty("lockstep.commit", "not known"));
    return missed == 0 ? 0 : 1;
  }
}
