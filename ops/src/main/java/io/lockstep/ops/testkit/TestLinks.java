package io.lockstep.ops.testkit;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Forwards further loopback ports to the node's own, unless a test has cut them. */
final class TestLinks {
  private static final String HOST = "127.0.0.1";

  private final Vertx vertx;
  private final NetClient client;
  private final Map<Integer, NetServer> servers = new HashMap<>();
  private final Set<NetSocket> sockets = ConcurrentHashMap.newKeySet();
  private volatile boolean cut;

  TestLinks(Vertx vertx) {
    this.vertx = vertx;
    this.client = vertx.createNetClient();
  }

  /** Returns the address that leads to a port. */
  String open(int port) {
    NetServer server =
        servers.computeIfAbsent(
            port,
            _ ->
                vertx
                    .createNetServer()
                    .connectHandler(socket -> forward(socket, port))
                    .listen(0, HOST)
                    .await());
    return HOST + ":" + server.actualPort();
  }

  void cut() {
    cut = true;
    sockets.forEach(socket -> socket.close().otherwiseEmpty().await());
  }

  void restore() {
    cut = false;
  }

  private void forward(NetSocket socket, int port) {
    var requests = socket.pipe();
    // A cut either finds this socket, or comes before the check.
    sockets.add(socket.closeHandler(_ -> sockets.remove(socket)));
    if (cut) {
      socket.close();
      return;
    }
    client
        .connect(port, HOST)
        .onFailure(_ -> socket.close())
        .onSuccess(node -> {
          requests.to(node);
          node.pipeTo(socket);
        });
  }
}
