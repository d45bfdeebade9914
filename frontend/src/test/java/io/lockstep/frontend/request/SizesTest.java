package io.lockstep.frontend.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class SizesTest {
  @Test
  void everySpellingOfASizeIsParsed() {
    for (String text : List.of("256MB", "256 MiB", "256m", "0.25g", "262144K", "268435456b")) {
      assertEquals(268_435_456, Sizes.bytes(text), text);
    }
    assertEquals(1L << 40, Sizes.bytes("1TB"));
  }

  @Test
  void invalidSizeIsRefused() {
    for (String text : List.of("", "256", "-1m", "1,5g", "0.3b", "9999999999t", "1 mile")) {
      assertThrows(IllegalArgumentException.class, () -> Sizes.bytes(text), text);
    }
  }
}
