package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No character takes the place of a byte on its way to a write. */
class TextUpdateTest {
  private final ScriptedNode node = new ScriptedNode();
  private final Client client = new Client(node.settings().build(Map.of()));

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  private void store(String value) {
    String revisions = "'revision':2,'create_revision':1,'mod_revision':1,'version':1";
    node.script = _ -> Reply.ok("{'key':'a'," + value + "," + revisions + "}");
  }

  @Test
  void updateWithTextRefusesALatin1ValueAndNamesTheFormForBytes() {
    store("'value_base64':'9g=='");

    String message =
        assertThrows(IllegalStateException.class, () -> client.kv().update("a", old -> old + "!"))
            .getMessage();

    assertTrue(message.contains("Bytes.of(key)"), message);
    assertEquals(List.of("GET /v1/kv/a?consistency=linearizable"), node.lines());
  }

  @Test
  void updateWithTextKeepsAStoredReplacementCharacter() {
    store("'value':'\uFFFD'");

    client.kv().update("a", old -> old.orElseThrow() + "!");

    assertEquals("\uFFFD!", node.seen.getLast().body());
  }

  @Test
  void jsonWithHalfOfASurrogatePairIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> Json.parse("\"\uD800\""));
  }
}
