package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.server.consistency.NumberBook.Draw;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that {@link NumberBook} detects violations. */
class NumberBookTest {
  private final NumberBook book = new NumberBook();

  @Test
  void numbersThatRiseAreFine() {
    book.drawn(new Draw(10, 20, 1, 5));
    book.drawn(new Draw(21, 30, 6, 10));
    book.owns(1, "ann");
    book.owns(2, "bob");
    assertEquals(List.of(), book.violations());
    assertEquals(10, book.highest());
  }

  @Test
  void callsThatOverlapMayBeAnsweredEitherWay() {
    book.drawn(new Draw(10, 30, 6, 10));
    book.drawn(new Draw(20, 40, 1, 5));
    assertEquals(List.of(), book.violations());
  }

  @Test
  void aDecreasingNumberIsFound() {
    book.drawn(new Draw(10, 20, 6, 10));
    book.drawn(new Draw(21, 30, 1, 5));
    assertEquals(1, book.violations().size());
  }

  @Test
  void aNumberWithTwoOwnersIsFound() {
    book.owns(7, "ann");
    book.owns(7, "bob");
    assertEquals(List.of("7 is ann's and bob's"), book.violations());
  }
}
