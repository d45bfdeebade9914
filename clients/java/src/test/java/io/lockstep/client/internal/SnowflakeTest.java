package io.lockstep.client.internal;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.SnowflakeGenerator;
import io.lockstep.client.SnowflakeLayout;
import io.lockstep.client.WorkerId;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** The Snowflake generator and the checks of a worker id, against a node whose time is in 2001. */
@Timeout(120)
class SnowflakeTest {
  private static final long LEADER = 1_000_000_000_000L;
  private static final long TTL = 30_000;
  private static final Instant EPOCH = Instant.parse("2000-01-01T00:00:00Z");
  private static final SnowflakeLayout LAYOUT = SnowflakeLayout.twitter(EPOCH);

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger numbers = new AtomicInteger();
  private final CountDownLatch renewalsPass = new CountDownLatch(1);

  /** How far the clock advances each time that the test's thread reads it. */
  private volatile long step;

  private final Lockstep ls =
      node.settings()
          .timeout(ofSeconds(15))
          .withoutLogging()
          .clock(() ->
              nanos.addAndGet(Thread.currentThread().getName().startsWith("lockstep-") ? 0 : step))
          .build(Map.of())
          .connect();

  @AfterEach
  void close() {
    renewalsPass.countDown();
    ls.close();
    node.close();
  }

  /** A renewal raises the limit by a TTL. */
  private void grant(long minTimestamp, long limit) {
    String times = "'ttl_ms':30000,'expires_in_ms':30000,'renew_after_ms':10000";
    node.script =
        request -> {
          if (request.line().endsWith(":renew")) {
            renewalsPass.await();
            return Reply.ok("{%s,'max_timestamp_ms':%s}".formatted(times, limit + TTL));
          } else if (!request.line().contains(":lease")) {
            return Reply.ok("{}");
          }
          int number = numbers.getAndIncrement();
          return Reply.ok(
              "{'id':%s,'lease':'l%s','min_timestamp_ms':%s,'max_timestamp_ms':%s,%s}"
                  .formatted(number, number, minTimestamp, limit, times));
        };
  }

  private SnowflakeGenerator generator(SnowflakeLayout layout) {
    return ls.ids().snowflake("pool", layout, Duration.ofMillis(TTL));
  }

  private void pass(long seconds) {
    nanos.addAndGet(ofSeconds(seconds).toNanos());
  }

  private static String codeOf(Executable call) {
    return assertThrows(LockstepException.class, call).code();
  }

  @Test
  void idHasTheLeadersTimeTheNumberAndACounter() {
    numbers.set(5);
    grant(LEADER - 1, LEADER + TTL);
    SnowflakeGenerator ids = generator(LAYOUT);
    ids.next();
    pass(2);
    long id = ids.next();
    assertEquals((LEADER + 2_000 - EPOCH.toEpochMilli()) << 10 | 5, id >> 12);
    assertEquals(Instant.ofEpochMilli(LEADER + 2_000), LAYOUT.timeOf(id));
    assertEquals(5, LAYOUT.workerOf(id));
    assertEquals(id + 1, ids.next());
    assertEquals(1, node.seen.size(), "no request for an id");
  }

  @Test
  void fullCounterWaitsForTheNextMillisecond() {
    grant(LEADER - 1, LEADER + TTL);
    SnowflakeGenerator ids = generator(LAYOUT);
    step = 10;
    long last = -1;
    for (int i = 0; i < 20 * 4_096; i++) {
      long id = ids.next();
      assertTrue(id > last && LAYOUT.workerOf(id) == 0);
      last = id;
    }
    long millis = nanos.get() / 1_000_000;
    assertEquals(LEADER + millis, LAYOUT.timeOf(last).toEpochMilli());
    assertTrue(millis >= 19 && millis <= 23, "only the first milliseconds are not full: " + millis);
  }

  @Test
  void threadsShareAGeneratorWithoutDuplicates() {
    grant(LEADER, LEADER + TTL);
    try (Lockstep timed = node.settings().build(Map.of()).connect();
        SnowflakeGenerator ids = timed.ids().snowflake("pool", EPOCH)) {
      renewalsPass.countDown();
      int count = 200_000;
      assertEquals(
          count, LongStream.range(0, count).parallel().map(i -> ids.next()).distinct().count());
    }
  }

  @Test
  void generatorStopsAtTheLimitUntilARenewalRaisesIt() {
    grant(LEADER + TTL - 1, LEADER + TTL);
    SnowflakeLayout small = new SnowflakeLayout(EPOCH, 10, 1);
    SnowflakeGenerator ids = generator(small);
    long first = ids.next();
    long last = first % 2 == 0 ? ids.next() : first;
    assertEquals(LEADER + TTL, small.timeOf(last).toEpochMilli());
    step = Duration.ofMillis(100).toNanos();
    assertEquals("pool-exhausted", codeOf(ids::next));
    step = 0;
    node.awaitRequest("POST /v1/leases/l0:renew");
    renewalsPass.countDown();
    step = Duration.ofMillis(1).toNanos() / 100;
    assertTrue(small.timeOf(ids.next()).toEpochMilli() > LEADER + TTL);
  }

