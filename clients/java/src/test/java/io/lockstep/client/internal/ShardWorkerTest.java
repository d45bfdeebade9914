package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.Shard;
import io.lockstep.client.ShardGroup;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The responses and moments that a real node does not give on demand. */
@Timeout(120)
class ShardWorkerTest {
  private static final String TIMES =
      "'ttl_ms':120000,'expires_in_ms':120000,'renew_after_ms':40000";
  private static final String LEAVE = "DELETE /v1/leases/L";
  private static final String GIVE_BACK = "POST /v1/shards/g:give-back";

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final RecordingLogger log = new RecordingLogger();
  private final ScarceResources resources = new ScarceResources();
  private final Settings.Builder settings =
      node.settings().clock(now::get).logging(log).resources(resources);
  private Client client = new Client(settings.build(Map.of()));
  private final BlockingQueue<Shard> started = new LinkedBlockingQueue<>();
  private volatile String state = "{'type':'acquired','shards':[0],'token':7}";
  private volatile String lost = "";
  private volatile String changes = "";
  private volatile ScriptedNode.Script giveBack = _ -> Reply.ok("{'moving':0}");
  private ShardGroup.Listener listener = new ShardGroup.Listener() {};
  private UnaryOperator<ShardGroup> options =
      group -> group.giveBackAfter(Duration.ZERO).reportErrorMessages(true);
  private volatile Reply release = Reply.ok("{}");

  @BeforeEach
  void script() {
    node.script = this::respond;
  }

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewalWithLostGrantsEndsTheLease(boolean inBulk) throws Exception {
    if (inBulk) {
      client.leases().grant(Duration.ofMinutes(2));
    }
    CompletableFuture<LockstepException> end = start(this::idle);
    Shard shard = started.take();
    CountDownLatch renewed = new CountDownLatch(1);
    CountDownLatch warned = new CountDownLatch(2);
    shard.onRenewed(renewed::countDown);
    shard.onDoubt(warned::countDown);
    shard.onLost(warned::countDown);
    now.addAndGet(Duration.ofSeconds(41).toNanos());
    renewed.await();
    assertEquals(Duration.ofMinutes(2), shard.remaining());
    assertEquals(inBulk, node.lines().contains("POST /v1/leases:renew"));

    lost = "{'kind':'shard','name':'g/0'}";
    now.addAndGet(Duration.ofSeconds(41).toNanos());

    assertEquals("grant-lost", end.get().code());
    warned.await();
    assertEquals(Optional.of(Shard.StopReason.DOUBT), shard.stopReason());
    assertEquals(Grant.State.LOST, shard.state());
    node.awaitRequest(LEAVE);
  }

  @Test
  void movingShardsOfInitialStateAreReleasedInBatchesWithoutTask() {
    List<Integer> all = IntStream.range(0, 2_500).boxed().toList();
    state =
        "{'type':'acquired','shards':%s,'token':7},{'type':'moving','shards':%s}"
            .formatted(all, all);

    CompletableFuture<LockstepException> end = start(this::idle);

    Waits.until(() -> batchSizes().sum() == 2_500);
    assertTrue(batchSizes().allMatch(size -> size <= 1_000));
    assertTrue(started.isEmpty());
    assertFalse(end.isDone());
  }

  @Test
  void forbiddenReleaseEndsTheWorker() throws Exception {
    state = "{'type':'acquired','shards':[0,1],'token':7},{'type':'moving','shards':[1]}";
    release = Reply.problem(403, "forbidden", "not_applied");

    assertEquals("forbidden", start(this::idle).get().code());
    node.awaitRequest(LEAVE);
  }

  @Test
  void taskThatClosesTheClientDoesNotWaitForItself() throws Exception {
    assertEquals("closed", start(shard -> client.close()).get().code());
    node.awaitRequest(LEAVE);
  }

  @Test
  void taskThatSwallowsInterruptsGetsMoreAQuarterOfTheTtlAfterALoss() throws Exception {
    CompletableFuture<LockstepException> end =
        start(_ -> {
          now.addAndGet(Duration.ofMinutes(3).toNanos());
          Waits.passTheTimeToCleanUp(now);
          for (int i = 0; i < 3; i++) {
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
          }
        });

    assertEquals("grant-lost", end.get().code());
    assertTrue(log.await("its work goes on").contains("'g/0'"));
  }

