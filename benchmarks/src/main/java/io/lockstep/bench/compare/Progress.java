package io.lockstep.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Prints the progress of a run, and keeps its failures. */
public class Progress {
  private final Consumer<String> out;
  private final List<String> failures = new ArrayList<>();
  private final long beginNanos = System.nanoTime();

  /** A part of a run. */
  @FunctionalInterface
  public interface Step {
    void run() throws IOException;
  }

  public Progress(Consumer<String> out) {
    this.out = out;
  }

  /** Prints a line after the minutes and seconds that the run has taken so far. */
  public void note(String line) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos);
    out.accept(String.format(Locale.ROOT, "%2d:%02d %s", seconds / 60, seconds % 60, line));
  }

  /** Runs a step. If it fails, reports why and returns false, so that the run can continue. */
  public boolean attempt(String subject, Step step) {
    try {
      step.run();
      return true;
    } catch (IOException | RuntimeException failed) {
      Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
      failures.add("Not measured: " + subject + ": " + cause);
      out.accept(failures.getLast());
      return false;
    }
  }

  /** A line for each step that failed. */
  public List<String> failures() {
    return List.copyOf(failures);
  }
}
