package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.IdGenerator;
import io.lockstep.client.LockstepException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BlockGeneratorTest {
  private static final String OLD = "a".repeat(32);
  private static final String RESTORED = "b".repeat(16) + "a".repeat(16);

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong clock = new AtomicLong();
  private final Client client = new Client(node.settings().clock(clock::get).build(Map.of()));
  private final IdGenerator ids = client.ids().generator("orders", 10);
  private final AtomicLong next = new AtomicLong(1);
  private volatile long maximum = Long.MAX_VALUE;

  @BeforeEach
  void start() {
    node.headers = Map.of("Lockstep-Cluster", OLD, "Lockstep-Epoch", "0");
    node.script = this::allocate;
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  @Test
  void nextBlockIsFetchedWhenHalfOfThePresentOneIsUsed() {
    assertEquals(range(1, 4), take(ids, 4));
    assertEquals(List.of(10), counts());
    assertEquals(5, ids.next());
    Waits.until(() -> next.get() == 21);
    node.script = seen -> Reply.never();
    assertEquals(range(6, 20), take(ids, 15));
  }

  @Test
  void threadsShareTheBlocksAndEachSeesIncreasingIds() throws Exception {
    IdGenerator shared = client.ids().generator("orders");
    ExecutorService threads = Executors.newCachedThreadPool();
    Callable<List<Long>> taker = () -> take(shared, 2_000);
    List<Long> all = new ArrayList<>();
    for (Future<List<Long>> result : threads.invokeAll(Collections.nCopies(16, taker))) {
      assertEquals(result.get().stream().sorted().toList(), result.get());
      all.addAll(result.get());
    }
    threads.shutdown();
    assertEquals(range(1, 32_000), all.stream().sorted().toList());
    assertTrue(counts().size() <= 33, counts()::toString);
  }

  @Test
  void lastIdsBelowTheMaximumAreUsedAndAHigherMaximumEndsTheRefusal() {
    maximum = 27;
    assertEquals(range(1, 27), take(ids, 27));
    assertFails("ids-exhausted");
    int requests = counts().size();
    assertFails("ids-exhausted");
    assertEquals(requests + 1, counts().size());
    maximum = 100;
    assertEquals(range(28, 50), take(ids, 23));
    assertEquals(10, counts().get(requests + 2));
  }

  @Test
  void failedFetchFailsOnlyACallWithoutAnIdAndIsNotRepeatedForEachId() {
    IdGenerator large = client.ids().generator("orders", 100_000);
    assertEquals(1, large.next());
    node.script = seen -> Reply.problem(403, "forbidden", "not_applied");
    assertEquals(range(2, 100_000), take(large, 99_999));
    assertEquals("forbidden", assertThrows(LockstepException.class, large::next).code());
    assertTrue(counts().size() <= 3, counts()::toString);
    node.script = this::allocate;
    assertEquals(100_001, large.next());
  }

  @Test
  void interruptEndsTheWaitButNotTheFetch() {
    CountDownLatch respond = new CountDownLatch(1);
    node.script =
        seen -> {
          respond.await();
          return allocate(seen);
        };
    Thread.currentThread().interrupt();
    assertFails("interrupted");
    assertTrue(Thread.interrupted());
    respond.countDown();
    assertEquals(1, ids.next());
    assertEquals(List.of(10), counts());
  }

  @Test
  void silentNodeFailsTheCallAtTheTimeout() {
    node.script = seen -> Reply.never();
    Settings settings = node.settings().timeout(Duration.ofMillis(200)).build(Map.of());
    try (Client impatient = new Client(settings)) {
      IdGenerator waiting = impatient.ids().generator("orders");
      assertEquals("unreachable", assertThrows(LockstepException.class, waiting::next).code());
    }
  }

  @Test
  void closeEndsAWaitAndTheUseOfIdsInMemory() {
    ids.next();
    node.script = seen -> Reply.never();
    Future<Long> waiting = CompletableFuture.supplyAsync(client.ids().generator("other")::next);
    Waits.until(() -> counts().size() == 2);
    client.close();
    Throwable failure = assertThrows(ExecutionException.class, waiting::get).getCause();
    assertEquals("closed", ((LockstepException) failure).code());
    assertFails("closed");
  }

  @Test
  void blockIsDroppedWhenTheClientSeesARestoredCluster() {
    assertEquals(1, ids.next());
    restoreWithNextId(2);
    assertEquals(2, client.ids().next("orders"));
    assertEquals(3, ids.next());
  }

  @Test
  void idleGeneratorNoticesARestoreBeforeItServesAnId() {
    assertEquals(1, ids.next());
    restoreWithNextId(500);
    clock.addAndGet(Duration.ofSeconds(30).toNanos());
    assertEquals(501, ids.next());
  }

  @Test
  void oldBlockIsUsedOnlyAfterTheClusterHasResponded() {
    assertEquals(1, ids.next());
    clock.addAndGet(Duration.ofSeconds(30).toNanos());
    node.script = seen -> Reply.problem(403, "forbidden", "not_applied");
    assertFails("forbidden");
    node.script = this::allocate;
    assertEquals(2, ids.next());
    maximum = 11;
    clock.addAndGet(Duration.ofSeconds(30).toNanos());
    assertEquals(3, ids.next());
    assertEquals(List.of(10, 1, 1, 1), counts());
  }

  @Test
  void generatorInUseConfirmsTheClusterInTheBackground() {
    assertEquals(1, ids.next());
    node.script = seen -> Reply.never();
    clock.addAndGet(Duration.ofSeconds(10).toNanos());
    assertEquals(2, ids.next());
    Waits.until(() -> counts().equals(List.of(10, 1)));
  }

  @Test
  void blockSizeOutsideTheLimitsIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> client.ids().generator("orders", 0));
    assertThrows(IllegalArgumentException.class, () -> client.ids().generator("orders", 1_000_001));
    assertEquals(range(1, 3), take(client.ids().generator("orders", 1), 3));
  }

  private Reply allocate(Seen request) {
    int count = countOf(request);
    if (next.get() + count - 1 > maximum) {
      return Reply.problem(409, "ids-exhausted", "not_applied");
    }
    long first = next.getAndAdd(count);
    return Reply.ok("{'first':'%d','last':'%d'}".formatted(first, first + count - 1));
  }

  private void restoreWithNextId(long id) {
    node.headers = Map.of("Lockstep-Cluster", RESTORED, "Lockstep-Epoch", "1");
    next.set(id);
  }

  private void assertFails(String code) {
    assertEquals(code, assertThrows(LockstepException.class, ids::next).code());
  }

  private List<Integer> counts() {
    return node.seen.stream().map(BlockGeneratorTest::countOf).toList();
  }

  private static int countOf(Seen request) {
    return Integer.parseInt(request.line().replaceFirst(".*count=(\\d+).*", "$1"));
  }

  private static List<Long> take(IdGenerator generator, int count) {
    return Stream.generate(generator::next).limit(count).toList();
  }

  private static List<Long> range(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }
}
