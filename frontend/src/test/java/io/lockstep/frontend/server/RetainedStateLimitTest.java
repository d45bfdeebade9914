package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RetainedStateLimitTest {
  @Test
  void userWithAQuotaLeavesASlotForAnother() {
    RetainedStateLimit limit = new RetainedStateLimit();

    assertEquals(0, limit.tryRetain("greedy", true));
    assertEquals(RetainedStateLimit.NONE, limit.tryRetain("greedy", true));
    assertEquals(1, limit.tryRetain("modest", true));
    assertEquals(RetainedStateLimit.NONE, limit.tryRetain("third", false));
    limit.release(0);
    assertEquals(0, limit.tryRetain("modest", false));
  }
}
