package io.lockstep.client.internal;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class AsyncCallsTest {
  private static final int SENDERS = 64;

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final Api api = new Api(node.settings().clock(now::get).build(Map.of()));
  private final CountDownLatch respond = new CountDownLatch(1);

  @AfterEach
  void stop() {
    api.close();
    node.close();
  }

  private CompletableFuture<Response> put(String key) {
    return api.callAsync(Request.put("/v1/kv/" + key));
  }

  private void respondLater(Reply reply) {
    node.script =
        _ -> {
          respond.await();
          return reply;
        };
  }

  @Test
  void callWhoseTimeoutPassesInTheQueueIsNeverSent() {
    respondLater(Reply.ok("{}"));
    var running = Stream.generate(() -> put("early")).limit(SENDERS).toList();
    CompletableFuture<Response> queued = put("late");
    Waits.until(() -> node.seen.size() == SENDERS);

    now.set(Duration.ofMinutes(10).toNanos());
    respond.countDown();

    Throwable cause = assertThrows(CompletionException.class, queued::join).getCause();
    assertEquals(Outcome.NOT_APPLIED, assertInstanceOf(LockstepException.class, cause).outcome());
    running.forEach(CompletableFuture::join);
    assertEquals(SENDERS, node.seen.size());
  }

  @Test
  void callbacksMayWaitForOtherCalls() {
    respondLater(Reply.ok("{}"));
    List<CompletableFuture<Response>> chains =
        Stream.generate(() -> put("a").thenApply(_ -> put("b").join())).limit(300).toList();
    respond.countDown();

    for (CompletableFuture<Response> chain : chains) {
      assertEquals(200, chain.orTimeout(100, SECONDS).join().status());
    }
  }

  @Test
  void cancelledCallMakesNoFurtherAttempt() {
    respondLater(Reply.problem(503, "no-leader", "not_applied"));
    CompletableFuture<Response> call = put("a");
    node.awaitRequest("PUT /v1/kv/a");

    call.cancel(false);
    respond.countDown();

    Waits.until(() -> api.counters.calls.sum() == 1);
    assertEquals(1, node.seen.size());
  }
}
