package io.lockstep.bench.regions;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * TCP relays on loopback that delay each byte, and the end of a connection, by half a round trip in
 * each direction. They have their own event loop, so that busy clients do not add to the delay.
 */
final class DelayingRelays implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final Vertx vertx =
      Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(1));
  private final NetClient dialer = vertx.createNetClient();
  private final long delayNanos;

  DelayingRelays(Duration roundTrip) {
    this.delayNanos = roundTrip.toNanos() / 2;
  }

  /** Relays connections from {@code port}, or from a free port if that is 0. Returns the port. */
  int open(int port, int targetPort) throws IOException {
    try {
      return await(
              vertx
                  .createNetServer()
                  .connectHandler(caller -> relay(caller, targetPort))
                  .listen(port, HOST))
          .actualPort();
    } catch (CompletionException failed) {
      throw new IOException(
          "a relay cannot listen on port " + port + ": choose other ports with --base-port",
          failed);
    }
  }

  private void relay(NetSocket caller, int targetPort) {
    Future<NetSocket> target =
        dialer
            .connect(targetPort, HOST)
            .onSuccess(connected -> forward(connected, Future.succeededFuture(caller)))
            .onFailure(refused -> caller.close());
    forward(caller, target);
  }

  private void forward(NetSocket from, Future<NetSocket> to) {
    from.handler(bytes -> later(to, socket -> socket.write(bytes)));
    from.endHandler(ended -> later(to, NetSocket::close));
    from.exceptionHandler(failure -> from.close());
  }

  /** All timers have one delay and one event loop, so they fire in the order of their creation. */
  private void later(Future<NetSocket> socket, Consumer<NetSocket> step) {
    vertx.timer(delayNanos, TimeUnit.NANOSECONDS).onSuccess(due -> socket.onSuccess(step::accept));
  }

  /** Closes all ports and connections. */
  @Override
  public void close() {
    await(vertx.close());
  }

  private static <T> T await(Future<T> result) {
    return result.toCompletionStage().toCompletableFuture().join();
  }
}
