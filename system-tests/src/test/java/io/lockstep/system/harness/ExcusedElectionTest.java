package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.ops.metrics.NodeMetrics;
import io.lockstep.ops.metrics.Scrape;
import io.lockstep.raft.RaftOptions;
import io.lockstep.system.harness.PauseMeter.Delay;
import io.lockstep.system.harness.PauseMeter.Starvation;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which pauses excuse an election. All times are made up. */
class ExcusedElectionTest {
  private static final long MILLI = 1_000_000;

  private static void excuse(long millis, RaftOptions timing) {
    Elections.excuse("1 new term", new Delay("the host", Duration.ofMillis(millis)), timing);
  }

  @Test
  void anElectionWithoutALongPauseFails() {
    assertEquals(
        "1 new term; the longest pause was only 199 ms (the host)",
        assertThrows(AssertionError.class, () -> excuse(199, RaftOptions.LAN)).getMessage());
    assertThrows(AssertionError.class, () -> excuse(1_199, RaftOptions.WAN));
  }

  @Test
  void aLongPauseExcusesAnElection() {
    assertDoesNotThrow(() -> excuse(200, RaftOptions.LAN));
    assertDoesNotThrow(() -> excuse(1_200, RaftOptions.WAN));
  }

  /** Each letter is the state of a thread in one sample. Samples are 100 ms apart. */
  @ParameterizedTest
  @CsvSource({
    "asleep,                 SSSSS,  0,   0",
    "computing,              RRRRR, 100,  0",
    "sharing a processor,    RRRRR, 50,   0",
    "many quick fsyncs,      DDDDD,  1,   0",
    "short waits,            RRSRR,  0, 100",
    "without a processor,    SRRRR,  0, 300",
    "starved,                RRRRR, 10, 400",
    "waiting for the disk,   DDDDS,  0, 300",
    "stopped,                STTTT,  0, 300"
  })
  void onlyAThreadThatCannotWorkIsHeldUp(
      String what, String states, long cpuMillisPerSample, long expectedMillis) {
    Starvation thread = new Starvation();
    long longest = 0;
    for (int i = 0; i < states.length(); i++) {
      Duration heldUp =
          thread.sample(i * 100L * MILLI, states.charAt(i), i * cpuMillisPerSample * MILLI);
      longest = Math.max(longest, heldUp.toMillis());
    }
    assertEquals(expectedMillis, longest, what);
  }

  @Test
  void onlyAnFsyncAfterTheStartCounts() {
    NodeMetrics node = new NodeMetrics(found -> {});
    node.forced(400 * MILLI, 1, 1);
    Scrape start = scrape(node);
    assertEquals(Duration.ZERO, PauseMeter.longestForce(start, scrape(node)));
    node.forced(10 * MILLI, 1, 1);
    assertEquals(Duration.ofMillis(10), PauseMeter.longestForce(start, scrape(node)));
    node.forced(700 * MILLI, 1, 1);
    assertEquals(Duration.ofMillis(700), PauseMeter.longestForce(start, scrape(node)));
  }

  private static Scrape scrape(NodeMetrics node) {
    return Scrape.of("n1", 200, node.text());
  }
}
