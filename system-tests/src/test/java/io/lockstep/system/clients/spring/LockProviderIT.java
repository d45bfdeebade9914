package io.lockstep.system.clients.spring;

import static io.lockstep.system.clients.spring.Nodes.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.WorkResult;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.junit.LockstepNode;
import io.lockstep.shedlock.JobLocks;
import io.lockstep.shedlock.LockstepLockProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LockstepExtension.class)
@Timeout(300)
class LockProviderIT {
  private static final Duration HOUR = Duration.ofHours(1);

  private final LockstepNode node;
  private final Lockstep client;
  private final LockProvider provider;

  LockProviderIT(LockstepNode node, Lockstep client) {
    this.node = node;
    this.client = client;
    this.provider = new LockstepLockProvider(client, "jobs/");
  }

  private static LockConfiguration job(String name, Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.now(), name, atMost, atLeast);
  }

  private Optional<SimpleLock> lock(String name) {
    return provider.lock(job(name, HOUR, Duration.ZERO));
  }

  private JsonNode status(String name) throws Exception {
    return Nodes.lock(node, "jobs/" + name);
  }

  private double minutesLeft(String name) throws Exception {
    return status(name).path("expires_in_ms").asDouble() / 60_000;
  }

  @Test
  void lockIsARealLockAndNotReentrant() throws Exception {
    SimpleLock lock = lock("real").orElseThrow();

    assertEquals(JobLocks.token("real"), status("real").path("token").asLong());
    assertEquals(Optional.empty(), lock("real"));
    lock.unlock();
    assertThrows(IllegalStateException.class, () -> JobLocks.token("real"));
    lock("real").orElseThrow().unlock();
  }

  @Test
  void oneOfEightThreadsRunsTheJob() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    LockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
    Runnable task = runs::incrementAndGet;
    Callable<Object> attempt =
        Executors.callable(() -> executor.executeWithLock(task, job("eight", HOUR, HOUR)));

    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      for (Future<Object> result : threads.invokeAll(Collections.nCopies(40, attempt))) {
        result.get();
      }
    }

    assertEquals(1, runs.get());
  }

  @Test
  void lockAtLeastForKeepsTheLockAfterTheClientHasGone() {
    long start = System.nanoTime();
    try (Lockstep other = node.connect()) {
      new LockstepLockProvider(other, "jobs/")
          .lock(job("least", HOUR, Duration.ofMillis(700)))
          .orElseThrow()
          .unlock();
    }

    until("the release", () -> lock("least").isPresent());

    assertTrue(System.nanoTime() - start >= Duration.ofMillis(690).toNanos());
  }

  @Test
  void lockAtMostForEndsTheLockOfARunningJobWhoseWriteAndUnlockThenDoNoHarm() throws Exception {
    SimpleLock late =
        lock("most").orElseThrow().extend(Duration.ofMillis(1), Duration.ZERO).orElseThrow();
    long token = JobLocks.token("most");

    Grant next = client.lock("jobs/most").ttl(HOUR).acquire(Duration.ofMinutes(2));

    assertTrue(next.token() > token);
    assertEquals(
        "stale-token",
        assertThrows(
                LockstepException.class,
                () -> client.kv().put("jobs/most", "x", JobLocks.ifHeld("most")))
            .code());
    late.unlock();
    assertEquals(next.token(), status("most").path("token").asLong());
    next.close();
  }

  @Test
  void extendSetsBothTimesAndKeepsTheToken() throws Throwable {
    LockingTaskExecutor.Task task =
        () -> {
          long token = JobLocks.token("extend");
          LockExtender.extendActiveLock(Duration.ofHours(5), Duration.ofHours(3));
          assertEquals(295, minutesLeft("extend"), 5);
          assertEquals(token, JobLocks.token("extend"));
          client.kv().put("jobs/extend", "x", JobLocks.ifHeld("extend"));
        };

    new DefaultLockingTaskExecutor(provider)
        .executeWithLock(task, job("extend", HOUR, Duration.ZERO));

    assertEquals(175, minutesLeft("extend"), 5);
  }

  @Test
  void extendIsEmptyAfterTheLockHasEnded() throws Exception {
    SimpleLock lock = lock("ended").orElseThrow();
    Nodes.forceRelease(node, "jobs/ended");

    assertEquals(Optional.empty(), lock.extend(HOUR, Duration.ZERO));
  }

  @Test
  void timeOverADayIsRefusedAndLeavesTheLockAsItWas() throws Exception {
    Duration tooLong = Duration.ofHours(24).plusMillis(1);
    String message =
        assertThrows(IllegalArgumentException.class, () -> provider.lock(job("day", tooLong, HOUR)))
            .getMessage();
    assertTrue(message.contains("lockAtMostFor of 'day'"), message);

    SimpleLock lock = provider.lock(job("day", Duration.ofHours(24), Duration.ZERO)).orElseThrow();
    assertThrows(IllegalArgumentException.class, () -> lock.extend(tooLong, HOUR));
    lock.unlock();
    assertEquals("free", status("day").path("state").asText());
  }

  @Test
  void unreachableClusterIsAnExceptionThatNamesTheEndpoint() {
    String endpoint = Nodes.unreachable();
    try (Lockstep alone =
        Lockstep.builder().endpoints(endpoint).timeout(Duration.ofMillis(100)).build()) {
      LockProvider unreachable = new LockstepLockProvider(alone);

      String message =
          assertThrows(LockException.class, () -> unreachable.lock(job("a", HOUR, HOUR)))
              .getMessage();

      assertTrue(message.contains(endpoint), message);
    }
  }

  @Test
  void resultGoesWithAReleaseThatEndsInTheBackground(LockstepFaults faults) {
    try (Lockstep brief =
        Lockstep.builder().endpoints(faults.endpoint()).timeout(Duration.ofSeconds(1)).build()) {
      LockProvider cutOff = new LockstepLockProvider(brief);
      SimpleLock lock =
          Awaitility.await()
              .pollInSameThread()
              .atMost(Duration.ofMinutes(2))
              .ignoreException(LockException.class)
              .until(() -> cutOff.lock(job("silent", HOUR, Duration.ZERO)), Optional::isPresent)
              .orElseThrow();
      JobLocks.resultReporter().accept(WorkResult.failure("Broken"));
      faults.cutOff();

      assertThrows(LockException.class, lock::unlock);
      faults.reconnect();

      until("the release", () -> client.lock("silent").status().holders().isEmpty());
      var listed = client.http().call(ApiRequest.get("/v1/jobs/silent")).json();
      assertEquals("Broken", listed.get("run").text("result_detail", ""));
    }
  }

  @Test
  void lockIsAJobWithItsStatedPeriod(Lockstep own) {
    new LockstepLockProvider(own)
        .withPeriod("listed", HOUR)
        .lock(job("listed", HOUR, HOUR))
        .orElseThrow()
        .unlock();

    var listed = own.http().call(ApiRequest.get("/v1/jobs/listed")).json();
    assertEquals("unknown", listed.text("state"));
    assertEquals(HOUR.toMillis(), listed.number("every_ms"));
  }
}
