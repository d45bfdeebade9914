package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Faults below HTTP. */
@Timeout(120)
class ConnectionsTest {
  private static final String OK =
      "HTTP/1.1 200 OK\r\nLockstep-Node: a\r\nContent-Length: 2\r\n\r\n{}";

  private static Api connect(String... endpoints) {
    return new Api(
        Settings.builder()
            .endpoints(List.of(endpoints))
            .timeout(Duration.ofMinutes(10))
            .build(Map.of()));
  }

  private static Request writeOnce() {
    return Request.put("/v1/kv/a").retry(ApiRequest.Retry.NEVER);
  }

  private static LockstepException failure(Api api, Request request) {
    return assertThrows(LockstepException.class, () -> api.call(request));
  }

  private static void openIdleConnections(Api api, ScriptedNode node, int count) {
    CountDownLatch arrived = new CountDownLatch(count);
    node.script =
        _ -> {
          arrived.countDown();
          arrived.await();
          return Reply.ok("{}");
        };
    Stream.generate(() -> api.callAsync(Request.get("/v1/kv/a")))
        .limit(count)
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void forgottenConnectionsToAllEndpointsCostOneAttempt() {
    try (ScriptedNode first = new ScriptedNode();
        ScriptedNode second = new ScriptedNode();
        Api api = connect(first.endpoint(), second.endpoint())) {
      AtomicInteger swallowed = new AtomicInteger();
      for (ScriptedNode node : List.of(first, second)) {
        openIdleConnections(api, node, 8);
        api.routes.failOver(api.routes.current(), "the test fills the next pool");
        Set<Integer> forgotten =
            node.seen.stream().map(Seen::clientPort).collect(Collectors.toSet());
        node.script =
            request ->
                forgotten.contains(request.clientPort()) && swallowed.incrementAndGet() > 0
                    ? Reply.never()
                    : Reply.ok("{}");
      }

      api.call(Request.get("/v1/kv/a").attemptTimeout(Duration.ofMillis(300)));

      Waits.until(() -> swallowed.get() > 0);
      assertEquals(1, swallowed.get());
    }
  }

  @Test
  void callsShareAConnectionAndALostRequestIsNotRepeated() {
    try (ScriptedNode node = new ScriptedNode();
        Api api = connect(node.endpoint())) {
      api.call(writeOnce());
      node.script = _ -> Reply.DROP;

      assertEquals(Outcome.UNKNOWN, failure(api, writeOnce()).outcome());
      assertEquals(2, node.seen.size());
      assertEquals(node.seen.getFirst().clientPort(), node.seen.getLast().clientPort());
    }
  }

  @Test
  void idleConnectionThatTheNodeHasClosedIsNotUsed() throws Exception {
    try (SocketNode node =
            new SocketNode(connection -> {
              SocketNode.readHead(connection);
              SocketNode.write(connection, OK);
            });
        Api api = connect("127.0.0.1:" + node.port())) {
      api.call(writeOnce());
      node.connections.getFirst().close();

      assertEquals(200, api.call(writeOnce()).status());
    }
  }

  @Test
  void stalledHandshakeTimesOutAndIsNotApplied() throws Exception {
    try (SocketNode node = new SocketNode(_ -> {});
        Api api = connect("https://127.0.0.1:" + node.port())) {
      LockstepException error = failure(api, writeOnce().attemptTimeout(Duration.ofMillis(200)));

      assertEquals(Outcome.NOT_APPLIED, error.outcome());
      assertTrue(error.getMessage().contains("(timed out)"), error.getMessage());
    }
  }

  @Test
  void requestThatTheNodeDoesNotReadTimesOut() throws Exception {
    try (SocketNode node = new SocketNode(_ -> {});
        Api api = connect("127.0.0.1:" + node.port())) {
      Request large = writeOnce().body(new byte[32 << 20]).attemptTimeout(Duration.ofMillis(300));

      assertTrue(failure(api, large).getMessage().contains("(timed out)"));
    }
  }

  @Test
  void requestInTheSendBufferIsNotDeliveredAfterItsTimeout() throws Exception {
    try (SocketNode node = new SocketNode(_ -> {});
        Api api = connect("127.0.0.1:" + node.port())) {
      failure(api, writeOnce().body(new byte[1 << 20]).attemptTimeout(Duration.ofMillis(500)));
      Waits.until(() -> !node.connections.isEmpty());

      assertThrows(
          SocketException.class, node.connections.getFirst().getInputStream()::readAllBytes);
    }
  }

  @Test
  void responseThatKeepsArrivingWithoutAnEndTimesOut() throws Exception {
    try (SocketNode node =
            new SocketNode(connection -> {
              while (true) {
                SocketNode.write(connection, "HTTP/1.1 100 Continue\r\n\r\n");
              }
            });
        Api api = connect("127.0.0.1:" + node.port())) {
      Request request = writeOnce().attemptTimeout(Duration.ofMillis(300));

      assertTrue(failure(api, request).getMessage().contains("(timed out)"));
    }
  }

  @Test
  void refusalBeforeTheEndOfALargeRequestIsReported() throws Exception {
    try (SocketNode node =
            new SocketNode(connection -> {
              SocketNode.readHead(connection);
              String body = "{\"code\":\"too-large\",\"outcome\":\"not_applied\"}";
              SocketNode.write(
                  connection,
                  "HTTP/1.1 413 No\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
              connection.close();
            });
        Api api = connect("127.0.0.1:" + node.port())) {
      assertEquals("too-large", failure(api, writeOnce().body(new byte[32 << 20])).code());
    }
  }

  @Test
  void streamOutlastsItsAttemptAndASilence() throws Exception {
    try (SocketNode node =
            new SocketNode(connection -> {
              SocketNode.readHead(connection);
              SocketNode.write(
                  connection,
                  "HTTP/1.1 200 OK\r\nLockstep-Node: a\r\nTransfer-Encoding: chunked\r\n\r\n3");
            });
        Api api = connect("127.0.0.1:" + node.port());
        ResponseStream stream =
            api.open(Request.get("/v1/watch/a").attemptTimeout(Duration.ofMillis(200)))) {
      assertThrows(SocketTimeoutException.class, () -> stream.read(Duration.ofMillis(600)));
      SocketNode.write(node.connections.getLast(), "\r\nab\n\r\n0\r\n\r\n");

      assertEquals("ab", new String(stream.readLine(Duration.ofMinutes(1)), UTF_8));
      assertNull(stream.read(Duration.ofMinutes(1)));
    }
  }

  @ParameterizedTest
  @CsvSource({"http, true", "http, false", "https, true", "https, false"})
  void interruptEndsAWaitForASilentNode(String scheme, boolean virtual) throws Exception {
    CountDownLatch arrived = new CountDownLatch(1);
    try (SocketNode node =
            new SocketNode(connection -> {
              assertTrue(connection.getInputStream().read() >= 0);
              arrived.countDown();
            });
        Api api = connect(scheme + "://127.0.0.1:" + node.port())) {
      FutureTask<Response> call =
          new FutureTask<>(() -> api.callInterruptibly(writeOnce().waits(Duration.ofHours(1))));
      Thread thread = virtual ? Thread.ofVirtual().start(call) : Thread.ofPlatform().start(call);
      arrived.await();
      thread.interrupt();

      assertInstanceOf(
          InterruptedException.class,
          assertThrows(ExecutionException.class, () -> call.get(50, SECONDS)).getCause());
    }
  }

  @Test
  void closingTheClientEndsTheWaitForALatch() throws Exception {
    try (ScriptedNode node = new ScriptedNode()) {
      node.script = _ -> Reply.never();
      Client client = new Client(node.settings().build(Map.of()));
      FutureTask<Boolean> wait =
          new FutureTask<>(() -> client.latch("a").arriveAndAwait("me", 2, Duration.ofHours(1)));
      Thread.ofPlatform().start(wait);
      node.awaitRequest("POST /v1/latches/a:arrive");
      client.close();

      Throwable cause =
          assertThrows(ExecutionException.class, () -> wait.get(50, SECONDS)).getCause();
      assertEquals("closed", assertInstanceOf(LockstepException.class, cause).code());
    }
  }

  @Test
  void headerWithALineEndIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> writeOnce().header("Accept", "a\r\nb: c"));
  }

