package io.lockstep.system.harness.hosts;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs short programs of the operating system. */
public final class Commands {
  private Commands() {}

  /** Runs a command that must succeed; returns its output. */
  public static String run(String... command) {
    return runWithInput("", command);
  }

  /** Like {@link #run}, but passes {@code input} to the standard input of the command. */
  static String runWithInput(String input, String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      try (var stdin = process.getOutputStream()) {
        stdin.write(input.getBytes(StandardCharsets.UTF_8));
      }
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(
            String.join(" ", List.of(command)) + "\n" + input + "\nfailed: " + output);
      }
      return output;
    } catch (IOException failed) {
      throw new IllegalStateException(String.join(" ", List.of(command)) + " cannot run", failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }
}