  @Test
  void closedClientRenewsUntilTheTaskHasEndedAndLogsItAsOverdue() throws Exception {
    client = new Client(settings.timeout(Duration.ofSeconds(2)).build(Map.of()));
    CompletableFuture<Boolean> returns = new CompletableFuture<>();
    CompletableFuture<LockstepException> end =
        start(shard -> {
          started.add(shard);
          returns.join();
        });
    Shard shard = started.take();

    client.close();
    for (int i = 0; i < 4; i++) {
      now.addAndGet(Duration.ofSeconds(41).toNanos());
      Waits.until(() -> shard.remaining().equals(Duration.ofMinutes(2)));
    }

    assertTrue(log.await("has not ended one ttl").contains("stopReason()"));
    assertFalse(node.lines().contains(LEAVE));
    returns.complete(true);
    assertEquals("closed", end.get().code());
    node.awaitRequest(LEAVE);
  }

  @Test
  void taskThatGetsNoThreadStartsLater() throws Exception {
    CompletableFuture<LockstepException> end =
        start(shard -> {
          if (resources.refused.isEmpty()) {
            resources.noThreads = true;
          } else {
            idle(shard);
          }
        });
    Waits.until(() -> resources.refused.contains("lockstep-shard"));

    resources.noThreads = false;

    log.await("has failed");
    assertEquals(Grant.State.HELD, started.take().state());
    assertFalse(end.isDone());
  }

  @Test
  void workerWithoutItsThreadsDoesNotJoin() throws Exception {
    client.leases().grant(Duration.ofMinutes(2));
    resources.noThreads = true;

    assertEquals("no-resources", start(this::idle).get().code());
    assertFalse(node.lines().contains("POST /v1/shards/g:join"));
  }

  @Test
  void movingShardIsReleasedWithoutFreeFiles() {
    state = "{'type':'acquired','shards':[0],'token':7},{'type':'moving','shards':[0]}";
    node.script =
        request -> {
          if (request.line().startsWith("GET /v1/watch/g")) {
            resources.noSockets = true;
          }
          return respond(request);
        };

    CompletableFuture<LockstepException> end = start(this::idle);

    node.awaitRequest("POST /v1/shards/g:release");
    assertFalse(end.isDone());
  }

  /** In a plan, f is a failure, r a return, and s a failure after 30 s. */
  @ParameterizedTest
  @CsvSource({"ffff, run 3;run 4", "ffrfff, run 6", "ffsff, run 5"})
  void thirdFailureInARowGivesTheShardBack(String plan, String reasons) throws Exception {
    giveBack = _ -> Reply.problem(403, "forbidden", "not_applied");
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<LockstepException> end =
        start(shard -> {
          int run = runs.incrementAndGet();
          if (run > plan.length()) {
            idle(shard);
          } else if (plan.charAt(run - 1) != 'r') {
            now.addAndGet(plan.charAt(run - 1) == 's' ? Duration.ofSeconds(30).toNanos() : 0);
            throw new IOException("run " + run);
          }
        });
    List<String> expected =
        Stream.of(reasons.split(";"))
            .map("[{\"shard\":0,\"token\":7,\"reason\":\"java.io.IOException: %s\"}]"::formatted)
            .toList();

    started.take();
    Waits.until(() -> givenBack().size() >= expected.size());

    assertEquals(expected, givenBack().stream().map(Json::toString).toList());
    assertFalse(end.isDone());
  }

  @Test
  void byDefaultOnlyAFailureAfterTenSecondsIsReportedAndOnlyWithItsType() {
    options = UnaryOperator.identity();
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<LockstepException> end =
        start(_ -> {
          now.addAndGet(Duration.ofMillis(2_500).toNanos());
          throw runs.incrementAndGet() == 5 ? new IOException("secret") : new Exception();
        });

    node.awaitRequest(GIVE_BACK);

    assertEquals(
        "java.io.IOException", givenBack().getFirst().elements().getFirst().text("reason"));
    assertFalse(end.isDone());
  }

  @Test
  void openGiveBackDelaysNoRestartAndTheNextOneHasAllThatAreDue() throws Exception {
    state = "{'type':'acquired','shards':[0,1,2],'token':7}";
    CountDownLatch answer = new CountDownLatch(1);
    giveBack =
        _ -> {
          answer.await();
          return Reply.ok("{'moving':0}");
        };
    AtomicIntegerArray runs = new AtomicIntegerArray(3);
    CompletableFuture<LockstepException> end =
        start(shard -> {
          if (runs.incrementAndGet(shard.number()) <= 4) {
            throw new IOException();
          }
          idle(shard);
        });
    Waits.until(() -> started.size() == 3 && !givenBack().isEmpty());
    assertEquals(1, givenBack().size());

    answer.countDown();

    Waits.until(() -> givenBack().size() == 2);
    assertEquals(3, givenBack().getLast().elements().size());
    assertFalse(end.isDone());
  }

