package io.lockstep.frontend.server;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the id of a request. Uses the {@code Request-Id} header if it is valid, otherwise the
 * trace id. Without either, generates an id.
 */
final class RequestIds {
  private static final int LENGTH_MAX = 64;
  private static final int RADIX = 36;

  private RequestIds() {}

  /**
   * Returns the id of a request.
   *
   * @param given the header Request-Id; null for none
   * @param traceId the id of the trace that the request belongs to; null for none
   */
  static String of(@Nullable String given, @Nullable String traceId, ServerContext parts) {
    if (given != null && isValid(given)) {
      return given;
    }
    if (traceId != null) {
      return traceId;
    }
    return parts.idPrefix() + Long.toString(parts.ids().incrementAndGet(), RADIX);
  }

  private static boolean isValid(String text) {
    if (text.isEmpty() || text.length() > LENGTH_MAX) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean letterOrDigit = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9';
      if (!letterOrDigit && c != '-' && c != '_' && c != '.') {
        return false;
      }
    }
    return true;
  }
}
