package io.lockstep.http.resource;

import io.lockstep.http.server.Exchange;

/** Serves the paths of one part of the API, such as locks. Called on the exchange's loop. */
public interface Resource {
  /**
   * Responds to a request, now or later. Throws {@code ProblemException} if the request is invalid.
   */
  void serve(Exchange exchange);

  /** Whether every client may read this resource, even without credentials. */
  default boolean isPublic() {
    return false;
  }

  /**
   * The headers that this resource does not support. A write with such a header is refused, because
   * the resource would ignore the header.
   */
  default UnsupportedHeaders unsupportedHeaders() {
    return UnsupportedHeaders.CONDITIONS;
  }
}
