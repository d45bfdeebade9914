package io.lockstep.frontend.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StreamLimitTest {
  private static final int TOTAL = 8;
  private static final int PER_ADDRESS = 2;

  @Test
  void smallHeadersFitWhenLargeOnesHaveUsedAllMemory() {
    int small = 8 << 10;
    int large = 16 << 10;
    StreamLimit limit = new StreamLimit(TOTAL, PER_ADDRESS, 4L * large);
    for (int i = 0; i < 8; i++) {
      assertEquals(i < 4, limit.tryHold(large, 0));
    }
    assertFalse(limit.tryHold(small + 1, 0));
    assertTrue(limit.tryHold(small, 0));
    limit.release(small);
    limit.release(large);
    assertTrue(limit.tryHold(large, 0), "refused headers hold no memory");
  }
}
