package io.lockstep.frontend.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The body of a stream that its reader pauses. */
class Http2BodyTest implements BodyListener {
  private static final int FRAME_BYTES = 10_000;

  private final StreamLimit limit = new StreamLimit(1, 1, 3 * FRAME_BYTES);
  private final Http2Body body = new Http2Body(limit, this::consume);
  private final List<String> calls = new ArrayList<>();
  private int consumed;

  private void consume(int length) {
    consumed += length;
  }

  /** Takes one chunk at a time. */
  @Override
  public void chunk(Buffer chunk) {
    calls.add(chunk.getString(0, 1));
    body.pause();
  }

  @Override
  public void end() {
    calls.add("end");
  }

  @Override
  public void failed() {
    calls.add("failed");
  }

  private static Buffer frame(String letter) {
    return Buffer.buffer(letter.repeat(FRAME_BYTES));
  }

  @Test
  void pausedBodyKeepsItsOrderAndOpensTheWindowOnlyForDataPassedOn() {
    body.read(this);
    List.of("a", "b", "c").forEach(letter -> assertTrue(body.add(frame(letter))));
    body.end();
    assertEquals(List.of("a"), calls);
    assertEquals(FRAME_BYTES, consumed);
    body.resume();
    body.resume();
    assertEquals(List.of("a", "b", "c"), calls);
    body.resume();
    body.resume();
    assertEquals(List.of("a", "b", "c", "end"), calls);
    assertEquals(3 * FRAME_BYTES, consumed);
  }

  @Test
  void fullLimitAdmitsOnlySmallBodiesUntilDataIsDiscarded() {
    List.of("a", "b", "c").forEach(letter -> assertTrue(body.add(frame(letter))));
    Http2Body other = new Http2Body(limit, _ -> {});
    assertFalse(other.add(frame("d")));
    assertTrue(other.add(Buffer.buffer("small")));
    body.discard();
    assertTrue(other.add(frame("d")));
  }
}
