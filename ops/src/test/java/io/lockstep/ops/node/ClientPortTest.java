package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ClientPortTest {
  @Test
  void halfOfTheProcessorsServeClients() {
    assertEquals(1, ClientPort.loopsFor(1));
    assertEquals(1, ClientPort.loopsFor(2));
    assertEquals(2, ClientPort.loopsFor(4));
    assertEquals(8, ClientPort.loopsFor(64));
  }
}
