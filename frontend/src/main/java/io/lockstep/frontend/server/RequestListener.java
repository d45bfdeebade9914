package io.lockstep.frontend.server;

/** Receives the status and duration of each request, on an event loop. Must be fast. */
public interface RequestListener {
  /**
   * Called when the response to a request is complete.
   *
   * @param route one of a small fixed set of names, such as {@code GET /v1/kv}
   * @param nanos the time from the request's headers to the end of the response
   */
  void answered(String route, int status, long nanos);
}
