package io.lockstep.bench.client;

import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Finds the texts of one JSON field in a stream of lines, which arrives in pieces. */
final class FieldReader implements Handler<Buffer> {
  private final String begin;
  private final Consumer<String> texts;
  private String incompleteLine = "";

  FieldReader(String field, Consumer<String> texts) {
    this.begin = "\"" + field + "\":\"";
    this.texts = texts;
  }

  @Override
  public void handle(Buffer piece) {
    String text = incompleteLine + piece.toString(StandardCharsets.ISO_8859_1);
    int end = text.lastIndexOf('\n') + 1;
    incompleteLine = text.substring(end);
    int at = text.indexOf(begin);
    while (at >= 0 && at < end) {
      int from = at + begin.length();
      int to = text.indexOf('"', from);
      texts.accept(text.substring(from, to));
      at = text.indexOf(begin, to);
    }
  }
}
