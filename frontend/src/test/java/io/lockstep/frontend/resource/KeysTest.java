package io.lockstep.frontend.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class KeysTest {
  private static String next(Bytes last) {
    JsonWriter json = new JsonWriter(0).begin();
    Keys.writeNext(json, last);
    return new String(json.end().toArray(), StandardCharsets.UTF_8);
  }

  @Test
  void cursorIsTextThatClientsSendUnchanged() {
    assertEquals("{\"next\":\"-b64-YSBi\"}", next(Bytes.utf8("a b")));
    assertEquals("{\"next\":\"a/b\"}", next(Bytes.utf8("a/b")));
  }
}
