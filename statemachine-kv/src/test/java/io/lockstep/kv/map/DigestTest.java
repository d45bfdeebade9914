package io.lockstep.kv.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.bytes.Bytes;
import org.junit.jupiter.api.Test;

class DigestTest {
  /** Members of different versions compare their digests, so the algorithm must never change. */
  @Test
  void bytesCountAsTheirLengthAndAsNumbersWithTheMostSignificantByteFirst() {
    byte[] bytes = {-1, 2, 3, 4, 5, 6, 7, 8, -9, 10};
    assertEquals(
        new Digest(1).add(10).add(0xff02030405060708L).add(0xf70aL).value(),
        new Digest(1).add(Bytes.wrap(bytes)).value());
    assertEquals(
        new Digest(1).add(8).add(0xff02030405060708L).add(0).value(),
        new Digest(1).add(Bytes.copyOf(bytes, 0, 8)).value());
    assertEquals(new Digest(1).add(0).add(0).value(), new Digest(1).add(Bytes.EMPTY).value());
  }

  @Test
  void pagesDoNotChangeTheHash() {
    Bytes whole = Bytes.utf8("abc".repeat(100_001));
    assertEquals(new Digest(1).add(whole).value(), new Digest(1).add(whole.paged()).value());
  }
}
