package io.lockstep.kv.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.raft.bytes.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class DelimiterTest {
  @Test
  void searchAgreesWithIndexOf() {
    for (int pattern = 2; pattern < 64; pattern++) {
      String text = Integer.toBinaryString(pattern).substring(1);
      Delimiter delimiter = new Delimiter(Bytes.utf8(text));
      for (int number = 1; number < 1_024; number++) {
        String key = Integer.toBinaryString(number);
        int at = key.indexOf(text, 1);
        assertEquals(
            at < 0 ? null : Bytes.utf8(key.substring(0, at + text.length())),
            delimiter.commonPrefix(Bytes.utf8(key), Bytes.utf8("1")));
      }
    }
  }

  /** A quadratic search would compare 10^12 bytes. */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void delimiterThatAlmostMatchesEverywhereTakesLinearTime() {
    Delimiter delimiter = new Delimiter(Bytes.utf8("a".repeat(1_000_000) + "b"));
    assertNull(delimiter.commonPrefix(Bytes.utf8("a".repeat(2_000_000)), Bytes.EMPTY));
  }
}