  @Test
  void httpsAtAPlainPortSaysToWriteHttp() throws Exception {
    try (SocketNode node =
            new SocketNode(connection -> {
              SocketNode.write(connection, "HTTP/1.1 400 No\r\nContent-Length: 0\r\n\r\n");
              connection.getInputStream().readAllBytes();
            });
        Api api = connect("https://127.0.0.1:" + node.port())) {
      String message = failure(api, writeOnce()).getMessage();

      assertTrue(message.contains("write the endpoint with http://"), message);
    }
  }

  @ParameterizedTest
  @CsvSource({"http, PUT http://127.0.0.9:1/v1/kv/a HTTP", "https, CONNECT 127.0.0.9:1 HTTP"})
  void proxyOfTheJvmGetsTheRequest(String scheme, String start) throws Exception {
    BlockingQueue<String> heads = new LinkedBlockingQueue<>();
    ProxySelector before = ProxySelector.getDefault();
    try (SocketNode proxy =
        new SocketNode(connection -> {
          heads.add(SocketNode.readHead(connection));
          SocketNode.write(connection, "HTTP/1.1 407 No\r\nContent-Length: 0\r\n\r\n");
        })) {
      ProxySelector.setDefault(
          ProxySelector.of(
              new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), proxy.port())));
      try (Api api = connect(scheme + "://127.0.0.9:1")) {
        assertTrue(failure(api, writeOnce()).getMessage().contains("status 407"));
      }
      assertTrue(heads.take().startsWith(start));
    } finally {
      ProxySelector.setDefault(before);
    }
  }
}
