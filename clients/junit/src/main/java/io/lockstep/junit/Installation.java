package io.lockstep.junit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the program that starts a node. */
final class Installation {
  private Installation() {}

  /** Returns the launcher under {@code home}, else under LOCKSTEP_HOME, else on the PATH. */
  static Path launcher(@Nullable String home, Map<String, String> environment) {
    if (home != null && !home.isBlank()) {
      return launcherUnder(home, "the system property lockstep.home");
    }
    String variable = environment.getOrDefault("LOCKSTEP_HOME", "");
    if (!variable.isBlank()) {
      return launcherUnder(variable, "LOCKSTEP_HOME");
    }
    for (String folder : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      Path candidate = Path.of(folder, "lockstep");
      if (!folder.isEmpty() && isProgram(candidate)) {
        return candidate;
      }
    }
    throw new IllegalStateException(
        "Lockstep's server is not on the PATH: install it, or set LOCKSTEP_HOME or the system"
            + " property lockstep.home to the folder that contains bin/lockstep");
  }

  private static Path launcherUnder(String home, String origin) {
    Path launcher = Path.of(home.strip(), "bin", "lockstep").toAbsolutePath().normalize();
    if (!isProgram(launcher)) {
      throw new IllegalStateException(
          launcher
              + " is not a program: set "
              + origin
              + " to the folder that contains bin/lockstep");
    }
    return launcher;
  }

  private static boolean isProgram(Path file) {
    return Files.isRegularFile(file) && Files.isExecutable(file);
  }
}
