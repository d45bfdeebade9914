package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;

/** {@code lockstep version} in a package without the server, which otherwise has this command. */
final class Version {
  static final List<String> NAMES = List.of("version", "--version", "-V");

  private Version() {}

  static String text() throws IOException {
    String version = Version.class.getPackage().getImplementationVersion();
    try (InputStream file = Version.class.getResourceAsStream("commit.txt")) {
      String commit = file == null ? "" : new String(file.readAllBytes(), UTF_8).strip();
      return "Lockstep "
          + Objects.requireNonNullElse(version, "(not packaged)")
          + (commit.isEmpty() ? "" : " (commit " + commit + ")");
    }
  }
}
