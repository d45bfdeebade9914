package io.lockstep.raft.sim;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs new seeds for a given time: one in eight in each further scenario, the others in the first.
 * Prints the progress once a minute, and each violation at once with the command that reproduces
 * it.
 */
final class NightRun {
  private static final int FURTHER_SCENARIO_EVERY = 8;
  private static final int VIOLATIONS_MAX = 20;
  private static final int EVENTS_WAITING_MAX = 1_000;

  private final List<Scenario> scenarios;
  private final int threads;
  private final long progressNanos;
  private final PrintStream out;
  private final BlockingQueue<WorkerEvent> workerEvents =
      new ArrayBlockingQueue<>(EVENTS_WAITING_MAX);
  private final FaultTally faults = new FaultTally();
  private final long[] runs;
  private long events;
  private long operations;
  private long processorNanos;
  private final List<String> violations = new ArrayList<>();
  private long beginNanos;
  private volatile boolean over;

  /** Creates a run of at most eight {@code scenarios}. */
  NightRun(List<Scenario> scenarios, int threads, long progressNanos, PrintStream out) {
    this.scenarios = scenarios;
    this.threads = threads;
    this.progressNanos = progressNanos;
    this.out = out;
    runs = new long[scenarios.size()];
  }

  private sealed interface WorkerEvent {
    /** A finished run and its processor time. {@code described} is null if it passed. */
    record Finished(int scenario, RunReport report, long nanos, @Nullable String described)
        implements WorkerEvent {}

    /** Signals that a worker has no further runs. */
    record Ended() implements WorkerEvent {}
  }

  /**
   * Runs the seeds from {@code first} to {@code last}, or as many as the time allows.
   *
   * @return the exit status
   */
  int run(long first, long last, long nanos) throws InterruptedException {
    out.printf(Locale.ROOT, "seeds from %d on, commit %s%n", first, commit());
    beginNanos = System.nanoTime();
    AtomicLong next = new AtomicLong(first);
    for (int i = 0; i < threads; i++) {
      Thread.ofPlatform().name("night").start(() -> work(next, last, beginNanos + nanos));
    }
    long progressAt = beginNanos + progressNanos;
    int working = threads;
    while (working > 0) {
      WorkerEvent event = workerEvents.poll(progressAt - System.nanoTime(), TimeUnit.NANOSECONDS);
      switch (event) {
        case WorkerEvent.Finished finished -> add(finished);
        case WorkerEvent.Ended _ -> working--;
        case null -> {
          progress("");
          progressAt += progressNanos;
        }
      }
    }
    progress("in all: ");
    return violations.isEmpty() ? 0 : 1;
  }

  private static String commit() {
    return System.getProperty("lockstep.commit", "not known");
  }

  private void work(AtomicLong next, long last, long endNanos) {
    try {
      long seed = next.getAndIncrement();
      while (seed <= last && !over && System.nanoTime() - endNanos < 0) {
        int further = (int) (seed % FURTHER_SCENARIO_EVERY) + 1;
        int scenarioIndex = further < scenarios.size() ? further : 0;
        Scenario scenario = scenarios.get(scenarioIndex);
        long begin = ProcessorTime.nanos();
        RunReport report = scenario.run(seed);
        long taken = ProcessorTime.nanos() - begin;
        String described = report.passed() ? null : SimSuite.describe(scenario, report);
        workerEvents.put(new WorkerEvent.Finished(scenarioIndex, report, taken, described));
        seed = next.getAndIncrement();
      }
      workerEvents.put(new WorkerEvent.Ended());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void add(WorkerEvent.Finished finished) {
    runs[finished.scenario()]++;
    events += finished.report().events();
    operations += finished.report().operations();
    faults.add(finished.report().faults());
    processorNanos += finished.nanos();
    if (finished.described() != null) {
      violations.add(finished.report().seed() + ": " + finished.report().violation());
      out.println(finished.described());
      over |= violations.size() >= VIOLATIONS_MAX;
    }
  }

  private void progress(String what) {
    double seconds = (System.nanoTime() - beginNanos) / 1e9;
    StringBuilder text = new StringBuilder(what);
    for (int i = 0; i < runs.length; i++) {
      text.append(String.format(Locale.ROOT, "%,d %s, ", runs[i], scenarios.get(i).name()));
    }
    text.append(
        String.format(
            Locale.ROOT,
            "%.1f M events in %.0f s, %.1f M a minute of a core, %,d operations, %d violations; "
                + "faults: %s",
            events / 1e6,
            seconds,
            events / 1e6 * 60 / (processorNanos / 1e9),
            operations,
            violations.size(),
            faults));
    out.println(text);
  }
}