  @Test
  void failureAfterARequestToStopGivesNothingBack() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<LockstepException> end =
        start(shard -> {
          if (runs.incrementAndGet() == 3) {
            ((HeldShard) shard).requestStop(Shard.StopReason.DOUBT);
          } else if (runs.get() > 4) {
            idle(shard);
          }
          throw new IOException("run " + runs);
        });

    node.awaitRequest(GIVE_BACK);

    assertTrue(givenBack().getFirst().toString().contains("run 4"), givenBack()::toString);
    assertFalse(end.isDone());
  }

  @Test
  void reasonIsOneLineOfAtMost200BytesOfValidUnicode() {
    String start = "java.io.IOException: ";
    assertEquals(start + "a b?", GiveBacks.reason(new IOException("a\r\n\033b\ud800"), true));
    assertEquals(
        start + "€".repeat(59), GiveBacks.reason(new IOException("€".repeat(1_000)), true));
  }

  @Test
  void listenerHearsOfTheJoinEachChangeAndTheRemoval() throws Exception {
    state = "{'type':'acquired','shards':[0,1,2],'token':7},{'type':'moving','shards':[1,2]}";
    changes =
        """
        {'event':'change','revision':8,'events':[{'type':'released','shards':[1,2]}]}
        {'event':'change','revision':9,'events':[{'type':'removed'}]}
        """;
    List<String> heard = new CopyOnWriteArrayList<>();
    listener =
        new ShardGroup.Listener() {
          @Override
          public void joined(String worker, int count) {
            heard.add(worker + " of " + count);
          }

          @Override
          public void gained(List<Integer> shards) {
            heard.add("+" + shards);
          }

          @Override
          public void lost(List<Integer> shards) {
            heard.add("-" + shards);
          }

          @Override
          public void removed() {
            heard.add("removed");
          }
        };

    assertEquals("worker-removed", start(this::idle).get().code());

    assertEquals(List.of("w of 2500", "+[0, 1, 2]", "-[1, 2]", "removed", "-[0]"), heard);
    log.await("An operator has removed");
  }

  @Test
  void exceptionOfTheListenerEndsTheWorker() throws Exception {
    listener =
        new ShardGroup.Listener() {
          @Override
          public void gained(List<Integer> shards) {
            throw new LockstepException("mine", Outcome.NOT_APPLIED, "The listener has failed.");
          }
        };

    assertEquals("mine", start(this::idle).get().code());
    node.awaitRequest(LEAVE);
  }

  /** Returns the list of shards in each request. */
  private List<Json> givenBack() {
    return node.seen.stream()
        .filter(request -> request.line().equals(GIVE_BACK))
        .map(request -> Json.parse(request.body()).get("shards"))
        .toList();
  }

  /** Starts a worker that does not join a second time. */
  private CompletableFuture<LockstepException> start(ShardGroup.Task task) {
    ShardGroup group =
        client
            .shards("g", 2_500)
            .listener(listener)
            .onRetry(reason -> {
              throw reason;
            });
    return CompletableFuture.supplyAsync(
        () -> assertThrows(LockstepException.class, () -> options.apply(group).run(task)),
        work -> Threads.daemon("test", work).start());
  }

  private void idle(Shard shard) throws InterruptedException {
    started.add(shard);
    new CountDownLatch(1).await();
  }

  private IntStream batchSizes() {
    return node.seen.stream()
        .filter(request -> request.line().endsWith(":release"))
        .mapToInt(request -> Json.parse(request.body()).list("shards").size());
  }

  private Reply respond(Seen request) throws InterruptedException {
    String renewal = "{%s,'grants_held':0,'lost':[%s]}".formatted(TIMES, lost);
    if (request.line().startsWith("GET /v1/watch/g")) {
      String frames =
          "{'event':'state','items':[{'type':'joined'},"
              + state
              + "]}\n{'event':'synced','revision':7}\n"
              + changes;
      return new Reply(200, frames.replace('\'', '"'), false);
    }
    return switch (request.line()) {
      case "POST /v1/shards/g:join" ->
          Reply.ok("{'lease':'L','worker':'w','count':2500," + TIMES + "}");
      case GIVE_BACK -> giveBack.respond(request);
      case "POST /v1/shards/g:release" -> release;
      case "POST /v1/leases/L:renew" -> Reply.ok(renewal);
      case "POST /v1/leases:renew" -> Reply.ok("{'results':[" + renewal + "," + renewal + "]}");
      default -> Reply.granted("other");
    };
  }
}
