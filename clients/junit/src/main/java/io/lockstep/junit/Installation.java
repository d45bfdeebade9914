package io.lockstep.junit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds an installed server. */
final class Installation {
  private Installation() {}

  /**
   * Returns the launcher under {@code home}, else under LOCKSTEP_HOME, else on the PATH, or null.
   */
  static @Nullable Path launcher(@Nullable String home, Map<String, String> environment) {
    if (home != null && !home.isBlank()) {
      return launcherUnder(home, "the system property lockstep.home");
    }
    String variable = environment.getOrDefault("LOCKSTEP_HOME", "");
    if (!variable.isBlank()) {
      return launcherUnder(variable, "LOCKSTEP_HOME");
    }
    for (String folder : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      Path candidate = Path.of(folder, "lockstep");
      if (!folder.isEmpty() && isProgram(candidate) && !lacksServer(candidate)) {
        return candidate;
      }
    }
    return null;
  }

  /** The package of the command line has a launcher of the same name. */
  private static boolean lacksServer(Path launcher) {
    try {
      Path real = launcher.toRealPath();
      return Files.isDirectory(real.resolveSibling("../lib/cli"))
          && !Files.exists(real.resolveSibling("lockstep-cli"));
    } catch (IOException gone) {
      return true;
    }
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
