package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** The conformance suite tests the move itself. */
class MoverTest {
  private static final String TWO = "127.0.0.1:1,127.0.0.1:2";

  @Test
  void clientIsMovableUnlessItKeepsTheOrderOrHasOneAddress() {
    assertTrue(isMovable("", TWO));
    assertFalse(isMovable(" True\r\n", TWO));
    assertFalse(isMovable("false", "127.0.0.1:1"));
    assertThrows(IllegalArgumentException.class, () -> isMovable("never", TWO));
  }

  private static boolean isMovable(String keepOrder, String endpoints) {
    Map<String, String> variables =
        Map.of("LOCKSTEP_KEEP_ORDER", keepOrder, "LOCKSTEP_ENDPOINTS", endpoints);
    try (Api api = new Api(Settings.builder().build(variables))) {
      return api.mover.isMovable();
    }
  }
}
