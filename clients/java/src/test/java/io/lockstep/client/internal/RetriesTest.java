package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.UnavailableException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class RetriesTest {
  private static final Reply NO_LEADER = Reply.problem(503, "no-leader", "not_applied");

  private final ScriptedNode first = new ScriptedNode();
  private final ScriptedNode second = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final Api api =
      new Api(
          Settings.builder()
              .endpoints(List.of(first.endpoint(), second.endpoint()))
              .timeout(Duration.ofMinutes(10))
              .clock(now::get)
              .build(Map.of()));

  @AfterEach
  void stop() {
    api.close();
    first.close();
    second.close();
  }

  private static Request write() {
    return Request.put("/v1/kv/a").body("v".getBytes(UTF_8));
  }

  private Reply after(int seconds, Reply reply) {
    now.addAndGet(SECONDS.toNanos(seconds));
    return reply;
  }

  private LockstepException failure(Request request) {
    return assertThrows(LockstepException.class, () -> api.call(request));
  }

  @Test
  void lostResponseIsRetriedWithTheSameKeyOnTheNextNodeAndTheClientStaysThere() {
    first.script = _ -> after(2, Reply.DROP);

    assertEquals(SECONDS.toNanos(2), api.call(write()).sentAt());
    api.call(write());

    assertEquals(1, first.seen.size());
    String key = first.seen.getFirst().key();
    assertTrue(key.matches("lockstep-session:[0-9a-f]{32}:1"), key);
    assertEquals(key, second.seen.getFirst().key());
    assertEquals("v", second.seen.getFirst().body());
    assertEquals(key.replaceFirst("1$", "2"), second.seen.getLast().key());
  }

  @Test
  void statusWithoutALeaderMovesTheClientToTheNextNode() {
    second.script = _ -> Reply.ok("{'leader':'n2'}");

    try (Client client = new Client(api.settings())) {
      assertEquals(Optional.empty(), client.status().leader());
      assertEquals(Optional.of("n2"), client.status().leader());
      assertEquals(Optional.of("n2"), client.status().leader());
    }
  }

  @Test
  void rateLimitIsRetriedAtTheSameNodeUntilTheTimeout() {
    Reply limited = Reply.problem(429, "rate-limited", "not_applied");
    first.script = _ -> first.seen.size() == 2 ? Reply.ok("{}") : after(20, limited);

    api.call(write());
    assertEquals(first.seen.getFirst().key(), first.seen.getLast().key());
    assertEquals("rate-limited", failure(write().timeout(Duration.ofMinutes(1))).code());
    assertEquals(5, first.seen.size());
    assertEquals(List.of(), second.seen);
  }

  @Test
  void rateLimitIsNotRetriedIfNoTimeWouldBeLeftForTheResponse() {
    String limited = "{'code':'rate-limited','outcome':'not_applied','retry_after_ms':700}";
    first.script = _ -> after(59, Reply.foreign(429, limited));

    LockstepException failure =
        failure(write().timeout(Duration.ofMinutes(1)).retry(Retry.REPEATABLE));

    assertEquals("rate-limited", failure.code());
    assertEquals(Outcome.NOT_APPLIED, failure.outcome());
    assertEquals(1, first.seen.size());
  }

  @Test
  void refusalByAQuotaIsNotRetried() {
    first.script = _ -> Reply.problem(429, "prefix-quota-exceeded", "not_applied");

    assertEquals("prefix-quota-exceeded", failure(write()).code());
    assertEquals(1, first.seen.size() + second.seen.size());
  }

  @Test
  void concurrentWritesUseDifferentSessions() {
    CountDownLatch arrived = new CountDownLatch(2);
    first.script =
        _ -> {
          arrived.countDown();
          arrived.await();
          return Reply.ok("{}");
        };

    CompletableFuture<?> one = api.callAsync(write());
    CompletableFuture<?> other = api.callAsync(write());
    CompletableFuture.allOf(one, other).join();

    assertEquals(2, first.seen.stream().map(s -> s.key().split(":", 3)[1]).distinct().count());
  }

  @Test
  void refusalsAfterALostResponseEndWithAnUnknownOutcomeAfterAMinute() {
    first.script = _ -> after(20, first.seen.size() == 1 ? Reply.DROP : NO_LEADER);
    second.script = _ -> after(20, NO_LEADER);

    LockstepException failure = failure(write());

    assertEquals("no-leader", failure.code());
    assertEquals(Outcome.UNKNOWN, failure.outcome());
    assertEquals(SECONDS.toNanos(60), now.get());
  }

  @Test
  void refusalsAloneEndWithNotApplied() {
    first.script = _ -> after(30, NO_LEADER);
    second.script = first.script;

    assertEquals(Outcome.NOT_APPLIED, failure(write().timeout(Duration.ofMinutes(2))).outcome());
  }

  @Test
  void writeThatNoNodeHasAppliedIsRetriedBeyondAMinute() {
    first.script = _ -> now.get() < SECONDS.toNanos(80) ? after(20, NO_LEADER) : Reply.DROP;
    second.script = _ -> after(20, NO_LEADER);

    LockstepException failure = failure(write());

    assertEquals(Outcome.UNKNOWN, failure.outcome());
    assertEquals(SECONDS.toNanos(80 + 60), now.get(), "a minute after the lost response");
  }

  @Test
  void onlyAStoredRefusalSettlesTheOutcomeOfALostResponse() {
    first.script = _ -> Reply.DROP;
    second.script = _ -> Reply.problem(412, "key-exists", "not_applied");
    assertEquals(Outcome.NOT_APPLIED, failure(write()).outcome());

    api.routes.failOver(api.routes.current(), "the test returns to the first node");
    second.script = _ -> Reply.problem(403, "forbidden", "not_applied");
    assertEquals(Outcome.UNKNOWN, failure(write()).outcome());
  }

  @Test
  void requestThatMustNotRepeatStopsAfterALostResponse() {
    first.script = _ -> Reply.DROP;

    assertEquals(Outcome.UNKNOWN, failure(write().retry(ApiRequest.Retry.AT_MOST_ONCE)).outcome());
    assertEquals(List.of(), second.seen);
  }

  @Test
  void writeWithoutKeyIsNotRepeatedAfterARefusalWithAnUnknownOutcome() {
    first.script = _ -> Reply.problem(429, "rate-limited", "unknown");

    assertEquals(Outcome.UNKNOWN, failure(write().retry(Retry.AT_MOST_ONCE)).outcome());
    assertEquals(1, first.seen.size());
    assertEquals(List.of(), second.seen);
  }

  @Test
  void secondRunOfACallBreaksAnInvariant() throws InterruptedException {
    first.script = _ -> Reply.ok("{}");
    Call call = new Call(api, Request.get("/v1/kv/a"));
    call.response();

    assertThrows(AssertionError.class, call::response);
  }

  @Test
  void stalledBodyTimesOutAndTheNextNodeResponds() {
    first.script = _ -> new Reply(200, "{", false);

    Response response = api.call(Request.get("/v1/kv/a").attemptTimeout(Duration.ofMillis(300)));

    assertEquals(second.endpoint(), response.endpoint());
  }

  @Test
  void unreachableClusterNamesEachEndpoint() {
    first.script = _ -> Reply.DROP;
    second.script = _ -> after(600, Reply.DROP);

    LockstepException failure = failure(Request.get("/v1/kv/a"));

    assertEquals("unreachable", failure.code());
    assertEquals(Outcome.NOT_APPLIED, failure.outcome());
    assertTrue(failure.getMessage().contains(first.endpoint() + " ("), failure.getMessage());
    assertTrue(failure.getMessage().contains(second.endpoint() + " ("), failure.getMessage());
  }

  @Test
  void responsesOfAnotherServiceEndInABadResponseWithAnUnknownOutcome() {
    first.script = _ -> after(40, Reply.foreign(404, "<html>"));
    second.script = first.script;

    LockstepException failure = failure(write());

    assertEquals("bad-response", failure.code());
    assertEquals(404, failure.status());
    assertEquals(Outcome.UNKNOWN, failure.outcome());
    assertInstanceOf(UnavailableException.class, failure);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "200|<html>",
        "200|{'status':'ok'}",
        "200|[1]",
        "200|{'revision':7}",
        "302|moved",
        "401|{'message':'Unauthorized'}",
        "404|404 page not found",
        "403|{'code':'forbidden'}",
        "404|{'code':'key-not-found'}",
        "423|{'code':'lock-held'}",
        "409|{'code':'Conflict'}",
        "413|too large",
        "409|{\"code\":\"lease-not-found\"}",
        "410|{\"code\":\"api-retired\"}",
        "500|{'code':13}"
      })
  void responseOfAnIntermediarySendsTheClientToTheNextEndpoint(int status, String body) {
    first.script = _ -> Reply.foreign(status, body);

    assertEquals(second.endpoint(), api.call(write()).endpoint());
    assertEquals(second.endpoint(), api.call(write()).endpoint());
    assertEquals(1, first.seen.size());
    assertEquals(first.seen.get(0).key(), second.seen.get(0).key());
  }

  @Test
  void streamOfAnIntermediarySendsTheClientToTheNextEndpoint() throws Exception {
    first.script = _ -> Reply.foreign(200, "<html>");

    try (ResponseStream stream = api.open(Request.get("/v1/watch/a"))) {
      assertEquals(second.endpoint(), stream.endpoint());
    }
  }

  @Test
  void compressedResponseIsForeignBecauseTheClientAsksForNone() {
    first.headers = Map.of("Content-Encoding", "gzip");

    assertEquals(second.endpoint(), api.call(write()).endpoint());
    assertEquals("identity", first.seen.get(0).headers().getFirst("Accept-Encoding"));
  }

  @Test
  void proxysResponseToAWriteOfEtcdsGatewayLeavesItsOutcomeUnknown() {
    for (int status : new int[] {200, 404}) {
      first.script = _ -> after(100, Reply.foreign(status, "{'message':'no backend'}"));
      second.script = first.script;
      assertEquals(Outcome.UNKNOWN, failure(Request.post("/v3/kv/put")).outcome());
    }

    first.script = _ -> Reply.foreign(429, "{'code':8}");
    second.script = first.script;
    assertEquals(Outcome.NOT_APPLIED, failure(Request.post("/v3/kv/txn")).outcome());
  }

  @Test
  void responsesOfEtcdsGatewayCountWithoutTheHeadersOfANode() {
    first.script = _ -> Reply.foreign(200, "{'header':{}}");
    assertEquals(first.endpoint(), api.call(Request.post("/v3/kv/range")).endpoint());

    first.script = _ -> Reply.foreign(400, "{'code':3}");
    assertEquals(400, failure(Request.post("/v3/kv/range")).response().orElseThrow().status());
    assertEquals(List.of(), second.lines());
  }

  @Test
  void successWithoutTheHeadersOfANodeFailsAndTheErrorNamesThem() {
    first.script = _ -> after(40, Reply.foreign(200, "{'revision':7}"));
    second.script = first.script;

    LockstepException failure = failure(write());

    assertEquals("bad-response", failure.code());
    assertEquals(Outcome.UNKNOWN, failure.outcome());
    assertTrue(failure.getMessage().contains("passes the headers Lockstep-*"), failure::toString);
  }

  @ParameterizedTest
  @CsvSource({"304, false, NOT_APPLIED", "307, false, NOT_APPLIED", "307, true, UNKNOWN"})
  void onlyTheRedirectionOfANodeIsNotApplied(int status, boolean foreign, Outcome outcome) {
    first.script = _ -> new Reply(status, "", true, foreign);

    LockstepException failure = failure(Request.get("/v1/kv/a").retry(Retry.NEVER));

    assertEquals(outcome, failure.outcome());
    assertEquals(status, failure.response().orElseThrow().status());
  }

  @Test
  void refusalWithAnOutcomeCountsWithoutTheHeadersOfANode() {
    first.script = _ -> Reply.foreign(412, "{'code':'key-exists','outcome':'not_applied'}");
    assertEquals(Outcome.NOT_APPLIED, failure(write()).outcome());
  }

  @Test
  void interruptDuringAWriteKeepsTheFlagAndReportsAnUnknownOutcome() {
    Thread caller = Thread.currentThread();
    first.script =
        _ -> {
          caller.interrupt();
          return new Reply(200, "{", false);
        };

    LockstepException failure = failure(write());

    assertTrue(Thread.interrupted());
    assertEquals("interrupted", failure.code());
    assertEquals(Outcome.UNKNOWN, failure.outcome());
  }

  @Test
  void streamReturnsOnlyCompleteLinesAndFailsWhenSilent() throws Exception {
    first.script = _ -> new Reply(200, "one\ntw", false);

    try (ResponseStream stream = api.open(Request.get("/v1/watch/a"))) {
      assertEquals("one", new String(stream.readLine(Duration.ofMinutes(1)), UTF_8));
      assertThrows(IOException.class, () -> stream.readLine(Duration.ofMillis(50)));
    }
  }

  @Test
  void closedClientSendsNothing() {
    api.close();

    assertEquals("closed", failure(write()).code());
    assertEquals(List.of(), first.seen);
  }
}
