package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client's clock stands still, so a batch leaves only when a test lets it. */
@Timeout(120)
class BatchesTest {
  private static final String STALLED = "/v1/kv/stalled";

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final ScarceResources resources = new ScarceResources();
  private final Api api =
      new Api(node.settings().clock(now::get).resources(resources).token("secret").build(Map.of()));
  private volatile Function<List<Json>, Reply> onBatch = calls -> lines(echoes(calls));

  private record Caller(Thread thread, FutureTask<Response> call) {
    Response response() throws Exception {
      return call.get();
    }

    String echo() throws Exception {
      return response().json().text("path");
    }

    LockstepException failure() {
      Throwable cause = assertThrows(ExecutionException.class, call::get).getCause();
      return assertInstanceOf(LockstepException.class, cause);
    }
  }

  @BeforeEach
  void script() {
    node.scriptsBatches = true;
    node.script =
        seen -> {
          if (seen.isBatch()) {
            return onBatch.apply(callsOf(seen));
          }
          return seen.line().endsWith(STALLED) ? Reply.never() : Reply.ok("{'path':'alone'}");
        };
  }

  @AfterEach
  void stop() {
    api.close();
    node.close();
  }

  private static List<Json> callsOf(Seen batch) {
    return Json.parse(batch.body()).list("calls");
  }

  private static Json result(int index, int status, Json body) {
    Json headers = Json.object().put("Lockstep-Revision", Integer.toString(100 + index));
    return Json.object()
        .put("index", index)
        .put("status", status)
        .put("headers", headers)
        .put("json", body);
  }

  private static List<Json> echoes(List<Json> calls) {
    return IntStream.range(0, calls.size()).mapToObj(i -> result(i, 200, calls.get(i))).toList();
  }

  private static Reply lines(List<Json> results) {
    return new Reply(200, results.stream().map(r -> r + "\n").collect(Collectors.joining()), true);
  }

  private static Request put(String key) {
    return Request.put("/v1/kv/" + key).batchable();
  }

  private Caller start(Request request) {
    FutureTask<Response> call = new FutureTask<>(() -> api.call(request));
    return new Caller(Thread.ofPlatform().start(call), call);
  }

  /** Leaves so many requests without a response that further calls of their kind queue. */
  private void stall(Supplier<Request> request) {
    int before = node.seen.size();
    for (int i = 0; i < Batches.UNDER_WAY_MAX; i++) {
      start(request.get());
    }
    Waits.until(() -> node.seen.size() == before + Batches.UNDER_WAY_MAX);
  }

  private Caller enqueue(Request request) {
    Caller caller = start(request);
    Waits.until(() -> LockSupport.getBlocker(caller.thread) instanceof BatchedCall);
    return caller;
  }

  /** Returns the callers in the order of their calls. */
  private List<Caller> enqueueBehindStalledPuts(Request... requests) {
    stall(() -> put("stalled"));
    return List.of(requests).stream().map(this::enqueue).toList();
  }

  private void letBatchLeave() {
    now.addAndGet(BatchedCall.QUEUED_MAX / 2);
  }

  private List<Caller> sendInOneBatch(Request... requests) {
    List<Caller> callers = enqueueBehindStalledPuts(requests);
    letBatchLeave();
    return callers;
  }

  private List<Seen> batches() {
    return node.seen.stream().filter(Seen::isBatch).toList();
  }

  @Test
  void callWithoutCompanyIsAnOrdinaryRequest() {
    for (int i = 0; i < 10; i++) {
      api.call(put("a"));
    }

    assertEquals(List.of("PUT /v1/kv/a"), node.lines().stream().distinct().toList());
  }

  @Test
  void eachCallerGetsItsOwnResultInAnyOrderOfTheLines() throws Exception {
    onBatch = calls -> lines(echoes(calls).reversed());

    List<Caller> callers = sendInOneBatch(put("a"), put("b"), put("c"));

    for (int i = 0; i < callers.size(); i++) {
      assertEquals("/v1/kv/" + "abc".charAt(i), callers.get(i).echo());
      assertEquals(100 + i, callers.get(i).response().revision());
      assertEquals(Optional.of("scripted"), callers.get(i).response().header("Lockstep-Node"));
      assertEquals(Optional.empty(), callers.get(i).response().header("Content-Length"));
    }
    assertEquals(1, batches().size());
  }

  @Test
  void callKeepsItsKeyHeadersAndBodyAndTheBatchHasTheToken() throws Exception {
    byte[] binary = {0, -1, '"', '\n'};
    Json text = Json.object().put("owner", "é \"😀\"\n");

    List<Caller> callers =
        sendInOneBatch(put("a").body(binary).header("If-Match", "\"7\""), put("b").body(text));

    Json first = callers.get(0).response().json();
    Json second = callers.get(1).response().json();
    assertArrayEquals(binary, Base64.getDecoder().decode(first.text("body_base64")));
    assertEquals("\"7\"", first.get("headers").text("If-Match"));
    assertEquals(text.toString(), second.get("json").toString());
    assertNotEquals(keyOf(first), keyOf(second));
    assertFalse(first.get("headers").has("Authorization"));
    assertEquals("Bearer secret", batches().getFirst().headers().getFirst("Authorization"));
  }

