package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ResourceTrendsTest {
  @Test
  void steadyGrowthIsReported() {
    assertFalse(isLevel(30, 33, 36, 39, 42, 45));
  }

  @Test
  void growthBelowEarlierPeaksIsReported() {
    assertFalse(isLevel(30, 90, 40, 90, 50, 60));
  }

  @Test
  void warmUpAndPeaksAreLevel() {
    assertTrue(isLevel(10, 20, 40, 41, 42, 90));
  }

  private static boolean isLevel(long... threads) {
    ResourceTrends trends = new ResourceTrends();
    for (long count : threads) {
      trends.add(Resource.THREADS, "n1", count);
    }
    return trends.report().held();
  }
}
