package io.lockstep.frontend.connection;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.concurrent.TimeUnit;

/**
 * Limits the frames of one HTTP/2 connection that lead to no response: resets, pings, settings and
 * the like. Each part of a response that the client takes allows one more such frame, because busy
 * gRPC clients measure the bandwidth with pings, and end their streams with resets.
 */
final class FrameLimit {
  static final int FRAMES_MAX = 30_000;
  static final int WINDOW_SECONDS = 10;

  private int frames;
  private long windowStartNanos;

  FrameLimit(long nowNanos) {
    this.windowStartNanos = nowNanos;
  }

  /** Counts a frame. Throws an error that closes the connection if there are too many. */
  void count() throws Http2Exception {
    count(1);
  }

  /** Counts a frame that causes as much work as {@code weight} others. */
  void count(int weight) throws Http2Exception {
    frames += weight;
    if (frames > FRAMES_MAX) {
      throw Http2Exception.connectionError(
          Http2Error.ENHANCE_YOUR_CALM,
          "more than %d resets, pings, settings or refused streams in %d s",
          FRAMES_MAX,
          WINDOW_SECONDS);
    }
  }

  /** Records that a part of a response has been sent. */
  void responded() {
    frames = Math.max(0, frames - 1);
  }

  /** Begins a new count if the window has passed. */
  void sweep(long nowNanos) {
    if (nowNanos - windowStartNanos >= TimeUnit.SECONDS.toNanos(WINDOW_SECONDS)) {
      windowStartNanos = nowNanos;
      frames = 0;
    }
  }
}
