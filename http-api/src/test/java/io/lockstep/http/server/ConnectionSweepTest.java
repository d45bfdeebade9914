package io.lockstep.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.http.connection.ClientLimits;
import io.lockstep.http.connection.ClientSocket;
import io.lockstep.http.connection.Http2Detector;
import io.lockstep.http.connection.Http2Session;
import io.lockstep.http.connection.RequestChannel;
import io.lockstep.http.connection.UnsentLimit;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.RawHttp2Client;
import io.lockstep.http.fixture.Waiting;
import io.lockstep.raft.vertx.VertxInternals;
import io.lockstep.service.StepwiseWalk;
import io.netty.channel.Channel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls the sweeps of real connections with chosen times. */
@Timeout(60)
class ConnectionSweepTest {
  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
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
    HttpServer server =
        vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false));
    server.requestHandler(request -> request.response().end());
    server.connectionHandler(
        http -> {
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
        onLoop(
            () -> {
              loop.sweep(HOUR_NANOS);
              return channels.stream().filter(Channel::isOpen).count();
            });
    assertEquals(10, open);
    Waiting.until("the others are closed", () -> channels.stream().noneMatch(Channel::isOpen));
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
            ClientLimits.of(HttpTestNode.newGate(), 1, 1).streams(),
            new Http2Session.HeadLimit(1_024, 1_024),
            listener,
            0);
    connection.speaksHttp2(session);
    return session;
  }
}
