package io.lockstep.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The text for a set of shards. */
class TextTest {
  @Test
  void consecutiveNumbersBecomeRanges() {
    BitSet numbers = new BitSet();
    assertEquals("", Text.ranges(numbers));
    IntStream.of(0, 1, 2, 4, 63, 64, 9999).forEach(numbers::set);
    assertEquals("0-2,4,63-64,9999", Text.ranges(numbers));
  }
}
