package io.lockstep.frontend.connection;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.handler.codec.http2.Http2Exception;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The frames without a response that a connection may send. */
class FrameLimitTest {
  private final FrameLimit limit = new FrameLimit(0);

  @Test
  void eachResponseAllowsAnotherFrame() throws Exception {
    limit.count(FrameLimit.FRAMES_MAX);
    limit.responded();
    limit.count();
    assertThrows(Http2Exception.class, limit::count);
  }

  @Test
  void countBeginsAgainOnlyAfterTheWindow() throws Exception {
    long window = TimeUnit.SECONDS.toNanos(FrameLimit.WINDOW_SECONDS);
    limit.count(FrameLimit.FRAMES_MAX);
    limit.sweep(window);
    limit.count(FrameLimit.FRAMES_MAX);
    limit.sweep(2 * window - 1);
    assertThrows(Http2Exception.class, limit::count);
  }
}
