package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The path and query of a request. They are never normalized: {@code //}, {@code ..} and trailing
 * slashes are part of a name.
 *
 * @param path the path as it was sent, from its first slash to the question mark
 * @param rawQuery the text after the question mark; null for none
 */
public record Target(String path, @Nullable String rawQuery) {
  private static final Pattern SCHEME = Pattern.compile("(?i)https?://");

  /** Splits a request target in origin form or absolute form. */
  public static Target of(String uri) {
    int start = uri.startsWith("/") ? 0 : afterAuthority(uri);
    int mark = uri.indexOf('?', start);
    if (mark < 0) {
      return new Target(uri.substring(start), null);
    }
    return new Target(uri.substring(start, mark), uri.substring(mark + 1));
  }

  /** A copy without the query parameter {@code parameter}. */
  public Target without(String parameter) {
    if (rawQuery == null) {
      return this;
    }
    StringJoiner remaining = new StringJoiner("&");
    for (String parameterText : rawQuery.split("&", -1)) {
      int equals = parameterText.indexOf('=');
      int nameEnd = equals < 0 ? parameterText.length() : equals;
      String name = PercentDecoding.text(PercentDecoding.queryBytes(parameterText, 0, nameEnd));
      if (!name.equals(parameter)) {
        remaining.add(parameterText);
      }
    }
    return new Target(path, remaining.length() == 0 ? null : remaining.toString());
  }

  /**
   * The path and query for use in a response header. Characters that a header cannot contain are
   * percent-encoded. Throws {@link ProblemException} if the target cannot be decoded.
   */
  public String encoded() {
    String whole = rawQuery == null ? path : path + "?" + rawQuery;
    // Only checks that the target can be decoded.
    PercentDecoding.bytes(whole, 0, whole.length());
    StringBuilder encoded = new StringBuilder(whole.length());
    for (int i = 0; i < whole.length(); i++) {
      char c = whole.charAt(i);
      if (c < 0x7f) {
        encoded.append(c);
      } else {
        encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
      }
    }
    return encoded.toString();
  }

  private static int afterAuthority(String uri) {
    Matcher scheme = SCHEME.matcher(uri);
    int slash = scheme.lookingAt() ? uri.indexOf('/', scheme.end()) : -1;
    if (slash < 0) {
      throw new ProblemException(ProblemCode.BAD_TARGET, "the request target has no path");
    }
    return slash;
  }

  /** Decodes the path between two positions. */
  public Bytes bytes(int from, int end) {
    return PercentDecoding.bytes(path, from, end);
  }

  /** Decodes the path between two positions, as text. */
  public String text(int from, int end) {
    return PercentDecoding.text(path, from, end);
  }
}
