package io.lockstep.bench.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FieldReaderTest {
  @Test
  void fieldsOfLinesInPiecesAreFoundOnce() {
    String lines = "{\"value\":\"a\",\"key\":\"k\"}\n{\"x\":1}\n{\"value\":\"b\"}\n";
    for (int size = 1; size <= lines.length(); size++) {
      List<String> found = new ArrayList<>();
      FieldReader reader = new FieldReader("value", found::add);
      for (int at = 0; at < lines.length(); at += size) {
        reader.handle(Buffer.buffer(lines.substring(at, Math.min(lines.length(), at + size))));
      }
      assertEquals(List.of("a", "b"), found, "pieces of " + size);
    }
  }
}
