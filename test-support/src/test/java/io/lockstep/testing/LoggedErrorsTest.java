package io.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LoggedErrorsTest {
  private static final String FULL =
      "2026-01-01T00:00:00.000Z ERROR log NodeMetrics the disk is full";
  private final LoggedErrors errors = new LoggedErrors();

  @Test
  void errorOfAProcessCountsOnce() {
    LoggedErrors.Scope test = errors.begin("a", List.of("damaged"));
    String log = FULL + "\n2026-01-01T00:00:01.000Z WARN  log a key named ERROR \n";
    errors.checkLog("n1", log, 0);
    errors.checkLog("n1", log, 0);
    assertEquals(List.of("n1: " + FULL), test.end());
  }

  @Test
  void expectationCoversOnlyNodesThatRanDuringItsTest() {
    long shared = errors.now();
    errors.begin("a", List.of("disk is full")).end();
    LoggedErrors.Scope later = errors.begin("b", List.of());
    errors.checkLog("n1", FULL, shared);
    errors.checkLog("n2", FULL, errors.now());
    assertEquals(List.of("n2: " + FULL), later.end());
  }

  @Test
  void errorOfABackgroundThreadNamesTheRunningTests() throws InterruptedException {
    LoggedErrors.Scope inner = LoggedErrors.OF_THIS_JVM.begin("inner", List.of());
    Thread.ofPlatform()
        .start(() -> {
          LoggerFactory.getLogger("io.lockstep.http.Any").warn("slow");
          LoggerFactory.getLogger("org.apache.zookeeper.Any").error("not ours");
          LoggerFactory.getLogger("io.lockstep.http.Any").error("broken");
        })
        .join();
    assertEquals(
        List.of(
            "during [LoggedErrorsTest, errorOfABackgroundThreadNamesTheRunningTests, inner]:"
                + " broken"),
        inner.end());
  }
}
