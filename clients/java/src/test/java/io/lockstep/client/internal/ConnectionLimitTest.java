package io.lockstep.client.internal;

import static io.lockstep.client.internal.ConnectionSlots.CALLS_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The short calls of one client use a bounded number of connections. */
@Timeout(120)
class ConnectionLimitTest {
  private final ScriptedNode node = new ScriptedNode();
  private final ScriptedNode other = new ScriptedNode();
  private final ScarceResources resources = new ScarceResources();
  private final Api api =
      new Api(
          node.settings()
              .endpoints(List.of(node.endpoint(), other.endpoint()))
              .resources(resources)
              .build(Map.of()));
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Semaphore responses = new Semaphore(0);

  @AfterEach
  void stop() {
    api.close();
    threads.close();
    node.close();
    other.close();
  }

  private List<Future<Response>> start(int count, Supplier<Request> request) {
    return Stream.generate(() -> threads.submit(() -> api.call(request.get())))
        .limit(count)
        .toList();
  }

  /** The node answers a GET only with a permit, and each other request at once. */
  private List<Future<Response>> useAllSlotsAndQueue(int queued) {
    node.script =
        seen -> {
          if (seen.line().startsWith("GET")) {
            responses.acquire();
          }
          return Reply.ok("{}");
        };
    List<Future<Response>> calls = start(CALLS_MAX + queued, () -> Request.get("/v1/kv/a"));
    Waits.until(() -> node.seen.size() == CALLS_MAX && api.connections.slots.queued() == queued);
    return calls;
  }

  private static void awaitAll(List<Future<Response>> calls) throws Exception {
    for (Future<Response> call : calls) {
      assertEquals(200, call.get().status());
    }
  }

  private static LockstepException failure(Future<Response> call) {
    Throwable cause = assertThrows(ExecutionException.class, call::get).getCause();
    return assertInstanceOf(LockstepException.class, cause);
  }

  @Test
  void furtherCallsQueueAndUseTheSameConnections() throws Exception {
    List<Future<Response>> calls = useAllSlotsAndQueue(200);

    responses.release(calls.size());

    awaitAll(calls);
    assertEquals(CALLS_MAX, resources.opened.get());
    assertEquals(0, api.connections.slots.used());
  }

  @Test
  void renewalReleaseAndWaitPassTheQueue() {
    useAllSlotsAndQueue(10);

    api.call(Request.post("/renew").asRenewal(false));
    api.call(Request.post("/release").asRelease());
    api.call(Request.post("/wait").waits(Duration.ofSeconds(1)));

    assertEquals(10, api.connections.slots.queued());
  }

  @Test
  void releasesBeyondTheirReserveGetTheNextSlots() {
    useAllSlotsAndQueue(10);
    start(ConnectionSlots.RESERVED + 1, () -> Request.get("/release").asRelease());
    Waits.until(() -> node.seen.size() == CALLS_MAX + ConnectionSlots.RESERVED);
    Waits.until(() -> api.connections.slots.queued() == 11);

    responses.release();

    Waits.until(() -> node.seen.size() > CALLS_MAX + ConnectionSlots.RESERVED);
    assertEquals("GET /release", node.lines().getLast());
    assertEquals(10, api.connections.slots.queued());
  }

  @Test
  void callThatTimesOutInTheQueueIsNotAppliedAndBlamesNoNode() {
    useAllSlotsAndQueue(0);
    Route before = api.routes.current();

    LockstepException error =
        failure(start(1, () -> Request.put("/late").timeout(Duration.ofMillis(50))).getFirst());

    assertEquals(Outcome.NOT_APPLIED, error.outcome());
    assertTrue(error.getMessage().contains("Make fewer calls at once"), error.getMessage());
    assertEquals(before, api.routes.current());
    assertEquals(0, api.connections.slots.queued());
  }

  @Test
  void interruptEndsTheWaitInTheQueue() {
    useAllSlotsAndQueue(0);
    Future<Response> late = start(1, () -> Request.put("/late")).getFirst();
    Waits.until(() -> api.connections.slots.queued() == 1);

    late.cancel(true);

    Waits.until(() -> api.connections.slots.queued() == 0);
    assertEquals(CALLS_MAX, api.connections.slots.used());
  }

  @Test
  void queuedCallsSkipTheNodeThatHasFailed() throws Exception {
    CountDownLatch fail = new CountDownLatch(1);
    node.script =
        _ -> {
          fail.await();
          return Reply.DROP;
        };
    List<Future<Response>> calls = start(3 * CALLS_MAX, () -> Request.get("/v1/kv/a"));
    Waits.until(() -> api.connections.slots.queued() == 2 * CALLS_MAX);

    fail.countDown();

    awaitAll(calls);
    assertEquals(CALLS_MAX, node.seen.size());
  }

  @Test
  void connectionsToAnotherNodeReplaceIdleOnes() throws Exception {
    List<Future<Response>> calls = useAllSlotsAndQueue(0);
    responses.release(CALLS_MAX);
    awaitAll(calls);
    api.routes.failOver(api.routes.current(), "the test moves the client");
    other.script = _ -> Reply.never();

    start(CALLS_MAX, () -> Request.get("/v1/kv/a"));

    Waits.until(() -> other.seen.stream().map(Seen::clientPort).distinct().count() == CALLS_MAX);
    assertEquals(CALLS_MAX, resources.stillOpen());
  }

  @Test
  void closingTheClientEndsTheQueue() {
    List<Future<Response>> calls = useAllSlotsAndQueue(200);

    api.close();

    calls.forEach(call -> assertEquals("closed", failure(call).code()));
    assertEquals(CALLS_MAX, node.seen.size());
  }
}
