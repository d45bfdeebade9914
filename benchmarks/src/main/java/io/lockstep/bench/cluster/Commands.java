package io.lockstep.bench.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Runs short commands. */
public final class Commands {
  private Commands() {}

  /** Returns the lines that a command prints. Throws unless its exit status is 0. */
  public static List<String> run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return linesOfSuccess(process, process.inputReader(StandardCharsets.UTF_8), command);
  }

  private static List<String> linesOfSuccess(
      Process process, BufferedReader output, String[] command) throws IOException {
    try (output) {
      List<String> lines = output.lines().toList();
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException(String.join(" ", command) + " failed: " + String.join("\n", lines));
      }
      return lines;
    }
  }

  /** Writes the standard output of a command to a file. Throws unless its exit status is 0. */
  public static void runInto(Path file, String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectOutput(file.toFile()).start();
    linesOfSuccess(process, process.errorReader(StandardCharsets.UTF_8), command);
  }
}