  private static String keyOf(Json call) {
    return call.get("headers").text("Idempotency-Key");
  }

  @Test
  void refusalOfOneCallConcernsNoOther() throws Exception {
    Json refusal = Json.object().put("code", "revision-mismatch").put("outcome", "not_applied");
    onBatch = calls -> lines(List.of(result(0, 412, refusal), echoes(calls).get(1)));

    List<Caller> callers = sendInOneBatch(put("a"), put("b"));

    assertEquals("revision-mismatch", callers.get(0).failure().code());
    assertEquals("/v1/kv/b", callers.get(1).echo());
  }

  @Test
  void slowCallHoldsNoOtherAndItsInterruptEndsOnlyItself() throws Exception {
    onBatch = calls -> new Reply(200, echoes(calls).get(1) + "\n", false);

    List<Caller> callers = sendInOneBatch(put("slow"), put("b"));

    assertEquals("/v1/kv/b", callers.get(1).echo());
    callers.get(0).thread.interrupt();
    assertEquals("interrupted", callers.get(0).failure().code());
    assertEquals(Outcome.UNKNOWN, callers.get(0).failure().outcome());
  }

  @Test
  void callJustAfterABatchWaitsBrieflyForTheNextCallsOfItsOtherCallers() throws Exception {
    onBatch = calls -> new Reply(200, echoes(calls).get(1) + "\n", false);
    sendInOneBatch(put("slow"), put("quick")).get(1).echo();
    onBatch = calls -> lines(echoes(calls));

    Caller first = enqueue(put("a"));
    Caller second = enqueue(put("b"));
    now.addAndGet(WakingCallers.WAIT_MAX);

    assertEquals("/v1/kv/a", first.echo());
    assertEquals("/v1/kv/b", second.echo());
    assertEquals("alone", start(put("c")).echo());
  }

  @Test
  void enoughCallsWaitForNoCallerOfTheLastBatch() throws Exception {
    onBatch = calls -> new Reply(200, echoes(calls).get(1) + "\n", false);
    sendInOneBatch(put("slow"), put("quick")).get(1).echo();
    onBatch = calls -> lines(echoes(calls));

    for (int i = 1; i < Batches.CALLS_ENOUGH; i++) {
      enqueue(put("early"));
    }

    assertEquals("/v1/kv/last", start(put("last")).echo());
    assertEquals(Batches.CALLS_ENOUGH, callsOf(batches().getLast()).size());
  }

  @Test
  void interruptOfTheFirstCallerLeavesTheBatchToTheOthers() throws Exception {
    CountDownLatch respond = new CountDownLatch(1);
    ScriptedNode.Script usual = node.script;
    node.script =
        seen -> {
          if (seen.isBatch()) {
            respond.await();
          }
          return usual.respond(seen);
        };
    List<Caller> callers = sendInOneBatch(put("a"), put("b"));
    Waits.until(() -> batches().size() == 1);

    callers.get(0).thread.interrupt();
    assertEquals(Outcome.UNKNOWN, callers.get(0).failure().outcome());
    respond.countDown();

    assertEquals("/v1/kv/b", callers.get(1).echo());
  }

  @Test
  void callThatIsInterruptedInTheQueueIsNeverSent() throws Exception {
    List<Caller> callers = enqueueBehindStalledPuts(put("a"), put("b"), put("c"));

    callers.get(0).thread.interrupt();
    assertEquals(Outcome.NOT_APPLIED, callers.get(0).failure().outcome());
    letBatchLeave();

    assertEquals("/v1/kv/b", callers.get(1).echo());
    assertFalse(batches().getFirst().body().contains("/v1/kv/a"));
  }

