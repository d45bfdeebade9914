package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.LockstepException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The time for which a thread waits for a processor does not count against its call. */
@Timeout(120)
class ProcessorWaitTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final AtomicLong waited = new AtomicLong();
  private volatile Clock processorWait = waited::get;
  private volatile Runnable beforeConnection = () -> {};

  private final Resources resources =
      new Resources() {
        @Override
        public SocketChannel openSocket(boolean unix) throws IOException {
          beforeConnection.run();
          return Resources.SYSTEM.openSocket(unix);
        }

        @Override
        public Clock processorWait() {
          return processorWait;
        }

        @Override
        public long slowNodeAllowance() {
          return SECONDS.toNanos(20);
        }
      };

  private final Api api =
      new Api(
          node.settings().timeout(TIMEOUT).clock(now::get).resources(resources).build(Map.of()));

  @AfterEach
  void stop() {
    api.close();
    node.close();
  }

  private static Request write() {
    return Request.put("/v1/kv/a").body("v".getBytes(UTF_8)).attemptTimeout(TIMEOUT);
  }

  private void pass(int seconds, int withoutProcessor) {
    waited.addAndGet(SECONDS.toNanos(withoutProcessor));
    now.addAndGet(SECONDS.toNanos(seconds));
  }

  @Test
  void callThatHadNoProcessorForItsWholeTimeoutIsStillSent() {
    beforeConnection = () -> pass(30, 30);

    assertEquals(200, api.call(write()).status());
  }

  @Test
  void releaseThatHadNoProcessorForItsWholeTimeoutIsStillSent() {
    beforeConnection = () -> pass(30, 30);

    assertEquals(200, api.callUninterruptibly(write().asCleanup()).status());
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 0", "50, 12"})
  void runQueueOfTwoProcessorsCountsOnlyThreadsThatWait(
      int runnable, int seconds, @TempDir Path folder) throws IOException {
    String stat = "cpu  9 9\ncpu0 4 4\ncpu1 5 5\nprocs_running " + runnable + "\nprocs_blocked 7\n";
    Path file = Files.writeString(folder.resolve("stat"), stat);

    assertEquals(SECONDS.toNanos(seconds), ProcessorWait.ofRunQueue(file));
  }

  @Test
  void renewalEndsInRealTime() {
    beforeConnection = () -> pass(30, 30);

    assertThrows(LockstepException.class, () -> api.call(write().asRenewal(false)));
    assertEquals(0, node.seen.size());
  }

  /** The node responds only when the pool has found that the attempt's limit has passed. */
  @Test
  void attemptOutlastsItsLimitWhileItsThreadHasNoProcessor() {
    Semaphore checks = new Semaphore(0);
    long start = System.nanoTime();
    processorWait =
        () -> {
          if (Thread.currentThread().getName().equals("lockstep-timeouts")) {
            checks.release();
          }
          return System.nanoTime() - start;
        };
    node.script =
        _ -> {
          checks.drainPermits();
          checks.acquire(2);
          return Reply.ok("{}");
        };

    assertEquals(200, api.call(write().attemptTimeout(Duration.ofMillis(100))).status());
  }

  /** The last case ends while the cluster still has the stored answer. */
  @ParameterizedTest
  @CsvSource({"0, 30", "3, 50", "10, 60"})
  void callToAFailingClusterLastsLongerOnlyByTheWait(int waitInTenSeconds, int seconds) {
    node.script =
        _ -> {
          pass(10, waitInTenSeconds);
          return Reply.problem(503, "not-confirmed", "unknown");
        };

    assertThrows(LockstepException.class, () -> api.call(write()));
    assertEquals(SECONDS.toNanos(seconds), now.get());
  }

  @Test
  void nodeThatIsTooSlowGetsTheAllowance() {
    node.script =
        _ -> {
          pass(10, 0);
          return Reply.problem(504, "outcome-unknown", "unknown");
        };

    assertThrows(LockstepException.class, () -> api.call(write()));
    assertEquals(SECONDS.toNanos(50), now.get());
  }

  @Test
  void nodeThatRefusesConnectionsGetsNoAllowance() {
    node.close();
    beforeConnection = () -> pass(10, 0);

    assertThrows(LockstepException.class, () -> api.call(write()));
    assertEquals(TIMEOUT.toNanos(), now.get());
  }

  @Test
  void greatestEstimateOfTheCrowdCounts() {
    Iterator<Long> estimates = List.of(2L, 20L, 5L).iterator();
    Resources growingCrowd =
        new Resources() {
          @Override
          public long slowNodeAllowance() {
            return estimates.next();
          }
        };
    TimeoutExtension extension = new TimeoutExtension(growingCrowd, TIMEOUT.toNanos());

    while (estimates.hasNext()) {
      extension.allowForSlowNode();
    }

    assertEquals(20, extension.nanos());
  }

  @Test
  void timeoutsOfOtherProgramsAreRealTime() {
    assertSame(ProcessorWait.NONE, Resources.SYSTEM.processorWait());
    assertEquals(0, Resources.SYSTEM.slowNodeAllowance());
  }

  @Test
  void clockCountsFromItsCreationAndStandsStillWithoutItsFile(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("schedstat"), "100 2000 3\n");
    Clock clock = ProcessorWait.of(file);
    assertEquals(0, clock.nanos());

    Files.writeString(file, "900 2500 7\n");
    assertEquals(500, clock.nanos());
    Files.writeString(file, "other");
    assertEquals(500, clock.nanos());
    Files.delete(file);
    assertEquals(500, clock.nanos());
  }
}
