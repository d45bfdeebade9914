package io.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

/** A copy has the values of its original, except for those that the test names. */
class RecordCopyTest {
  private record Range(String name, long min, long max) {
    Range {
      if (min > max) {
        throw new IllegalStateException("min exceeds max");
      }
    }

    long length() {
      return max - min;
    }
  }

  private static final Range RANGE = new Range("a", 1, 2);

  @Test
  void recordChecksTheNewValuesTogether() {
    RecordCopy<Range> copy = RecordCopy.of(RANGE).with(Range::min, 5);
    Throwable refusal = assertThrows(IllegalArgumentException.class, copy::build);
    assertEquals(IllegalStateException.class, refusal.getCause().getClass());
    assertEquals(new Range("a", 5, 6), copy.with(Range::max, 6).build());
  }

  @Test
  void methodThatIsNoAccessorIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> RecordCopy.of(RANGE).with(Range::length, 5));
  }
}
