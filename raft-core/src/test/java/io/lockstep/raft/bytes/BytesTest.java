package io.lockstep.raft.bytes;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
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

  @Test
  void pagedBytesEqualTheWholeOnesAndHaveOnlySmallArrays() {
    Random random = new Random(1);
    for (int length : List.of(PagedBytes.WHOLE_BYTES_MAX + 1, 1 << 20, 2_200_003)) {
      byte[] array = new byte[length];
      random.nextBytes(array);
      Bytes whole = Bytes.wrap(array);
      Bytes paged = whole.paged();
      int border = PagedBytes.PAGE_BYTES;

      assertTrue(paged.pieces().stream().allMatch(piece -> piece.length() <= border));
      assertArrayEquals(array, paged.toArray());
      assertTrue(whole.equals(paged) && paged.equals(whole.paged()));
      assertEquals(whole.hashCode(), paged.hashCode());
      for (int at = border - 9; at <= border; at++) {
        assertEquals(whole.at(at), paged.at(at));
        assertEquals(whole.longAt(at), paged.longAt(at));
        assertTrue(whole.slice(at, length).equals(paged.slice(at, length)));
      }
      assertTrue(paged.compareTo(whole.slice(0, length - 1)) > 0);
      byte[] changed = array.clone();
      changed[length - 2]++;
      assertEquals(length - 2, paged.commonLength(Bytes.wrap(changed), 5));
      assertEquals(
          Integer.signum(Arrays.compareUnsigned(array, changed)),
          Integer.signum(paged.compareTo(Bytes.wrap(changed))));
    }
  }
}
