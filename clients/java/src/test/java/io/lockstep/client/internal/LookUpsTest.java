package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An endpoint with a host name, whose look-ups the test answers. */
@Timeout(120)
class LookUpsTest {
  /** The end of a loopback address on which no other test listens. */
  private static final int REFUSING = 202;

  private final ScriptedNode node = new ScriptedNode();
  private final RecordingLogger log = new RecordingLogger();
  private final AtomicInteger lookUps = new AtomicInteger();
  private final CompletableFuture<List<InetAddress>> late = new CompletableFuture<>();
  private volatile Resolver resolver = _ -> addresses(1);
  private final Api api =
      new Api(
          node.settings()
              .endpoints(List.of("nodes.test:" + node.port()))
              .resolver(this::resolve)
              .logging(log)
              .build(Map.of()));

  @AfterEach
  void stop() {
    late.complete(addresses(1));
    api.close();
    node.close();
  }

  private List<InetAddress> resolve(String host) throws IOException {
    Resolver present = resolver;
    lookUps.incrementAndGet();
    return present.resolve(host);
  }

  private static List<InetAddress> addresses(int... lastBytes) {
    return IntStream.of(lastBytes).mapToObj(b -> InetAddress.ofLiteral("127.0.0." + b)).toList();
  }

  private static Request write() {
    return Request.put("/v1/kv/a");
  }

  /** Makes the client connect again and again, until it has started a new look-up. */
  private void dropConnectionsUntilLookUp() {
    int before = lookUps.get();
    node.script = _ -> lookUps.get() == before ? Reply.DROP : Reply.ok("{}");
    api.call(write());
  }

  @Test
  void refusingAndSilentAddressesAreSkippedAndTheClientStaysWithTheWorkingOne() throws Exception {
    resolver = _ -> addresses(REFUSING, 203, 1);
    try (SocketNode silent = new SocketNode("127.0.0.203", node.port(), _ -> {})) {
      api.call(write().attemptTimeout(Duration.ofMillis(500)));
      long failed = api.counters.failedAttempts.sum();
      api.call(write());

      assertFalse(silent.connections.isEmpty());
      assertEquals(failed, api.counters.failedAttempts.sum());
      assertEquals("nodes.test:" + node.port(), node.seen.getFirst().headers().getFirst("Host"));
      assertTrue(log.await("INFO The client changed from").endsWith(" at 127.0.0.1."));
    }
  }

  @Test
  void requestWithOneAttemptStillTriesTheNextAddressIfItWasNotSent() {
    resolver = _ -> addresses(REFUSING, 1);

    assertEquals(200, api.call(write().retry(ApiRequest.Retry.NEVER)).status());
  }

  @Test
  void failedLookUpKeepsTheLastAddresses() {
    api.call(write());
    resolver =
        host -> {
          throw new UnknownHostException(host);
        };

    dropConnectionsUntilLookUp();
    log.await("WARNING The client keeps the last addresses of nodes.test");
    api.connections.closeIdle();

    assertEquals(200, api.call(write().retry(ApiRequest.Retry.NEVER)).status());
  }

  @Test
  void blockedLookUpDelaysNoCallThatHasAddresses() {
    api.call(write());
    resolver = _ -> late.join();

    dropConnectionsUntilLookUp();
    api.connections.closeIdle();

    assertEquals(200, api.call(write().retry(ApiRequest.Retry.NEVER)).status());
    assertEquals(2, lookUps.get());
  }

  @Test
  void failoverWorksAfterTheDnsHasFailed() {
    List<String> both = List.of("first.test:" + node.port(), "second.test:" + node.port());
    try (Api client =
        new Api(node.settings().endpoints(both).resolver(this::resolve).build(Map.of()))) {
      client.call(write());
      Waits.until(() -> lookUps.get() == 2);
      resolver = _ -> late.join();
      node.script =
          r -> r.headers().getFirst("Host").startsWith("first") ? Reply.DROP : Reply.ok("{}");

      assertEquals("http://" + both.getLast(), client.call(write()).endpoint());
    }
  }

  @Test
  void nodeThatHasMovedIsFoundAgain() {
    resolver = _ -> addresses(lookUps.get() == 1 ? 2 : 1);

    assertEquals(200, api.call(write()).status());
  }

  @Test
  void firstLookUpCountsAgainstTheTimeoutAndNothingIsSentAfterIt() {
    resolver = _ -> late.join();
    Request request = Request.put("/v1/kv/late").timeout(Duration.ofMillis(300));

    LockstepException failure = assertThrows(LockstepException.class, () -> api.call(request));
    late.complete(addresses(1));
    api.call(write());

    assertEquals(Outcome.NOT_APPLIED, failure.outcome());
    assertEquals(List.of("PUT /v1/kv/a"), node.lines());
  }

  @Test
  void interruptEndsTheWaitForALookUp() {
    Thread caller = Thread.currentThread();
    resolver =
        _ -> {
          caller.interrupt();
          return late.join();
        };

    assertThrows(InterruptedException.class, () -> api.callInterruptibly(write()));
  }
}
