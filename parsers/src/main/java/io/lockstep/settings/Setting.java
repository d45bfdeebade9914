package io.lockstep.settings;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of an option in the environment or in a configuration file.
 *
 * @param written the text before quotes and comments are removed
 * @param origin the variable, or the file and line, for messages
 * @param line the line that sets the option, with its name and its escapes
 */
public record Setting(String written, String origin, String line) {
  private static final String CURLY = "\\u2018\\u2019\\u201C\\u201D";
  private static final String INVISIBLE = "[\\p{Z}\\p{Cf}&&[^ ]]";

  /** A character that looks like a plain quote or blank, or like nothing. */
  static final Pattern ODD = Pattern.compile("[" + CURLY + INVISIBLE + "]");

  private static final Pattern ODD_END =
      Pattern.compile("^\\s*" + ODD + "|" + INVISIBLE + "\\s*(#|$)");
  private static final Pattern COMMENT = Pattern.compile("(?s)(^|\\s)#.*");
  private static final Pattern QUOTED = Pattern.compile("(?s)\\s*(\"[^\"]*\"|'[^']*')\\s*(#.*)?");

  /** A sign of a token, a private key, or a URL with a password or a query. */
  private static final Pattern SECRET =
      Pattern.compile("lockstep_\\p{XDigit}{16}|eyJ|PRIVATE KEY|[@?]");

  /** Throws IllegalArgumentException if curly quotes or invisible blanks surround the value. */
  public Setting {
    boolean opensQuote = written.matches("(?s)\\s*[\"'].*");
    String checked = opensQuote ? written : COMMENT.matcher(written).replaceFirst("");
    if (!QUOTED.matcher(written).matches() && ODD_END.matcher(checked).find()) {
      throw new IllegalArgumentException(
          origin
              + ": '"
              + shown(line)
              + "' has a curly quote or an invisible blank around its value: write straight"
              + " quotes, and remove such blanks");
    }
  }

  /** The setting in a variable of the environment. */
  public static Setting ofVariable(String variable, String written) {
    return new Setting(written, variable, variable + "=" + written);
  }

  /** The value without its quotes, surrounding blanks, and the comment after it. */
  public String value() {
    Matcher quoted = QUOTED.matcher(written);
    if (quoted.matches()) {
      return written.substring(quoted.start(1) + 1, quoted.end(1) - 1);
    }
    return COMMENT.matcher(written).replaceFirst("").strip();
  }

  /**
   * Returns a line for a message, with the numbers of curly quotes and invisible characters. Stars
   * replace all other text if the line may have a secret.
   */
  public static String shown(String line) {
    boolean secret = SECRET.matcher(ODD.matcher(line).replaceAll("")).find();
    return ODD.matcher(secret ? line.replaceAll("[^" + ODD + "]+", "***") : line)
        .replaceAll(odd -> "<U+%04X>".formatted(odd.group().codePointAt(0)));
  }
}
