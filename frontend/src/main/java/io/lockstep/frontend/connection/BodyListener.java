package io.lockstep.frontend.connection;

import io.vertx.core.buffer.Buffer;

/** Receives the body of a request. */
public interface BodyListener {
  /** Receives the next part of the body, which the listener may keep. */
  void chunk(Buffer chunk);

  /** Called when the whole body has arrived. */
  void end();

  /** Called when the body of an HTTP/1.1 request is not well-formed. */
  void failed();
}
