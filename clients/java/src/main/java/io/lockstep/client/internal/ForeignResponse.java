package io.lockstep.client.internal;

import io.lockstep.client.Json;
import java.net.ProtocolException;
import java.util.List;

/**
 * A response that did not come from a node, but from a proxy or another server. It says nothing
 * about the outcome, because the proxy may have passed the request on.
 */
final class ForeignResponse extends ProtocolException {
  private static final long serialVersionUID = 1;

  /** These fields show a node behind a proxy that hides its headers. */
  private static final List<String> FIELDS = List.of("revision", "mod_revision", "ttl_ms");

  final transient Response response;

  ForeignResponse(Response response) {
    super("status " + response.status() + ", but not from Lockstep");
    this.response = response;
  }

  static boolean hasHeadersOfNode(ResponseStream head) {
    return (head.header("Lockstep-Node").isPresent()
            || head.header("Lockstep-Revision").isPresent())
        && head.header("Content-Encoding").orElse("identity").equalsIgnoreCase("identity");
  }

  /** Returns a successful response, unless it is foreign. */
  static Response requireSuccess(Response response) throws ForeignResponse {
    if (!hasHeadersOfNode(response.head)) {
      Json body = parse(response);
      if (FIELDS.stream().noneMatch(field -> body.get(field).toString().matches("\\d+"))) {
        throw new ForeignResponse(response);
      }
    }
    return response;
  }

  /** Returns the body of an error response, unless it is foreign. */
  static Json requireProblem(Response response) throws ForeignResponse {
    Json problem = parse(response);
    if (!problem.get("code").isText()
        || !(hasHeadersOfNode(response.head) || problem.get("outcome").isText())) {
      throw new ForeignResponse(response);
    }
    return problem;
  }

  /** A node's 503 for {@code /readyz} is its only error without a code. */
  static boolean isNotReady(Response response) {
    return hasHeadersOfNode(response.head) && !parse(response).get("code").isText();
  }

  private static Json parse(Response response) {
    try {
      Json body = Json.parse(response.body());
      return body.isObject() ? body : Json.NULL;
    } catch (IllegalArgumentException e) {
      return Json.NULL;
    }
  }
}
