package io.lockstep.ops.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/** The threads have a low priority during the start, and the usual one afterwards. */
@EnabledOnOs(OS.LINUX)
@Isolated("it lowers the priority of all threads")
class StartupPriorityTest {
  private static final Set<Integer> USUAL = Set.of(SchedulingPolicy.USUAL);
  private static final Duration EVER = Duration.ofDays(1);
  private static final Duration INTERVAL = Duration.ofMillis(20);
  private static final String MONITOR = "startup-priority";

  private final SchedulingPolicy policy =
      Objects.requireNonNull(SchedulingPolicy.find(), "Linux has such calls");

  private volatile boolean wasLowered;

  @BeforeEach
  void requireTheRight() throws Exception {
    FutureTask<Boolean> thereAndBack =
        new FutureTask<>(() -> {
          assertTrue(policy.set(0, SchedulingPolicy.IDLE), "to step behind needs no right");
          return policy.set(0, SchedulingPolicy.USUAL);
        });
    Thread.ofPlatform().start(thereAndBack);
    assumeTrue(thereAndBack.get(), "needs CAP_SYS_NICE or an RLIMIT_NICE of 20");
  }

  @Test
  void aNodeThatGetsProcessorTimeHasALowPriorityUntilItsLogListsIt() {
    List<Integer> seen = new CopyOnWriteArrayList<>();
    LongSupplier wholeCore =
        () -> {
          seen.add(Collections.frequency(policies(), SchedulingPolicy.USUAL));
          return seen.size() * EVER.toNanos();
        };
    StartupPriority priority = create(EVER, INTERVAL, wholeCore);
    priority.endWhen(() -> seen.size() == 3);
    run(priority);
    assertEquals(List.of(1, 1, 1), seen, "the threads with the usual priority at each measurement");
  }

  @Test
  void thePriorityIsRestoredAfterTheTimeLimit() {
    AtomicLong used = new AtomicLong();
    run(create(Duration.ZERO, INTERVAL, () -> used.addAndGet(EVER.toNanos())));
  }

  @Test
  void thePriorityIsRestoredIfTheNodeGetsATenthOfACore() {
    long begin = System.nanoTime();
    run(create(EVER, INTERVAL, () -> (System.nanoTime() - begin) / 10));
  }

  @Test
  void thePriorityIsRestoredIfTheNodeIsListedAtOnce() {
    StartupPriority priority = create(EVER, EVER, () -> 0);
    priority.endWhen(() -> true);
    run(priority);
  }

  @Test
  void theThreadThatRestoresThePriorityKeepsItsOwn() {
    Set<Integer> own = ConcurrentHashMap.newKeySet();
    run(
        create(
            EVER,
            INTERVAL,
            () -> {
              own.add(policy.of(0));
              return 0;
            }));
    assertEquals(USUAL, own);
  }

  /** The priority is low at each measurement of the processor time, and there is always one. */
  private StartupPriority create(Duration longest, Duration interval, LongSupplier processorNanos) {
    return new StartupPriority(
        longest,
        interval,
        () -> {
          wasLowered = policies().contains(SchedulingPolicy.IDLE);
          return processorNanos.getAsLong();
        });
  }

  /** Lowers the priority, and waits until all threads have the usual one again. */
  private void run(StartupPriority priority) {
    assertEquals(USUAL, Set.copyOf(policies()));
    priority.begin();
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals(MONITOR)));
    assertTrue(wasLowered, "the priority was low in between");
    assertEquals(USUAL, Set.copyOf(policies()));
  }

  /** The policies of the threads of this process. */
  private List<Integer> policies() {
    List<Integer> found = new ArrayList<>();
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
