package io.lockstep.http.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.KvView;
import io.lockstep.kv.TestMachine;
import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class KeysTest {
  private static String next(KvView view, Bytes last) {
    JsonWriter json = new JsonWriter(0).begin();
    Keys.writeNext(json, view, last);
    return new String(json.end().toArray(), StandardCharsets.UTF_8);
  }

  /**
   * A member that runs the first release would mistake an encoded cursor for a key, and restart the
   * range.
   */
  @Test
  void cursorIsAKeyAtTheFirstLevel() {
    KvView view = new TestMachine().view();
    assertEquals("{\"next\":\"a b\"}", next(view, Bytes.utf8("a b")));
    assertEquals("{\"next_b64\":\"_w\"}", next(view, Bytes.wrap(new byte[] {-1})));
  }

  @Test
  void cursorIsTextThatClientsSendUnchangedFromTheSecondLevelOn() {
    KvView view = TestMachine.newest().view();
    assertEquals("{\"next\":\"-b64-YSBi\"}", next(view, Bytes.utf8("a b")));
    assertEquals("{\"next\":\"a/b\"}", next(view, Bytes.utf8("a/b")));
  }
}
