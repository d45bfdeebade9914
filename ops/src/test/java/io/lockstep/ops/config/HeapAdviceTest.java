package io.lockstep.ops.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeapAdviceTest {
  @Test
  void defaultHeapNeedsNoAdviceForTheDefaultQuota() {
    assertEquals(Optional.empty(), HeapAdvice.forNode(512L << 20, 512L << 20));
  }

  @Test
  void nodeNeedsTwiceTheLargerOfStateAndQuota() {
    assertTrue(HeapAdvice.forNode(600L << 20, 0).orElseThrow().contains("heap=1200m"));
    assertTrue(HeapAdvice.forNode(1, 2048L << 20).orElseThrow().contains("heap=4096m"));
  }
}
