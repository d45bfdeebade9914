package io.lockstep.cli.common;

import io.lockstep.settings.Setting;
import io.lockstep.settings.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The file of settings of the command line. */
final class SettingsFile {
  private static final List<String> NAMES =
      List.of("endpoints", "certs", "auth-token-file", "timeout");

  private static final List<String> PATHS = List.of("certs", "auth-token-file");

  private final Path file;
  private final @Nullable String home;
  private final Map<String, Setting> values = new HashMap<>();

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
    try {
      values.putAll(SettingsReader.read(file, NAMES));
    } catch (IOException e) {
      throw CommandException.usage(
          "cannot read the settings in " + file + ": " + Failures.of(e).getMessage());
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
    PATHS.stream().filter(values::containsKey).map(values::get).forEach(this::requireEscapes);
  }

  /** The value of a setting, or null if it is absent or empty. */
  @Nullable String get(String name) {
    Setting setting = values.get(name);
    return setting == null || setting.value().isEmpty() ? null : setting.value();
  }

  /** A relative path starts at the directory of the file, and {@code ~/} at the home directory. */
  @Nullable Path path(String name) {
    String value = get(name);
    return value == null ? null : resolve(value);
  }

  /** Refuses a path that exists only with the characters that the syntax removes. */
  private void requireEscapes(Setting path) {
    String line = path.line();
    if (exists(line.substring(line.indexOf('=') + 1).strip()) && !exists(path.value())) {
      throw CommandException.usage(
          path.origin()
              + ": '"
              + Setting.shown(line)
              + "' loses a part of its path: write \\\\ for a backslash, and put it in quotes");
    }
  }

  private boolean exists(String path) {
    return !path.isEmpty() && Files.exists(resolve(path));
  }

  private Path resolve(String value) {
    return value.startsWith("~/") && home != null
        ? CallerBytes.path(home + value.substring(1))
        : file.resolveSibling(CallerBytes.path(value));
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
