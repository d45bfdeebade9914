package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** The condition becomes true long after the timeout, which only a working process reaches. */
class ProgressWaitTest {
  private static final Duration IDLE_MAX = Duration.ofMillis(100);

  @Test
  void theWaitForAWorkingProcessOutlastsTheTimeout() throws IOException {
    assertTrue(waitsForPolls(5, "echo; while :; do :; done"));
  }

  @Test
  void theWaitForAnIdleProcessEnds() throws IOException {
    assertFalse(waitsForPolls(200, "echo; read line"));
  }

  @Test
  void theWorkOfAChildCounts() throws IOException {
    assertTrue(waitsForPolls(5, "(echo; while :; do :; done) & wait"));
  }

  @Test
  void theWaitForTheExitLastsAsLongAsAnIdleProcessWrites() throws Exception {
    Process process = new ProcessBuilder("cat").start();
    try {
      AtomicInteger bytes = new AtomicInteger();
      LongSupplier growingOutput =
          () -> {
            if (bytes.incrementAndGet() == 5) {
              process.destroy();
            }
            return bytes.get();
          };
      assertFalse(ProgressWait.untilExit(process, IDLE_MAX));
      assertTrue(ProgressWait.untilExit(process, IDLE_MAX, growingOutput));
    } finally {
      process.destroyForcibly();
    }
  }

  private static boolean waitsForPolls(int count, String script) throws IOException {
    Process process = new ProcessBuilder("sh", "-c", script).start();
    try {
      assertEquals('\n', process.getInputStream().read(), "the script has started");
      AtomicInteger polls = new AtomicInteger();
      return ProgressWait.until(process, IDLE_MAX, () -> polls.incrementAndGet() == count);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
