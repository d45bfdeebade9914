package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters of a request. A route reads the parameters that it knows; {@link #finish}
 * then refuses all others. Not thread-safe.
 */
public final class Query {
  private static final int PARAMETERS_MAX = 64;

  /** The greatest integer that every JSON parser reads exactly. */
  public static final long EXACT_MAX = (1L << 53) - 1;

  /** One parameter. Its value is null if it has no equals sign. */
  private static final class Parameter {
    final String name;
    final @Nullable Bytes value;
    boolean read;

    Parameter(String name, @Nullable Bytes value) {
      this.name = name;
      this.value = value;
    }
  }

  private final List<Parameter> parameters;
  private final List<String> knownNames = new ArrayList<>(0);

  private Query(List<Parameter> parameters) {
    this.parameters = parameters;
  }

  /**
   * Parses a query string. {@code raw} is the text after the question mark, or null if there is
   * none.
   */
  public static Query parse(@Nullable String raw) {
    if (raw == null || raw.isEmpty()) {
      return new Query(List.of());
    }
    List<Parameter> parameters = new ArrayList<>(4);
    int from = 0;
    while (from <= raw.length()) {
      int and = raw.indexOf('&', from);
      int end = and < 0 ? raw.length() : and;
      if (end > from) {
        add(parameters, raw, from, end);
      }
      from = end + 1;
    }
    return new Query(parameters);
  }

  private static void add(List<Parameter> parameters, String raw, int from, int end) {
    int equals = raw.indexOf('=', from);
    int nameEnd = equals < 0 || equals > end ? end : equals;
    String name = PercentDecoding.text(PercentDecoding.queryBytes(raw, from, nameEnd));
    for (Parameter earlier : parameters) {
      if (earlier.name.equals(name)) {
        throw new ProblemException(
            ProblemCode.DUPLICATE_PARAMETER, "parameter " + quoted(name) + " is given twice");
      }
    }
    if (parameters.size() == PARAMETERS_MAX) {
      throw new ProblemException(
          Problem.of(ProblemCode.BAD_TARGET, "too many query parameters")
              .with("limit", PARAMETERS_MAX));
    }
    Bytes value = nameEnd == end ? null : PercentDecoding.queryBytes(raw, nameEnd + 1, end);
    parameters.add(new Parameter(name, value));
  }

  /** Whether the request has the parameter. Does not count as reading it. */
  public boolean has(String name) {
    for (Parameter parameter : parameters) {
      if (parameter.name.equals(name)) {
        return true;
      }
    }
    return false;
  }

  /** The value as bytes; null if the parameter is absent. */
  public @Nullable Bytes bytes(String name) {
    Parameter parameter = read(name);
    if (parameter == null) {
      return null;
    }
    return parameter.value == null ? Bytes.EMPTY : parameter.value;
  }

  /** The value as text; null if the parameter is absent. */
  public @Nullable String text(String name) {
    Bytes value = bytes(name);
    return value == null ? null : PercentDecoding.text(value);
  }

  /**
   * The value decoded from base64, in either alphabet, with or without padding; null if the
   * parameter is absent.
   */
  public @Nullable Bytes base64(String name) {
    String text = text(name);
    if (text == null) {
      return null;
    }
    try {
      // An unescaped plus sign in the query was decoded as a space, so restore it.
      return Base64Text.decode(text.replace(' ', '+'));
    } catch (IllegalArgumentException e) {
      throw bad(name, "must be base64");
    }
  }

  /**
   * True for {@code true}, {@code 1}, an empty value, and a parameter without an equals sign. False
   * for {@code false}, {@code 0}, and an absent parameter.
   */
  public boolean flag(String name) {
    String text = text(name);
    if (text == null) {
      return false;
    }
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "", "true", "1" -> true;
      case "false", "0" -> false;
      default ->
          throw bad(
              name,
              "is a flag: write it alone, or with =true or =false; a name belongs in the path");
    };
  }

  /** An integer from {@code min} to {@code max}; {@code absent} if there is none. */
  public long number(String name, long min, long max, long absent) {
    String text = text(name);
    if (text == null) {
      return absent;
    }
    long number = Digits.parse(text);
    if (number < min || number > max) {
      throw bad(name, "must be an integer from " + min + " to " + max);
    }
    return number;
  }

  /** A revision of at least 1; 0 if the parameter is absent. */
  public long revision(String name) {
    return number(name, 1, EXACT_MAX, 0);
  }

  /**
   * Returns the parameters in a canonical form. Two queries have the same form only if they have
   * the same parameters, regardless of order and percent-encoding.
   */
  public String normalized() {
    StringBuilder text = new StringBuilder();
    parameters.stream()
        .sorted(Comparator.comparing(parameter -> parameter.name))
        .forEach(parameter -> {
          Bytes bytes = parameter.value == null ? Bytes.EMPTY : parameter.value;
          String value = new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
          text.append(parameter.name.length()).append(':').append(parameter.name);
          text.append(value.length()).append(':').append(value);
        });
    return text.toString();
  }

  /** Throws if the request has a parameter that the route has not read. */
  public void finish() {
    for (Parameter parameter : parameters) {
      if (!parameter.read) {
        throw new ProblemException(
            Problem.of(
                    ProblemCode.UNKNOWN_PARAMETER,
                    "there is no parameter "
                        + quoted(parameter.name)
                        + " here"
                        + Alternatives.only(knownNames))
                .with("parameter", shortened(parameter.name)));
      }
    }
  }

  private @Nullable Parameter read(String name) {
    if (parameters.isEmpty()) {
      return null;
    }
    knownNames.add(name);
    for (Parameter parameter : parameters) {
      if (parameter.name.equals(name)) {
        parameter.read = true;
        return parameter;
      }
    }
    return null;
  }

  /** The exception for an invalid value. */
  public static ProblemException bad(String name, String error) {
    return new ProblemException(
        Problem.of(ProblemCode.BAD_PARAMETER, "parameter " + quoted(name) + " " + error)
            .with("parameter", name));
  }

  private static String quoted(String name) {
    return "'" + shortened(name) + "'";
  }

  private static String shortened(String name) {
    String text = Utf8.printable(name);
    return text.length() <= 64 ? text : text.substring(0, 64);
  }
}
