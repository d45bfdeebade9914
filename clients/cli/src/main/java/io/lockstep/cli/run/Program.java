package io.lockstep.cli.run;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The user's command, which the launcher starts. */
final class Program {
  static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  private final List<String> words;
  private final Map<String, String> environment;

  Program(List<String> words, Map<String, String> environment) {
    this.words = words;
    this.environment = environment;
  }

  /** Whether a shell gives this exit status for a program that it cannot start. */
  static boolean isStartFailure(int status) {
    return status == NOT_EXECUTABLE || status == NOT_FOUND;
  }

  /** Describes an exit status other than 0. */
  static String describeFailure(int status) {
    return "exit status "
        + status
        + switch (status) {
          case NOT_EXECUTABLE -> ": a program is not executable";
          case NOT_FOUND -> ": a program was not found";
          default -> "";
        };
  }

  /** Fails as a shell would if the program cannot run, so that it need not wait for a grant. */
  void requireExecutable() {
    String name = words.get(0);
    String path = environment.get("PATH");
    if (!CallerBytes.isAscii(name) || path == null || !CallerBytes.isAscii(path)) {
      return; // Java may be unable to name the file; the shell reports the error at the start.
    }
    List<File> files =
        name.contains("/")
            ? List.of(new File(name))
            : Arrays.stream(path.split(":", -1))
                .map(folder -> new File(folder.isEmpty() ? "." : folder, name))
                .filter(File::isFile)
                .toList();
    if (files.stream().noneMatch(File::exists)) {
      String remedy =
          name.contains(" ")
              ? "give each word as an argument, or use -- sh -c 'COMMAND'"
              : "check its name and the PATH";
      throw new CommandException(NOT_FOUND, "command '" + name + "' not found: " + remedy);
    }
    if (files.stream().noneMatch(file -> file.isFile() && file.canExecute())) {
      throw new CommandException(
          NOT_EXECUTABLE, "'" + name + "' is not an executable file: check its permissions");
    }
  }
}
