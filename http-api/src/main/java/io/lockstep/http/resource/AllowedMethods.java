package io.lockstep.http.resource;

import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.server.Exchange;
import io.vertx.core.http.HttpHeaders;

/** Refuses HTTP methods that a route does not support. */
public final class AllowedMethods {
  private AllowedMethods() {}

  /** Responds with status 405, and lists {@code allow} as the supported methods. */
  public static void notAllowed(Exchange exchange, String allow) {
    exchange.problem(refusal(exchange, allow));
  }

  private static Problem refusal(Exchange exchange, String allow) {
    exchange.with(HttpHeaders.ALLOW, allow);
    return Problem.of(ProblemCode.METHOD_NOT_ALLOWED, "this route supports only " + allow)
        .with("allow", allow);
  }

  /** Throws unless the method is POST. */
  public static void postOnly(Exchange exchange) {
    if (!exchange.method().equals("POST")) {
      throw new ProblemException(refusal(exchange, "POST"));
    }
  }

  /** Throws unless the request is a GET or HEAD without a body. */
  public static void readOnly(Exchange exchange) {
    String method = exchange.method();
    if (!method.equals("GET") && !method.equals("HEAD")) {
      throw new ProblemException(refusal(exchange, "GET, HEAD"));
    }
    exchange.refuseBody();
  }

  /**
   * Throws unless the request is a GET, HEAD or OPTIONS without a body. HAProxy sends its health
   * checks with OPTIONS by default.
   */
  public static void healthCheck(Exchange exchange) {
    if (!exchange.isRead() && !exchange.method().equals("OPTIONS")) {
      throw new ProblemException(refusal(exchange, "GET, HEAD, OPTIONS"));
    }
    exchange.refuseBody();
  }
}
