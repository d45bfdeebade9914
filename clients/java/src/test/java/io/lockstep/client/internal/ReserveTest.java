package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.UnavailableException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client keeps its grants in a process that can start no thread or open no file. */
@Timeout(120)
class ReserveTest {
  private static final String RENEW = "POST /v1/locks/a:renew";
  private static final String RELEASE = "POST /v1/locks/a:release";

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final ScarceResources resources = new ScarceResources();
  private final Client client =
      new Client(
          node.settings()
              .clock(now::get)
              .resources(resources)
              .tokenSupplier(() -> "token")
              .build(Map.of()));

  @BeforeEach
  void script() {
    node.script = _ -> Reply.granted("L");
  }

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  private Grant acquire() {
    return client.lock("a").tryAcquire().orElseThrow();
  }

  private void renew(Grant grant) throws InterruptedException {
    CountDownLatch renewed = new CountDownLatch(1);
    grant.onRenewed(renewed::countDown);
    now.addAndGet(TimeUnit.SECONDS.toNanos(41));
    renewed.await();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acquireFailsWithoutARequestUntilTheReserveExists(boolean threads) throws Exception {
    resources.noThreads = threads;
    resources.noSockets = !threads;

    UnavailableException failure = assertThrows(UnavailableException.class, this::acquire);

    assertEquals("no-resources", failure.code());
    assertEquals(Outcome.NOT_APPLIED, failure.outcome());
    assertEquals(List.of(), node.lines());
    resources.noThreads = false;
    resources.noSockets = false;
    renew(acquire());
  }

  @Test
  void withoutNewThreadsTheGrantIsRenewedItsLossIsReportedAndItIsReleased() throws Exception {
    Grant grant = acquire();
    CountDownLatch lost = new CountDownLatch(1);
    grant.onLost(lost::countDown);
    resources.noThreads = true;

    renew(grant);
    renew(grant);
    now.addAndGet(TimeUnit.SECONDS.toNanos(121));

    lost.await();
    assertThrows(GrantLostException.class, grant::close);
    assertTrue(node.lines().contains(RELEASE));
  }

  @Test
  void blockedListenerDoesNotUseUpTheThreadForWarnings() throws Exception {
    Grant blocked = acquire();
    Grant other = acquire();
    CountDownLatch entered = new CountDownLatch(1);
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    blocked.onLost(() -> {
      entered.countDown();
      end.join();
    });
    ((HeldGrant) blocked).timer.lose("by the test.");
    entered.await();
    resources.noThreads = true;
    CountDownLatch lost = new CountDownLatch(1);
    other.onLost(lost::countDown);

    ((HeldGrant) other).timer.lose("by the test.");

    lost.await();
    assertTrue(end.complete(true));
  }

  @Test
  void taskThatGetsNoThreadDoesNotRunAndItsLockIsReleased() {
    acquire().close();
    node.seen.clear();
    resources.noThreads = true;

    UnavailableException failure =
        assertThrows(
            UnavailableException.class,
            () -> client.lock("a").run(Duration.ZERO, _ -> node.seen.clear()));

    assertEquals("no-resources", failure.code());
    assertEquals(List.of("POST /v1/locks/a:acquire", RELEASE), node.lines());
  }

  @Test
  void interruptsEndNoThreadOfTheClient() throws Exception {
    Grant grant = acquire();
    resources.noThreads = true;

    resources.started.forEach(Thread::interrupt);

    renew(grant);
    assertEquals(Grant.State.HELD, grant.state());
  }

  @Test
  void callsOfTheProgramLeaveTheLastConnectionToRenewals() throws Exception {
    Grant grant = acquire();
    node.script = seen -> seen.line().startsWith("GET") ? Reply.never() : Reply.granted("L");
    var _ = client.api().callAsync(Request.get("/v1/kv/slow"));
    node.awaitRequest("GET /v1/kv/slow");

    renew(grant);

    assertEquals(RENEW, node.lines().get(2));
    assertEquals(node.seen.get(0).clientPort(), node.seen.get(2).clientPort());
  }

  @Test
  void withoutFreeFilesRenewalAndReleaseEachHaveASpareSocket() throws Exception {
    Grant grant = acquire();
    resources.noSockets = true;

    client.api().connections.closeIdle();
    renew(grant);
    client.api().connections.closeIdle();
    grant.close();

    assertEquals(List.of(RENEW, RELEASE), node.lines().subList(1, 3));
  }

  @Test
  void usedSpareIsReplacedAsSoonAsAConnectionCloses() throws Exception {
    Grant grant = acquire();
    resources.noSockets = true;
    client.api().connections.closeIdle();
    renew(grant);
    int opened = resources.opened.get();

    resources.noSockets = false;
    client.api().connections.closeIdle();

    assertEquals(opened + 1, resources.opened.get());
  }

  @Test
  void callWithoutASocketNamesThatCause() {
    resources.noSockets = true;
    Request request = Request.get("/v1/kv/a").retry(ApiRequest.Retry.NEVER);

    assertEquals(
        "no-resources",
        assertThrows(LockstepException.class, () -> client.api().call(request)).code());
  }

  @Test
  void closingTheClientEndsTheReserve() {
    acquire().close();

    client.close();

    Waits.until(() -> resources.started.stream().noneMatch(Thread::isAlive));
  }

  @Test
  void asynchronousCallsFailIfTheyGetNoThread() {
    resources.noThreads = true;

    for (CompletableFuture<?> future :
        List.of(client.kv().putAsync("a", "v"), client.lock("a").acquireAsync(Duration.ZERO))) {
      Throwable failure = assertThrows(CompletionException.class, future::join).getCause();
      assertEquals("no-resources", assertInstanceOf(LockstepException.class, failure).code());
    }
  }
}
