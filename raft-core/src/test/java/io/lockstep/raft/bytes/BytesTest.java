package io.lockstep.raft.bytes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BytesTest {
  @Test
  void orderIsThatOfUnsignedBytesAtEachLengthAndPosition() {
    byte[] common = new byte[75];
    new SplittableRandom(1).nextBytes(common);
    for (int leftLength = 0; leftLength <= common.length; leftLength++) {
      for (int rightLength = 0; rightLength <= common.length; rightLength++) {
        byte[] left = Arrays.copyOf(common, leftLength);
        byte[] right = Arrays.copyOf(common, rightLength);
        assertOrder(left, right);
        for (int position = leftLength - 1; position >= 0; position--) {
          left[position] ^= (byte) 0x80;
          assertOrder(left, right);
        }
      }
    }
  }

  @Test
  void readerSkipsOnlyTheExpectedBytesWithinItsRange() {
    byte[] encoded = {2, 'a', 'b', 7};
    assertFalse(new ByteReader(encoded, 0, 2).skipBytes(Bytes.utf8("ab")), "cut short");
    ByteReader in = new ByteReader(encoded, 0, encoded.length);
    assertFalse(in.skipBytes(Bytes.utf8("a")));
    assertFalse(in.skipBytes(Bytes.utf8("ac")));
    assertTrue(in.skipBytes(Bytes.utf8("ab")));
    assertEquals(7, in.u8());
    assertFalse(in.skipBytes(Bytes.EMPTY), "at the end");
  }

  private static void assertOrder(byte[] left, byte[] right) {
    assertEquals(
        Integer.signum(Arrays.compareUnsigned(left, right)),
        Integer.signum(Bytes.wrap(left).compareTo(Bytes.wrap(right))),
        () -> Arrays.toString(left) + " and " + Arrays.toString(right));
  }
}
