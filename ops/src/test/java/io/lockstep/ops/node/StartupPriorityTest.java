package io.lockstep.ops.node;

import static java.util.concurrent.TimeUnit.DAYS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** All threads have a low priority during the start, and the usual one afterwards. */
@EnabledOnOs(OS.LINUX)
class StartupPriorityTest {
  private static final Set<Integer> USUAL = Set.of(SchedulingPolicy.USUAL);
  private static final Set<Integer> IDLE = Set.of(SchedulingPolicy.IDLE);
  private static final long EVER = DAYS.toNanos(1);

  private final SchedulingPolicy policy =
      Objects.requireNonNull(SchedulingPolicy.find(), "Linux has such calls");

  @BeforeEach
  void requireTheRight() throws Exception {
    FutureTask<Boolean> thereAndBack =
        new FutureTask<>(
            () -> {
              assertTrue(policy.set(0, SchedulingPolicy.IDLE), "to step behind needs no right");
              return policy.set(0, SchedulingPolicy.USUAL);
            });
    Thread.ofPlatform().start(thereAndBack);
    assumeTrue(
        thereAndBack.get(), "NOT TESTED: to come back needs CAP_SYS_NICE or an RLIMIT_NICE of 20");
  }

  @Test
  void allThreadsHaveALowPriorityUntilTheNodeIsReady() {
    StartupPriority others = new StartupPriority(EVER, EVER);
    assertEquals(USUAL, ofAllThreads());
    others.begin();
    assertEquals(IDLE, ofAllThreads());
    others.end();
    await().untilAsserted(() -> assertEquals(USUAL, ofAllThreads()));
  }

  @Test
  void thePriorityIsRestoredAfterTheTimeLimit() {
    new StartupPriority(1, EVER).begin();
    await().untilAsserted(() -> assertEquals(USUAL, ofAllThreads()));
  }

  @Test
  void thePriorityIsRestoredIfTheNodeStarves() {
    new StartupPriority(EVER, 0).begin();
    await().untilAsserted(() -> assertEquals(USUAL, ofAllThreads()));
  }

  @Test
  void thePriorityIsRestoredIfTheNodeIsReadyAtOnce() {
    StartupPriority others = new StartupPriority(EVER, EVER);
    others.end();
    others.begin();
    await().untilAsserted(() -> assertEquals(USUAL, ofAllThreads()));
  }

  private Set<Integer> ofAllThreads() {
    Set<Integer> found = new HashSet<>();
    String[] threads = new File("/proc/self/task").list();
    assertNotNull(threads);
    for (String thread : threads) {
      int of = policy.of(Integer.parseInt(thread));
      if (of >= 0) { // the thread still exists
        found.add(of);
      }
    }
    return found;
  }
}
