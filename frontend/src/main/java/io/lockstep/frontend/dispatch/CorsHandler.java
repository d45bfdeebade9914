package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.server.Exchange;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds CORS headers, so that browsers let pages of the configured origins call this API and read
 * its responses and their headers. Without configured origins, responses have no CORS headers.
 */
final class CorsHandler {
  private static final int NO_CONTENT = 204;
  private static final String METHODS = "GET, HEAD, PUT, POST, DELETE";
  private static final String PREFLIGHT_CACHE_SECONDS = "600";

  private final List<String> allowedOrigins;

  CorsHandler(List<String> allowedOrigins) {
    this.allowedOrigins = allowedOrigins;
  }

  /** Adds the CORS headers that every response needs. */
  void addHeaders(Exchange exchange) {
    if (allowedOrigins.isEmpty()) {
      return;
    }
    exchange.response().varies(HttpHeaders.ORIGIN);
    String origin = allowedOrigin(exchange);
    if (origin != null) {
      exchange
          .with(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
          .with(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, HeaderNames.EXPOSED);
      if (exchange.isSecure()) {
        // Without this header a browser sends no client certificate.
        exchange.with(HttpHeaders.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
      }
    }
  }

  /**
   * Responds to a preflight request, in which a browser asks for permission to send another
   * request. Returns false for any other request, and if the origin is not allowed.
   */
  boolean answerPreflight(Exchange exchange) {
    if (!exchange.method().equals("OPTIONS")
        || exchange.header(HttpHeaders.ACCESS_CONTROL_REQUEST_METHOD) == null
        || allowedOrigin(exchange) == null) {
      return false;
    }
    exchange.record().route("OPTIONS");
    exchange.refuseBody();
    String headers = exchange.header(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS);
    if (headers != null) {
      exchange.with(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, headers);
    }
    exchange
        .with(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, METHODS)
        .with(HttpHeaders.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_CACHE_SECONDS)
        .sendEmpty(NO_CONTENT, exchange.serverContext().nodeInfo().revision());
    return true;
  }

  private @Nullable String allowedOrigin(Exchange exchange) {
    String origin = allowedOrigins.isEmpty() ? null : exchange.header(HttpHeaders.ORIGIN);
    return origin != null && allowedOrigins.contains(origin) ? origin : null;
  }
}
