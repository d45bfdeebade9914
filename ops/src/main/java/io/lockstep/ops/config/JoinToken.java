package io.lockstep.ops.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the file of {@code --join-token-file}. No error message contains a part of the token. */
public final class JoinToken {
  /** The name of the option. */
  public static final String OPTION = "--join-token-file";

  /** A node accepts 16 KiB of headers in all. */
  private static final int BYTES_MAX = 12 << 10;

  /** A token of the cluster, or a JSON Web Token. */
  private static final Pattern TOKEN =
      Pattern.compile("lockstep_\\p{XDigit}{16}_[\\w-]{43}|eyJ[\\w=-]+\\.[\\w=-]+\\.[\\w=-]+");

  private static final Pattern IN_JSON = Pattern.compile("\"token\"\\s*:\\s*\"([^\"]*)\"");
  private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");
  private static final Pattern SCHEME = Pattern.compile("(?i)^(authorization:\\h*)?bearer\\h+");

  private JoinToken() {}

  /** Parses the value of the option. */
  public static Path file(String text) {
    if (TOKEN.matcher(text).find()) {
      throw new IllegalArgumentException(
          OPTION + " takes the path of a file, not the auth token itself: write it to a file");
    }
    return DataFolder.named(OPTION, text);
  }

  /**
   * Returns the token in {@code file}. The file may also hold the JSON response that issued the
   * token, or an {@code Authorization} header.
   */
  public static String read(Path file) throws StartupException {
    String text = text(file).replaceAll("[\\p{Z}\\uFEFF\\u200B]", " ").strip();
    if (text.startsWith("{") && !text.contains("\0")) {
      Matcher field = IN_JSON.matcher(text);
      if (!field.find()) {
        throw refused(
            file, "holds JSON without the field \"token\": check that the auth token was issued");
      }
      text = field.group(1);
    }
    Matcher quoted = QUOTED.matcher(text);
    String token = SCHEME.matcher(quoted.matches() ? quoted.group(2) : text).replaceFirst("");
    if (!TOKEN.matcher(token).matches()) {
      throw refused(file, fault(token));
    }
    return token;
  }

  private static String text(Path file) throws StartupException {
    if (Files.isDirectory(file)) {
      throw refused(file, "is a folder: name the file in it that holds the auth token");
    }
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (IOException unreadable) {
      throw new StartupException(
          ExitCode.USAGE, OPTION + ": cannot read " + ErrorMessage.of(unreadable), unreadable);
    }
    if (bytes.length > BYTES_MAX) {
      throw refused(file, "has more than " + BYTES_MAX + " bytes, too many for an auth token");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static String fault(String text) {
    if (text.isEmpty()) {
      return "is empty: write the auth token to it";
    }
    if (text.startsWith("-----BEGIN")) {
      return "holds a certificate or a key, not an auth token: certificates belong in --tls";
    }
    if (!text.matches("[ -~\\s]*")) {
      return "holds characters that no auth token has: save it as plain text in UTF-8";
    }
    if (text.lines().count() > 1) {
      return "has more than one line: write only the auth token to it, without line breaks";
    }
    if (TOKEN.matcher(text).find() && !text.matches("(lockstep_|eyJ)[\\w.=-]*")) {
      return "holds other text beside the auth token: write only the auth token to it";
    }
    return text.startsWith("lockstep_") || text.startsWith("eyJ")
        ? "holds an auth token that is cut off or changed: copy it again"
        : "holds no auth token: an auth token begins with lockstep_, or is a JSON Web Token";
  }

  private static StartupException refused(Path file, String cause) {
    return new StartupException(ExitCode.USAGE, OPTION + ": " + file + " " + cause);
  }
}
