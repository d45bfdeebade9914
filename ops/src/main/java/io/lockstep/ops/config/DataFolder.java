package io.lockstep.ops.config;

import io.lockstep.settings.Setting;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parses the path in {@code --data} and in similar options. Rejects an ambiguous value, because a
 * node with the wrong path would start without its data.
 */
public final class DataFolder {
  private static final Logger LOG = LoggerFactory.getLogger(DataFolder.class);

  /** A path that begins with an unclosed quote, or has a variable that only a shell replaces. */
  private static final Pattern INCOMPLETE = Pattern.compile("^[\"'].*|.*\\$\\w.*");

  private DataFolder() {}

  /** Converts the value of {@code --data} to an absolute path. */
  public static Path named(String text) {
    if (text.isBlank()) {
      throw new IllegalArgumentException(
          "--data is empty: name a folder, or use . for the current one");
    }
    return named("--data", text);
  }

  /** Converts {@code text}, the value of {@code option}, to an absolute path. */
  public static Path named(String option, String text) {
    if (text.startsWith("~")) {
      throw new IllegalArgumentException(
          option
              + ": only a shell replaces ~. Write the whole path instead of '"
              + text
              + "', or ./"
              + text
              + " if that is the name of the folder");
    }
    try {
      return Path.of(text).toAbsolutePath().normalize();
    } catch (InvalidPathException wrong) {
      throw new IllegalArgumentException(option + ": " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Returns the data folder that the environment or a configuration file sets. The first release
   * kept quotes, comments and blanks around a path as a part of the folder's name. If a folder with
   * such a name holds data, the node still uses that folder.
   */
  static String of(Setting setting) {
    String value = setting.value();
    String written = setting.written();
    if (written.equals(value) || !hasData(written)) {
      if (INCOMPLETE.matcher(value).matches() && !hasData(value)) {
        throw new IllegalArgumentException(
            value + " is not a complete path: write it without variables, and close the quotes");
      }
      return value;
    }
    if (hasData(value)) {
      throw new IllegalArgumentException(
          "both '"
              + value
              + "' and '"
              + written
              + "' hold data of a node: move the wrong folder away");
    }
    LOG.warn(
        "the data is in '{}', and not in '{}': stop the node, then rename the first to the second",
        written,
        value);
    return written;
  }

  private static boolean hasData(String folder) {
    try {
      return !folder.isBlank() && Files.exists(Path.of(folder, "format"));
    } catch (InvalidPathException noFolder) {
      return false;
    }
  }
}
