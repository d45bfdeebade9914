package io.lockstep.frontend.connection;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the body of an HTTP/2 request to its listener. Holds the data while the stream is paused
 * or has no listener; the client can then send at most one window. Owned by the loop.
 */
final class Http2Body {
  /** Small frames are joined up to this size, so that they need no more memory than large ones. */
  private static final int CHUNK_BYTES = 16 << 10;

  private final StreamLimit limit;
  private final IntConsumer consumed;
  private final ArrayDeque<Buffer> held = new ArrayDeque<>(0);
  private int heldBytes;
  private @Nullable BodyListener listener;
  private boolean paused;
  private boolean delivering;
  private boolean arrived;

  /** Whether the listener gets no more calls. */
  private boolean done;

  /**
   * Creates the body of a new stream.
   *
   * @param consumed receives the number of bytes by which the client's window grows again
   */
  Http2Body(StreamLimit limit, IntConsumer consumed) {
    this.limit = limit;
    this.consumed = consumed;
  }

  /** Takes data from the client. Returns false if the node has no memory to hold it. */
  boolean add(Buffer chunk) {
    BodyListener receiver = listener;
    if (done) {
      consumed.accept(chunk.length());
    } else if (receiver != null && !paused && held.isEmpty()) {
      consumed.accept(chunk.length());
      pass(receiver, chunk);
    } else if (limit.tryHold(chunk.length(), heldBytes)) {
      heldBytes += chunk.length();
      Buffer last = held.peekLast();
      if (last != null && last.length() + chunk.length() <= CHUNK_BYTES) {
        last.appendBuffer(chunk);
      } else {
        held.add(chunk);
      }
    } else {
      return false;
    }
    return true;
  }

  /** Records that the client has sent everything. */
  void end() {
    arrived = true;
    deliver();
  }

  boolean isPending() {
    return !arrived || !held.isEmpty();
  }

  void read(BodyListener receiver) {
    listener = receiver;
    deliver();
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    deliver();
  }

  /** Drops the data that is held, and all that follows. */
  void discard() {
    done = true;
    listener = null;
    if (heldBytes > 0) {
      held.clear();
      release(heldBytes);
    }
  }

  private void deliver() {
    BodyListener receiver = listener;
    if (receiver == null || delivering) {
      return;
    }
    while (!paused && !held.isEmpty()) {
      Buffer chunk = held.remove();
      release(chunk.length());
      pass(receiver, chunk);
    }
    if (arrived && !paused && !done) {
      done = true;
      receiver.end();
    }
  }

  /** Calls the listener, which may pause and resume without being called again meanwhile. */
  private void pass(BodyListener receiver, Buffer chunk) {
    delivering = true;
    try {
      receiver.chunk(chunk);
    } finally {
      delivering = false;
    }
  }

  private void release(int length) {
    heldBytes -= length;
    limit.release(length);
    consumed.accept(length);
  }
}
