package io.lockstep.server;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a Java runtime that is new enough for the server. */
final class JavaRuntimes {
  static final int VERSION_MIN = 25;

  private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d{1,4})");

  /** Installers, IDEs and version managers put JDKs here. Relative paths are below the home. */
  private static final List<String> PARENTS =
      List.of(
          "/usr/lib/jvm",
          "/Library/Java/JavaVirtualMachines",
          "/opt/homebrew/opt",
          "/usr/local/opt",
          "Library/Java/JavaVirtualMachines",
          ".sdkman/candidates/java",
          ".jdks",
          ".gradle/jdks",
          ".asdf/installs/java",
          ".local/share/mise/installs/java");

  private JavaRuntimes() {}

  /** Returns the program {@code java}, or throws an IllegalStateException with the remedy. */
  static Path find() {
    Path user = Path.of(System.getProperty("user.home"));
    Path running = Path.of(System.getProperty("java.home"));
    return find(System.getenv(), running, PARENTS.stream().map(user::resolve).toList());
  }

  static Path find(Map<String, String> environment, Path running, List<Path> parents) {
    String named = environment.getOrDefault("LOCKSTEP_JAVA_HOME", "").strip();
    List<Path> homes =
        named.isEmpty() ? candidates(environment, running, parents) : List.of(Path.of(named));
    for (Path folder : homes) {
      for (String inner : List.of("", "Contents/Home", "libexec/openjdk.jdk/Contents/Home")) {
        Path java = folder.resolve(inner).resolve("bin/java");
        if (Files.isExecutable(java) && version(java) >= VERSION_MIN) {
          return java.toAbsolutePath();
        }
      }
    }
    throw new IllegalStateException(
        "the server needs Java %s or newer, and %s: set LOCKSTEP_JAVA_HOME to the folder of one"
            .formatted(VERSION_MIN, named.isEmpty() ? "none was found" : named + " has none"));
  }

  private static List<Path> candidates(
      Map<String, String> environment, Path running, List<Path> parents) {
    List<Path> homes = new ArrayList<>(List.of(running));
    // CI systems name further JDKs in variables such as JAVA_HOME_25_X64.
    for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
      if (variable.getKey().matches("JAVA\\d*_HOME.*") && !variable.getValue().isBlank()) {
        homes.add(Path.of(variable.getValue()));
      }
    }
    for (String folder : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      if (folder.endsWith("/bin") && new File(folder, "java").exists()) {
        homes.add(Path.of(folder, "..").normalize());
      }
    }
    for (Path parent : parents) {
      try (Stream<Path> folders = Files.list(parent)) {
        folders.sorted().forEach(homes::add);
      } catch (IOException ignored) {
        // This machine has no such folder.
      }
    }
    return homes;
  }

  private static int version(Path java) {
    try {
      Matcher version =
          VERSION.matcher(Files.readString(java.toRealPath().resolveSibling("../release")));
      return version.find() ? Integer.parseInt(version.group(1)) : 0;
    } catch (IOException noRuntime) {
      return 0;
    }
  }
}
