package io.lockstep.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The placeholders in the log lines of peer connections. */
class PeerLoggerFormatTest {
  @Test
  void exceptionAsLastValueFillsItsPlaceholder() {
    assertEquals(
        "n1: java.io.IOException: no key",
        PeerLogger.format("{}: {}", "n1", new IOException("no key")));
  }
}
