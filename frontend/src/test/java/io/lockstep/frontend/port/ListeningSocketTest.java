package io.lockstep.frontend.port;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.raft.vertx.VertxInternals;
import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListeningSocketTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closedSocketRefusesAtOnceAndKeepsItsConnections(boolean nativeTransport) throws Exception {
    Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(nativeTransport));
    try {
      ListeningSocket listening = new ListeningSocket();
      Promise<Channel> accepted = Promise.promise();
      int port =
          vertx
              .createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false))
              .connectionHandler(client -> {
                listening.accepted(client);
                accepted.tryComplete(VertxInternals.channel(client));
              })
              .requestHandler(request -> request.response().end())
              .listen(0, "127.0.0.1")
              .await()
              .actualPort();
      try (Socket open = new Socket(InetAddress.getLoopbackAddress(), port)) {
        Promise<Void> second = Promise.promise();
        // On the socket's own thread, the event loop cannot run between the close and the connect.
        accepted
            .future()
            .await(30, SECONDS)
            .parent()
            .eventLoop()
            .execute(() -> listening.close().compose(closed -> connect(port)).onComplete(second));
        Throwable failure =
            second.future().transform(end -> Future.succeededFuture(end.cause())).await();
        assertInstanceOf(ConnectException.class, failure);
        open.getOutputStream()
            .write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertEquals(
            "HTTP/1.1 200",
            new String(open.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
      }
    } finally {
      vertx.close().await();
    }
  }

  private static Future<Void> connect(int port) {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return Future.succeededFuture();
    } catch (IOException e) {
      return Future.failedFuture(e);
    }
  }
}
