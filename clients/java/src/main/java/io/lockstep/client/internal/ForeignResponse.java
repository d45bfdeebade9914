package io.lockstep.client.internal;

import io.lockstep.client.Json;
import java.net.ProtocolException;

/**
 * A response that did not come from a node, but from a proxy or another server. It says nothing
 * about the outcome, because the proxy may have passed the request on.
 */
final class ForeignResponse extends ProtocolException {
  private static final long serialVersionUID = 1;

  final transient Response response;

  ForeignResponse(Response response) {
    super("status " + response.status() + ", but not from Lockstep");
    this.response = response;
  }

  /** Returns a successful response, unless it is foreign. */
  static Response requireSuccess(Response response) throws ForeignResponse {
    if (!isOfNode(response.head)) {
      throw new ForeignResponse(response);
    }
    return response;
  }

  /** Returns a response of etcd's gateway, unless it is a foreign one to a write. */
  static Response requireOfEtcd(Request request, Response response) throws ForeignResponse {
    if (request.isWriteOfEtcd()) {
      Json body = response.objectOrEmpty();
      if (!(response.status() == 200 ? body.has("header") : body.get("code").isNumber())) {
        throw new ForeignResponse(response);
      }
    }
    return response;
  }

  /** Closes a successful response whose body has not been read, if it is foreign. */
  static void requireStream(ResponseStream stream, long sentAt) throws ForeignResponse {
    if (!isOfNode(stream)) {
      stream.close();
      throw new ForeignResponse(new Response(stream, new byte[0], sentAt));
    }
  }

  /** Returns the body of an error response, unless it is foreign. Only a node names an outcome. */
  static Json requireProblem(Response response) throws ForeignResponse {
    Json problem = response.objectOrEmpty();
    if (!problem.get("code").isText()
        || !(isMarked(response.head) || problem.get("outcome").isText())) {
      throw new ForeignResponse(response);
    }
    return problem;
  }

  /** Returns whether this is a 304 or 307 of a node. They have no body. */
  static boolean isRedirectionOfNode(Response response) {
    return (response.status() == 304 || response.status() == 307) && isMarked(response.head);
  }

  /** A node's 503 for {@code /readyz} is its only error without a code. */
  static boolean isNotReady(Response response) {
    return isOfNode(response.head) && !response.objectOrEmpty().get("code").isText();
  }

  /** Returns whether a node has sent this response, and no proxy has compressed it. */
  static boolean isOfNode(ResponseStream head) {
    return isMarked(head) && !isEncoded(head);
  }

  private static boolean isMarked(ResponseStream head) {
    return head.header("Lockstep-Node").isPresent() || head.header("Lockstep-Revision").isPresent();
  }

  /** The client asks for no coding, and a node uses none. */
  private static boolean isEncoded(ResponseStream head) {
    return !head.header("Content-Encoding").orElse("identity").equalsIgnoreCase("identity");
  }
}
