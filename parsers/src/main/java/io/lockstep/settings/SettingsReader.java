package io.lockstep.settings;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads a file of settings: lines of {@code name=value} in the syntax of {@link Properties}. Each
 * error names the file, the line and the cause, and quotes nothing that may be a secret.
 */
public final class SettingsReader {
  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern LINE_END = Pattern.compile("\r\n|\r|\n");
  private static final Pattern COMMENT_OR_EMPTY = Pattern.compile("[ \t\f]*([#!].*)?");

  /** A line that ends with an odd number of backslashes. The next line continues it. */
  private static final Pattern CONTINUED = Pattern.compile("(.*[^\\\\])?(\\\\\\\\)*\\\\");

  private final Path path;
  private final Collection<String> names;
  private final Map<String, Setting> settings = new TreeMap<>();

  private SettingsReader(Path path, Collection<String> names) {
    this.path = path;
    this.names = names;
  }

  /**
   * Returns the settings in the file, by their {@linkplain #plainName plain names}.
   *
   * @param names the names that the file may set
   * @throws IllegalArgumentException if the file has an error
   */
  public static Map<String, Setting> read(Path path, Collection<String> names) throws IOException {
    SettingsReader reader = new SettingsReader(path, names);
    reader.readLines(reader.text());
    return reader.settings;
  }

  /** Normalizes a name that may have capitals, underscores, or the prefix {@code LOCKSTEP_}. */
  public static String plainName(String written) {
    return written.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^(--|lockstep-)", "");
  }

  private String text() throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(path)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    }
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          path + " has more than 1 MiB: check that it is the right file");
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.indexOf('\0') >= 0) {
      throw new IllegalArgumentException(path + " is not text in UTF-8: save it as UTF-8");
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /** Gives each logical line to Properties alone, which reports no lines and no repetitions. */
  private void readLines(String text) throws IOException {
    String[] lines = LINE_END.split(text, -1);
    for (int i = 0; i < lines.length; i++) {
      int number = i + 1;
      StringBuilder logicalLine = new StringBuilder(lines[i]);
      if (!COMMENT_OR_EMPTY.matcher(lines[i]).matches()) {
        while (CONTINUED.matcher(lines[i]).matches() && i + 1 < lines.length) {
          logicalLine.append('\n').append(lines[++i]);
        }
        readLine(number, lines[number - 1], logicalLine.toString());
      }
    }
  }

  private void readLine(int number, String firstLine, String logicalLine) throws IOException {
    Properties parsed = new Properties();
    try {
      parsed.load(new StringReader(logicalLine));
    } catch (IllegalArgumentException malformed) {
      throw wrong(number, "\\u begins a Unicode escape: write \\\\ for a backslash");
    }
    for (String written : parsed.stringPropertyNames()) {
      String name = plainName(written);
      if (!names.contains(name)) {
        throw wrong(number, unknown(written));
      }
      add(number, name, new Setting(parsed.getProperty(written), origin(number), firstLine));
    }
  }

  /** Quotes the name only if it is like that of an option: otherwise it may be a secret. */
  private String unknown(String name) {
    return Spelling.nearest(plainName(Setting.ODD.matcher(name).replaceAll("")), names)
        .map(known ->
            "'" + Setting.shown(name) + "' is not an option; did you mean '" + known + "'?")
        .orElse("the name is not an option; there are " + String.join(", ", names));
  }

  private void add(int number, String name, Setting setting) {
    if (setting.value().indexOf('\uFFFD') >= 0) {
      throw wrong(number, "the file is not encoded as UTF-8 (it may be Latin-1): save it as UTF-8");
    }
    Setting before = settings.putIfAbsent(name, setting);
    if (before != null && !before.value().equals(setting.value())) {
      throw wrong(
          number, "'" + name + "' is given twice, with another value in " + before.origin());
    }
  }

  private String origin(int line) {
    return path + ", line " + line;
  }

  private IllegalArgumentException wrong(int line, String cause) {
    return new IllegalArgumentException(origin(line) + ": " + cause);
  }
}
