package io.lockstep.system.clients.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import org.junit.jupiter.api.Test;

class LockstepNodeIT {
  @Test
  void nodeIsReadyWithoutWaitingForAVetoAndGoneAfterClose() throws IOException {
    LockstepNode node = LockstepNode.start();
    try (node) {
      assertEquals(200, status(node));
      assertFalse(node.log().contains("for members of an existing cluster"), "waited for a veto");
    }
    assertThrows(ConnectException.class, () -> status(node));
    node.close();
  }

  @Test
  void failedStartShowsTheLogOfTheNode() {
    String message =
        assertThrows(IllegalStateException.class, () -> LockstepNode.start("--jurnal=file"))
            .getMessage();

    assertTrue(message.contains("--jurnal"), message);
  }

  private static int status(LockstepNode node) throws IOException {
    URI uri = URI.create(node.endpoint() + "/v1/kv/?prefix");
    return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
  }
}
