package io.lockstep.bench.jobs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the processor time and the memory of a process from {@code /proc}. */
final class ProcessCosts {
  /** The unit of times in {@code stat}, on all Linux systems for user programs. */
  private static final double SECONDS_PER_TICK = 0.01;

  private static final Pattern PROPORTIONAL = Pattern.compile("(?m)^Pss:\\s+([0-9]+) kB");

  private ProcessCosts() {}

  /** The user and system time of a process, and of the descendants that it has waited for. */
  static double cpuSeconds(ProcessHandle process) throws IOException {
    return seconds(read(process, "stat"), 14, 17);
  }

  /** The user and system time of the descendants that this process has waited for. */
  static double cpuSecondsOfEndedChildren() throws IOException {
    return seconds(read(ProcessHandle.current(), "stat"), 16, 17);
  }

  /** Adds up a range of the fields of {@code stat}, with the numbers of proc(5). */
  static double seconds(String stat, int first, int last) {
    // The second field is the name in parentheses, which may contain spaces.
    String[] fromThird = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    long ticks = 0;
    for (int field = first; field <= last; field++) {
      ticks += Long.parseLong(fromThird[field - 3]);
    }
    return ticks * SECONDS_PER_TICK;
  }

  /** The proportional set size: a page that N processes share counts 1/N for each. */
  static long pssBytes(ProcessHandle process) throws IOException {
    Matcher size = PROPORTIONAL.matcher(read(process, "smaps_rollup"));
    if (!size.find()) {
      throw new IOException("the process " + process.pid() + " has ended");
    }
    return Long.parseLong(size.group(1)) * 1_024;
  }

  private static String read(ProcessHandle process, String file) throws IOException {
    return Files.readString(Path.of("/proc", Long.toString(process.pid()), file));
  }
}
