package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks that a gap in the acknowledgements is found anywhere in the measured span. */
class AcknowledgementsTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long FROM = System.nanoTime() - 1_000 * SECOND;
  private static final long TO = FROM + 300 * SECOND;

  private final Acknowledgements acknowledged = new Acknowledgements();

  /** Records ten writes a second, each acknowledged after 5 ms. */
  private void write(long fromNanos, long toNanos) {
    for (long at = fromNanos; at < toNanos; at += SECOND / 10) {
      acknowledged.add(at - 5_000_000, at);
    }
  }

  @Test
  void steadyWritesLeaveNoGap() {
    write(FROM - 10 * SECOND, TO + 10 * SECOND);
    assertEquals(Duration.ofMillis(100), acknowledged.longestGap(FROM, TO));
    assertEquals(Duration.ofMillis(5), acknowledged.p99(FROM, TO));
  }

  @Test
  void aSpanWithoutWritesIsOneGap() {
    write(FROM - 10 * SECOND, FROM);
    write(TO + SECOND, TO + 10 * SECOND);
    assertEquals(Duration.ofSeconds(301), acknowledged.longestGap(FROM, TO));
    assertEquals(Duration.ofMinutes(5), acknowledged.p99(FROM, TO));
  }

  @Test
  void aGapAtEitherEdgeCounts() {
    write(FROM + 20 * SECOND, TO - 30 * SECOND);
    write(TO + SECOND, TO + 2 * SECOND);
    Duration last = acknowledged.longestGap(FROM, TO);
    assertTrue(last.toSeconds() == 31, last::toString);
    assertEquals(Duration.ofSeconds(20), acknowledged.longestGap(FROM, FROM + 100 * SECOND));
  }

  @Test
  void aGapThatHasNotEndedCountsUntilNow() {
    write(FROM - 10 * SECOND, FROM);
    assertTrue(acknowledged.longestGap(FROM, TO).toSeconds() >= 1_000);
  }

  @Test
  void aWriteThatWaitedForTheWholeSpanCounts() {
    acknowledged.add(FROM + SECOND, TO + SECOND);
    assertEquals(Duration.ofMinutes(5), acknowledged.p99(FROM, TO));
  }
}
