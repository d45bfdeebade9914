package io.lockstep.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ShardTimesTest {
  @Test
  void groupIsBalancedOnlyAfterTheMovedShardRunsAgain() {
    ShardTimes times = new ShardTimes(2, 2);
    times.started(0, 0, 10);
    times.started(0, 1, 10);
    assertTrue(times.isBalanced(1));
    assertFalse(times.isBalanced(2));
    times.stopped(0, 1, 100);
    assertFalse(times.isBalanced(2));
    times.started(1, 1, 130);

    assertTrue(times.isBalanced(2));
    assertEquals(130, times.lastStartNanos());
    Histogram gaps = times.takeGaps();
    assertEquals(1, gaps.getTotalCount());
    assertEquals(30, gaps.getMaxValue());
  }
}
