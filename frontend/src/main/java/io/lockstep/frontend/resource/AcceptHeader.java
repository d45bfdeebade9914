package io.lockstep.frontend.resource;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.Exchange;
import io.vertx.core.http.HttpHeaders;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Chooses the media type of a response from the {@code Accept} header. */
public final class AcceptHeader {
  private static final String ANYTHING = "*/*";

  private AcceptHeader() {}

  /** Throws unless the client accepts JSON. */
  public static void json(Exchange exchange) {
    only(exchange, "application/json");
  }

  /** Throws unless the client accepts {@code type}. */
  public static void only(Exchange exchange, String type) {
    String accept = exchange.list(HttpHeaders.ACCEPT);
    if (accept != null && !accept.equals(ANYTHING) && quality(accept, type) <= 0) {
      throw notAcceptable(type);
    }
  }

  /**
   * Whether the client prefers the media type {@code second} to {@code first}. Throws if it accepts
   * neither.
   */
  public static boolean prefersSecond(@Nullable String accept, String first, String second) {
    if (accept == null || accept.equals(ANYTHING)) {
      return false;
    }
    int firstQuality = quality(accept, first);
    int secondQuality = quality(accept, second);
    if (firstQuality <= 0 && secondQuality <= 0) {
      throw notAcceptable(first + " or " + second);
    }
    return secondQuality > firstQuality;
  }

  private static ProblemException notAcceptable(String types) {
    return new ProblemException(
        Problem.of(ProblemCode.NOT_ACCEPTABLE, "the response is available only as " + types));
  }

  /** The preference for {@code type} in thousandths; 0 if the client does not accept it. */
  private static int quality(String accept, String type) {
    int bestPrecision = -1;
    int bestQuality = 0;
    for (String range : accept.toLowerCase(Locale.ROOT).split(",", -1)) {
      String[] parts = range.split(";", -1);
      int precision = precision(parts[0].trim(), type);
      if (precision > bestPrecision) {
        bestPrecision = precision;
        bestQuality = weight(parts);
      }
    }
    return bestQuality;
  }

  /**
   * How precisely a media range matches {@code type}; negative if it does not match. The quality of
   * the most precise range applies.
   */
  private static int precision(String range, String type) {
    if (range.equals(type)) {
      return 2;
    }
    if (range.endsWith("/*") && type.startsWith(range.substring(0, range.length() - 1))) {
      return 1;
    }
    return range.equals(ANYTHING) ? 0 : -1;
  }

  private static int weight(String[] parts) {
    for (int i = 1; i < parts.length; i++) {
      String parameter = parts[i].trim();
      if (parameter.startsWith("q=")) {
        try {
          return (int) Math.round(Double.parseDouble(parameter.substring(2)) * 1_000);
        } catch (NumberFormatException e) {
          return 0;
        }
      }
    }
    return 1_000;
  }
}
