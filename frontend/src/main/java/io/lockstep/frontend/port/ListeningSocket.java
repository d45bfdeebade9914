package io.lockstep.frontend.port;

import io.lockstep.raft.vertx.VertxInternals;
import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes the listening socket of a server and leaves its connections open. Vert.x can only close
 * both together. Methods may be called from any thread.
 */
final class ListeningSocket {
  /** Null until the first client connects, because Vert.x reveals it only through a connection. */
  private volatile @Nullable Channel channel;

  /** Call for each connection that the server accepts. */
  void accepted(HttpConnection client) {
    if (channel == null) {
      channel = VertxInternals.channel(client).parent();
    }
  }

  /** Completes when new connections are refused, or at once if no client has ever connected. */
  Future<Void> close() {
    Channel socket = channel;
    if (socket == null) {
      return Future.succeededFuture();
    }
    Promise<Void> refused = Promise.promise();
    Runnable complete = refused::complete;
    // Without the native transport, the JDK keeps the socket open until the event loop's next
    // select. A scheduled task runs after that select, but a plain task can run before it.
    socket
        .close()
        .addListener(closed -> {
          var _ = socket.eventLoop().schedule(complete, 0, TimeUnit.MILLISECONDS);
        });
    return refused.future();
  }
}
