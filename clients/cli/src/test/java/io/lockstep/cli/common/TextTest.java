package io.lockstep.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TextTest {
  @Test
  void controlCharacterIsEscapedAtEachPosition() {
    assertEquals("ab", Text.printable("ab"));
    assertEquals("\\nab", Text.printable("\nab"));
    assertEquals("a\\tb", Text.printable("a\tb"));
    assertEquals("ab\\r", Text.printable("ab\r"));
  }

  @Test
  void consecutiveNumbersBecomeRanges() {
    BitSet numbers = new BitSet();
    assertEquals("", Text.ranges(numbers));
    IntStream.of(0, 1, 2, 4, 63, 64, 9999).forEach(numbers::set);
    assertEquals("0-2,4,63-64,9999", Text.ranges(numbers));
  }
}
