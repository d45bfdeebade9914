package io.lockstep.cli.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The file of settings: lines of {@code name=value}, and comments that begin with {@code #}. */
final class SettingsFile {
  private static final List<String> NAMES =
      List.of("endpoints", "certs", "auth-token-file", "timeout");

  private final Path file;
  private final @Nullable String home;
  private final Map<String, String> values = new HashMap<>();

  private SettingsFile(Path file, @Nullable String home) {
    this.file = file;
    this.home = home;
  }

  /** Reads the file. A file that the user has named must exist; the default one need not. */
  static SettingsFile find(@Nullable Path option, Invocation invocation) {
    Path named = option != null ? option : invocation.path("LOCKSTEP_CLIENT_CONFIG");
    String home = invocation.variable("HOME");
    String config = invocation.variable("XDG_CONFIG_HOME");
    Path usual =
        CallerBytes.path(config != null ? config : home + "/.config")
            .resolve("lockstep/client.properties");
    SettingsFile settings = new SettingsFile(named != null ? named : usual, home);
    if (named != null || ((config != null || home != null) && Files.exists(usual))) {
      settings.read();
    }
    return settings;
  }

  private void read() {
    List<String> lines;
    try {
      lines = SmallFiles.read(file).lines().toList();
    } catch (IOException e) {
      throw CommandException.usage("cannot read the settings: " + Failures.of(e).getMessage());
    }
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        add(line, "line " + (i + 1) + " of " + file);
      }
    }
  }

  private void add(String line, String place) {
    int equals = line.indexOf('=');
    if (equals < 0) {
      throw CommandException.usage(place + " has no '=': write it as name=value");
    }
    String name = line.substring(0, equals).strip().toLowerCase(Locale.ROOT).replace('_', '-');
    if (!NAMES.contains(name)) {
      String remedy =
          Spelling.nearest(name, NAMES)
              .map(nearest -> "did you mean " + nearest + "?")
              .orElse("use " + String.join(", ", NAMES));
      throw CommandException.usage(place + " has the unknown setting '" + name + "': " + remedy);
    }
    if (values.put(name, line.substring(equals + 1).strip()) != null) {
      throw CommandException.usage(place + " repeats the setting " + name + ": remove one of them");
    }
  }

  /** The value of a setting, or null if it is absent or empty. */
  @Nullable String get(String name) {
    String value = values.get(name);
    return value == null || value.isEmpty() ? null : value;
  }

  /** A relative path starts at the directory of the file, and {@code ~/} at the home directory. */
  @Nullable Path path(String name) {
    String value = get(name);
    if (value == null) {
      return null;
    }
    if (value.indexOf('\ufffd') >= 0) {
      throw CommandException.usage(name + " in " + file + " is not UTF-8: save the file as UTF-8");
    }
    return value.startsWith("~/") && home != null
        ? CallerBytes.path(home + value.substring(1))
        : file.resolveSibling(CallerBytes.path(value));
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