  @Test
  void afterALostResponseACallIsRetriedAloneWithItsKeyOrIsUnknown() throws Exception {
    onBatch = _ -> Reply.DROP;

    List<Caller> callers = sendInOneBatch(put("a"), put("b").retry(ApiRequest.Retry.NEVER));

    assertEquals("alone", callers.get(0).echo());
    assertEquals(keyOf(callsOf(batches().getFirst()).getFirst()), node.seen.getLast().key());
    assertEquals(Outcome.UNKNOWN, callers.get(1).failure().outcome());
    assertFalse(node.lines().contains("PUT /v1/kv/b"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "no JSON\n", "[]\n", "{'index':2,'status':200}\n", "{'index':0}\n"})
  void responseWithoutTheResultLeavesTheOutcomeUnknown(String body) {
    onBatch = _ -> Reply.ok(body);

    List<Caller> callers = sendInOneBatch(put("a").retry(ApiRequest.Retry.NEVER), put("b"));

    assertEquals(Outcome.UNKNOWN, callers.get(0).failure().outcome());
  }

  @Test
  void nodeWithoutBatchesGetsEachCallAloneAndNoBatchForAMinute() throws Exception {
    onBatch = _ -> Reply.problem(404, "route-not-found", "not_applied");

    List<Caller> callers = sendInOneBatch(put("a").retry(ApiRequest.Retry.NEVER), put("b"));

    assertEquals("alone", callers.get(0).echo());
    assertEquals("alone", callers.get(1).echo());
    stall(() -> put("stalled"));
    assertEquals("alone", start(put("c")).echo());
    assertEquals(0, api.counters.failedAttempts.sum());

    now.addAndGet(Duration.ofMinutes(1).toNanos());
    onBatch = calls -> lines(echoes(calls));
    assertEquals("/v1/kv/d", sendInOneBatch(put("d"), put("e")).getFirst().echo());
  }

  @Test
  void batchThatIsNotBatchableLetsItsCallsAndThoseOfTheNextSecondGoAlone() throws Exception {
    onBatch = _ -> Reply.problem(Batch.NOT_BATCHABLE, "not-batchable", "not_applied");

    List<Caller> callers = sendInOneBatch(put("a").retry(ApiRequest.Retry.NEVER), put("b"));

    assertEquals("alone", callers.get(0).echo());
    assertEquals("alone", callers.get(1).echo());
    stall(() -> put("stalled"));
    assertEquals("alone", start(put("c")).echo());

    now.addAndGet(Duration.ofSeconds(1).toNanos());
    onBatch = calls -> lines(echoes(calls));
    assertEquals("/v1/kv/d", sendInOneBatch(put("d"), put("e")).getFirst().echo());
  }

  @Test
  void batchThatFailsWithAnUnknownOutcomeRepeatsNoCallWithoutAKey() throws Exception {
    onBatch = _ -> Reply.problem(500, "internal", "unknown");

    List<Caller> callers = sendInOneBatch(put("a").retry(ApiRequest.Retry.NEVER), put("b"));

    assertEquals(Outcome.UNKNOWN, callers.get(0).failure().outcome());
    assertEquals("alone", callers.get(1).echo());
    assertFalse(node.lines().contains("PUT /v1/kv/a"));
  }

  @Test
  void proxyThatRefusesTheBatchMayHavePassedItOn() throws Exception {
    onBatch = _ -> Reply.foreign(403, "Forbidden");

    List<Caller> callers = sendInOneBatch(put("a").retry(ApiRequest.Retry.NEVER), put("b"));

    assertEquals(Outcome.UNKNOWN, callers.get(0).failure().outcome());
    assertEquals("alone", callers.get(1).echo());
  }

  @Test
  void callThatTheNodeDoesNotTakeInABatchGoesAlone() throws Exception {
    Json refusal = Json.object().put("code", "not-batchable").put("outcome", "not_applied");
    onBatch =
        calls -> lines(List.of(result(0, Batch.NOT_BATCHABLE, refusal), echoes(calls).get(1)));

    List<Caller> callers = sendInOneBatch(put("a").retry(ApiRequest.Retry.NEVER), put("b"));

    assertEquals("alone", callers.get(0).echo());
    assertEquals("/v1/kv/b", callers.get(1).echo());
  }

  @Test
  void releaseReadRenewalAndLargeValueDoNotQueueBehindWrites() throws Exception {
    enqueueBehindStalledPuts(put("a"));

    assertEquals("alone", start(put("lock").asRelease()).echo());
    assertEquals("alone", start(Request.get("/v1/kv/a").batchable()).echo());
    assertEquals("alone", start(LeaseClient.renewal("L").asRenewal(false)).echo());
    assertEquals("alone", start(put("large").body(new byte[5_000])).echo());
  }

  @Test
  void releaseGoesOnBesideStalledReleases() throws Exception {
    stall(() -> put("stalled").asRelease());
    Caller release = enqueue(put("lock").asRelease());

    letBatchLeave();

    assertEquals("alone", release.echo());
  }

  @Test
  void batchesStayWithinTheLimitsOfANode() throws Exception {
    stall(() -> put("stalled"));
    byte[] value = new byte[4_000];
    List<Caller> callers =
        IntStream.range(0, 400)
            .mapToObj(i -> start(i % 2 == 0 ? put("a").body(value) : put("b")))
            .toList();

    Waits.until(() -> !batches().isEmpty());
    Waits.until(
        () -> now.addAndGet(1_000_000) > 0 && callers.stream().allMatch(c -> c.call.isDone()));

    for (Seen batch : batches()) {
      assertTrue(callsOf(batch).size() <= 128 && batch.body().length() <= 256 << 10);
    }
  }

  @Test
  void withoutAThreadForTheBatchTheCallGoesAlone() throws Exception {
    stall(() -> put("stalled"));
    resources.noThreads = true;

    assertEquals("alone", start(put("a")).echo());
  }

  @Test
  void closingTheClientEndsQueuedCallsBeforeTheyAreSent() {
    List<Caller> callers = enqueueBehindStalledPuts(put("a"), put("b"));

    api.close();

    for (Caller caller : callers) {
      assertEquals("closed", caller.failure().code());
      assertEquals(Outcome.NOT_APPLIED, caller.failure().outcome());
    }
    assertEquals(List.of(), batches());
  }
}