  @Test
  void generatorStopsInDoubtAndLeasesANewNumberAfterTheLoss() {
    grant(LEADER, LEADER + TTL);
    SnowflakeGenerator ids = generator(LAYOUT);
    assertEquals(0, LAYOUT.workerOf(ids.next()));
    pass(23);
    assertEquals("grant-in-doubt", codeOf(ids::next));
    assertEquals("grant-in-doubt", codeOf(ids::next));
    pass(7);
    assertEquals(1, LAYOUT.workerOf(ids.next()));
  }

  /** The restored cluster renews the lease, and does not know who had the number since. */
  @Test
  void generatorLeasesANewNumberFromARestoredCluster() {
    grant(LEADER, LEADER + TTL);
    node.headers = Map.of("Lockstep-Cluster", "a".repeat(32), "Lockstep-Epoch", "0");
    SnowflakeGenerator ids = generator(LAYOUT);
    ids.next();
    pass(1);
    node.headers = Map.of("Lockstep-Cluster", "b".repeat(32), "Lockstep-Epoch", "2");
    ls.kv().delete("any");
    assertEquals(1, LAYOUT.workerOf(ids.next()));
    assertTrue(node.lines().stream().anyMatch(line -> line.startsWith("DELETE /v1/leases/l0")));
  }

  @Test
  void closedGeneratorReturnsItsNumberAndMakesNoId() {
    grant(LEADER, LEADER + TTL);
    SnowflakeGenerator ids = generator(LAYOUT);
    ids.next();
    ids.close();
    assertEquals("closed", codeOf(ids::next));
    assertTrue(node.lines().contains("DELETE /v1/leases/l0"));
    SnowflakeGenerator open = generator(LAYOUT);
    ls.close();
    assertEquals("closed", codeOf(open::next));
  }

  @Test
  void timeOutsideTheLayoutIsRefused() {
    grant(LEADER, LEADER + TTL);
    Instant future = Instant.ofEpochMilli(LEADER + 1_000);
    assertEquals("ids-exhausted", codeOf(generator(SnowflakeLayout.twitter(future))::next));
    Instant tooOld = Instant.ofEpochMilli(LEADER - (1L << 41));
    assertEquals("ids-exhausted", codeOf(generator(SnowflakeLayout.twitter(tooOld))::next));
    assertThrows(IllegalArgumentException.class, () -> new SnowflakeLayout(EPOCH, 16, 9));
    assertThrows(
        IllegalArgumentException.class, () -> ls.ids().snowflake("p", LAYOUT, ofSeconds(31)));
  }

  @Test
  void checkAcceptsOnlyTheTimesOfThisHolder() {
    grant(LEADER, LEADER + TTL);
    WorkerId worker = ls.ids().leaseWorkerId("pool", 10, Duration.ofMillis(TTL));
    worker.check(LEADER + 1);
    worker.check(LEADER + TTL);
    assertEquals("grant-in-doubt", codeOf(() -> worker.check(LEADER)));
    assertEquals("grant-in-doubt", codeOf(() -> worker.check(LEADER + TTL + 1)));
    assertEquals("grant-in-doubt", codeOf(worker::check), "the system's clock is years ahead");
    assertEquals("grant-in-doubt", codeOf(worker.lease()::check));
    renewalsPass.countDown();
    pass(11);
    Waits.until(() -> worker.lease().remaining().toMillis() == TTL);
    worker.check(LEADER + 2 * TTL);
  }

  @Test
  void idsOfAQuietServiceSpreadOverSixteenTablesAndRise() {
    grant(LEADER, LEADER + TTL);
    SnowflakeGenerator ids = generator(LAYOUT);
    int[] tables = new int[16];
    long last = 0;
    for (int i = 0; i < 400; i++) {
      long id = ids.next();
      assertTrue(id > last);
      last = id;
      tables[(int) (id % 16)]++;
      nanos.addAndGet(Duration.ofMillis(16).toNanos());
    }
    assertTrue(Arrays.stream(tables).allMatch(n -> n >= 12 && n <= 40), Arrays.toString(tables));
  }

  @Test
  void generatorSendsNoRequestUntilItsFirstIdAndOutlivesItsFailure() {
    node.script = request -> Reply.problem(409, "pool-exhausted", "not_applied");
    SnowflakeGenerator ids = generator(LAYOUT);
    generator(LAYOUT).close();
    assertEquals(List.of(), node.lines());
    assertEquals("pool-exhausted", codeOf(ids::next));
    grant(LEADER, LEADER + TTL);
    assertEquals(0, LAYOUT.workerOf(ids.next()));
  }
}
