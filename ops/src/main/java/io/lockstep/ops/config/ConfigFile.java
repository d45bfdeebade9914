package io.lockstep.ops.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads a configuration file: lines of {@code name=value} in the syntax of {@link Properties}, in
 * UTF-8. Every error message names the file, the line and the cause.
 */
final class ConfigFile {
  private static final Pattern LINE_END = Pattern.compile("\r\n|\r|\n");
  private static final Pattern COMMENT_OR_EMPTY = Pattern.compile("[ \t\f]*([#!].*)?");

  /** A line that ends with an odd number of backslashes. The next line continues it. */
  private static final Pattern CONTINUED = Pattern.compile("(.*[^\\\\])?(\\\\\\\\)*\\\\");

  /** Detects UTF-16 by its byte order mark or a zero byte. The input must be decoded as Latin-1. */
  private static final Pattern UTF_16 = Pattern.compile("^(\u00FE\u00FF|\u00FF\u00FE)|\0");

  private final String path;
  private final OptionNames names;
  private final Map<String, Setting> settings = new TreeMap<>();

  private ConfigFile(String path, OptionNames names) {
    this.path = path;
    this.names = names;
  }

  /** The settings in the file, by option name. */
  static Map<String, Setting> read(String path, OptionNames names) {
    ConfigFile file = new ConfigFile(path, names);
    file.readLines(file.text());
    return file.settings;
  }

  private String text() {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(Path.of(path));
    } catch (NoSuchFileException missing) {
      throw new IllegalArgumentException("there is no configuration file " + path, missing);
    } catch (IOException unreadable) {
      String cause = ErrorMessage.of(unreadable);
      throw new IllegalArgumentException(
          "configuration file " + (cause.startsWith(path) ? cause : path + ": " + cause),
          unreadable);
    }
    if (UTF_16.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).find()) {
      throw wrong(1, "the file is encoded as UTF-16: save it as UTF-8");
    }
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    boolean malformed = decoder.decode(in, out, true).isError();
    String text = out.flip().toString();
    if (malformed) {
      // The text ends before the first malformed byte.
      int line = LINE_END.split(text, -1).length;
      throw wrong(line, "the file is not encoded as UTF-8 (it may be Latin-1): save it as UTF-8");
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  private void readLines(String text) {
    String[] lines = LINE_END.split(text, -1);
    for (int i = 0; i < lines.length; i++) {
      int number = i + 1;
      StringBuilder logicalLine = new StringBuilder(lines[i]);
      if (!COMMENT_OR_EMPTY.matcher(lines[i]).matches()) {
        while (CONTINUED.matcher(lines[i]).matches() && i + 1 < lines.length) {
          logicalLine.append('\n').append(lines[++i]);
        }
        readLine(number, logicalLine.toString());
      }
    }
  }

  private void readLine(int number, String line) {
    Properties parsed = new Properties();
    try {
      parsed.load(new StringReader(line));
    } catch (IOException | IllegalArgumentException malformed) {
      throw wrong(number, "\\u begins a Unicode escape: write \\\\ for a backslash");
    }
    for (String written : parsed.stringPropertyNames()) {
      String name = names.plain(written);
      if (!names.known().contains(name)) {
        String nearest = NearestWord.among(names.known(), name);
        throw wrong(
            number,
            "'"
                + written
                + "' is not an option"
                + (nearest == null
                    ? "; there are " + String.join(", ", names.known())
                    : "; did you mean '" + nearest + "'?"));
      }
      Setting setting = new Setting(parsed.getProperty(written), path + ", line " + number);
      Setting before = settings.putIfAbsent(name, setting);
      if (before != null && !before.value().equals(setting.value())) {
        throw wrong(
            number, "'" + name + "' is given twice, with another value in " + before.origin());
      }
    }
  }

  private IllegalArgumentException wrong(int line, String cause) {
    return new IllegalArgumentException(path + ", line " + line + ": " + cause);
  }
}
