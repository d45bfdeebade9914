package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.LockstepException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The test kit names its node in a system property. */
@Isolated
class TestNodeTest {
  @Test
  void laterClientGetsTheTestNodeAndAnEarlierOneFailsWithTheCause() {
    Settings earlier = Settings.builder().buildForProcess();
    System.setProperty("lockstep.testNode", "http://127.0.0.1:1");
    try (Api api = new Api(earlier)) {
      assertEquals(List.of("http://127.0.0.1:1"), Settings.builder().buildForProcess().endpoints());
      assertEquals(
          "not-the-test-node",
          assertThrows(LockstepException.class, () -> new Call(api, Request.get("/livez"))).code());
    } finally {
      System.clearProperty("lockstep.testNode");
    }
  }
}
