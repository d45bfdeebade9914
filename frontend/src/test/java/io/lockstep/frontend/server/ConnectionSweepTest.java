package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.connection.ClientLimits;
import io.lockstep.frontend.connection.ClientSocket;
import io.lockstep.frontend.connection.Http1RequestChannel;
import io.lockstep.frontend.connection.Http2Detector;
import io.lockstep.frontend.connection.Http2Session;
import io.lockstep.frontend.connection.RequestChannel;
import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.raft.vertx.VertxInternals;
import io.lockstep.service.StepwiseWalk;
import io.lockstep.testing.Waiting;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls the sweeps of real connections with chosen times. */
@Timeout(60)
class ConnectionSweepTest {
  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

  /** More than the system's buffers of a connection. */
  private static final int LARGE_BYTES = 16 << 20;

  private final Queue<String> answered = new ConcurrentLinkedQueue<>();
  private final Vertx vertx = Vertx.vertx();
  private final UnsentLimit unsent = new UnsentLimit(64 << 20);
  private final HttpLoop loop =
      new HttpLoop(vertx.getOrCreateContext(), HttpOptions.listen("127.0.0.1", 0), unsent);
  private final Queue<Channel> channels = new ConcurrentLinkedQueue<>();
  private final List<Socket> clients = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    vertx.close().await();
  }

  private <T> T onLoop(Supplier<T> step) {
    return CompletableFuture.supplyAsync(step, task -> loop.context().runOnContext(_ -> task.run()))
        .join();
  }

  private int listen(Consumer<Connection> accepted) {
    return listen(accepted, request -> request.response().end());
  }

  private int listen(Consumer<Connection> accepted, Handler<HttpServerRequest> requests) {
    HttpServer server =
        vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false));
    server.requestHandler(requests);
    server.connectionHandler(http -> {
      accepted.accept(new Connection(new ClientSocket(http, vertx, "", unsent, 0), loop, 0, 0));
      channels.add(VertxInternals.channel(http));
    });
    return onLoop(() -> server.listen(0, "127.0.0.1")).await().actualPort();
  }

  @Test
  void sweepClosesOneStepOfIdleConnectionsInATurn() throws IOException {
    int port = listen(_ -> {});
    for (int i = 0; i < StepwiseWalk.STEP_ITEMS + 10; i++) {
      clients.add(new Socket(InetAddress.getLoopbackAddress(), port));
    }
    Waiting.until("all are accepted", () -> channels.size() == clients.size());
    long open =
        onLoop(() -> {
          loop.sweep(HOUR_NANOS);
          return channels.stream().filter(Channel::isOpen).count();
        });
    assertEquals(10, open);
    Waiting.until("the others are closed", () -> channels.stream().noneMatch(Channel::isOpen));
  }

  @Test
  void skippedConnectionEndsAtItsIdleLimit() throws IOException {
    connectionAfterARequest();
    long limitMillis = loop.options().times().idleMillisMax();

    sweepAt(1);
    sweepAt(limitMillis);
    assertTrue(onLoop(channels.element()::isOpen));
    sweepAt(limitMillis + 1);

    assertFalse(onLoop(channels.element()::isOpen));
  }

  @Test
  void requestLetsTheNextSweepsCheckASkippedConnection() throws IOException {
    Connection connection = connectionAfterARequest();
    sweepAt(1);

    request("/large");

    assertTrue(findsStalledInASecondFrom(2, connection));
  }

  @Test
  void idleConnectionIsCheckedOnlyEveryTenSeconds() throws IOException {
    Connection idle = connectionAfterARequest();
    sweepAt(1);

    // Only a check notices data that no request has caused.
    var _ = onLoop(() -> channels.element().pipeline().firstContext().writeAndFlush(large()));

    assertFalse(findsStalledInASecondFrom(2, idle));
    assertTrue(findsStalledInASecondFrom(10_001, idle));
  }

  private static ByteBuf large() {
    return Unpooled.wrappedBuffer(new byte[LARGE_BYTES]);
  }

  private boolean findsStalledInASecondFrom(long millis, Connection connection) {
    return LongStream.range(millis, millis + 1_000)
        .anyMatch(now -> {
          sweepAt(now);
          return onLoop(connection.socket()::stalledNanos) > 0;
        });
  }

  private void sweepAt(long millis) {
    onLoop(() -> {
      loop.sweep(TimeUnit.MILLISECONDS.toNanos(millis));
      return true;
    });
  }

  /** Connects a client that never reads. Its request ends at the time 0. */
  private Connection connectionAfterARequest() throws IOException {
    CompletableFuture<Connection> accepted = new CompletableFuture<>();
    int port = listen(accepted::complete, request -> answer(accepted.join(), request));
    clients.add(new Socket(InetAddress.getLoopbackAddress(), port));
    request("/");
    return accepted.join();
  }

  private void request(String path) throws IOException {
    String head = "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n";
    clients.getFirst().getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
    Waiting.until("the response is written", () -> answered.contains(path));
  }

  private void answer(Connection connection, HttpServerRequest request) {
    Class<?>[] types = {NodeInfo.class};
    var node = (NodeInfo) Proxy.newProxyInstance(types[0].getClassLoader(), types, (_, _, _) -> 0L);
    ServerContext parts =
        new ServerContext(
            node,
            (_, _, _) -> {},
            "test-",
            new AtomicLong(),
            unsent,
            new RequestMemory(LARGE_BYTES),
            new RetainedStateLimit(),
            null,
            null,
            null,
            ServerContext.Port.CLIENT,
            /* isLocal= */ true);
    Exchange exchange =
        connection.begin(new Http1RequestChannel(request, connection.socket()), parts);
    request.response().end(Buffer.buffer(new byte[request.path().equals("/") ? 0 : LARGE_BYTES]));
    connection.end(exchange, 0);
    answered.add(request.path());
  }

  @Test
  void lateSweepDoesNotResetAStreamWhoseResponseWasJustWritten() throws IOException {
    int port = listen(one -> Http2Detector.addTo(one.socket(), () -> true, () -> startHttp2(one)));
    try (RawHttp2Client client = new RawHttp2Client(port)) {
      client.ping();
      assertEquals("fresh", client.request("GET", "/").response().text());
    }
  }

  /** Starts a session that writes its response between two sweeps that are an hour apart. */
  private Http2Session startHttp2(Connection connection) {
    Http2Session.Listener listener =
        new Http2Session.Listener() {
          @Override
          public void request(RequestChannel request) {
            loop.sweep(0);
            request.send(200, Buffer.buffer("fresh"));
            loop.sweep(HOUR_NANOS);
          }

          @Override
          public void refused(String reason) {
            throw new AssertionError(reason);
          }
        };
    Http2Session session =
        new Http2Session(
            connection.socket(),
            loop.context(),
            ClientLimits.of(TestNode.newGate(), 1, 1).streams(),
            new Http2Session.HeadLimit(1_024, 1_024),
            listener,
            0);
    connection.speaksHttp2(session);
    return session;
  }
}
