package io.lockstep.bench.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * A keep-alive connection to a node. Responses arrive in the order of the requests. Owned by the
 * event loop that opened it.
 */
final class BenchConnection {
  private final String node;
  private final NetSocket socket;

  // Never read. The field keeps the client reachable, because Vert.x closes the connections of a
  // client that was garbage-collected.
  @SuppressWarnings({"unused", "FieldCanBeLocal"})
  private final NetClient client;

  /** The handlers of the requests that have no response yet, in the order of the requests. */
  private final ArrayDeque<Consumer<RawResponse>> handlers = new ArrayDeque<>();

  private Runnable onEnd = () -> {};

  private BenchConnection(NetClient client, String node, NetSocket socket) {
    this.client = client;
    this.node = node;
    this.socket = socket;
    ResponseParser parser = new ResponseParser(answer -> handlers.remove().accept(answer));
    socket.handler(parser::accept);
    socket.closeHandler(closed -> onEnd.run());
    socket.exceptionHandler(failure -> {}); // Vert.x calls the close handler next
  }

  /** Connects to {@code node}, {@code host:port}. */
  static Future<BenchConnection> open(NetClient client, String node) {
    int colon = node.lastIndexOf(':');
    return client
        .connect(Integer.parseInt(node.substring(colon + 1)), node.substring(0, colon))
        .map(socket -> new BenchConnection(client, node, socket));
  }

  /** Connects to the Unix socket of a node. */
  static Future<BenchConnection> open(NetClient client, Path file) {
    return client
        .connect(SocketAddress.domainSocketAddress(file.toString()))
        .map(socket -> new BenchConnection(client, "localhost", socket));
  }

  /** Calls {@code ended} when either side closes the connection. */
  void onEnd(Runnable ended) {
    onEnd = ended;
  }

  /** Sends a request; {@code then} gets the response. */
  void send(String method, String path, String body, Consumer<RawResponse> then) {
    handlers.add(then);
    socket.write(request(method, path, body, ""));
  }

  /** Sends the bytes of a request; {@code then} gets the response. */
  void send(byte[] request, Consumer<RawResponse> then) {
    handlers.add(then);
    socket.write(Buffer.buffer(request));
  }

  /**
   * Requests a stream of JSON lines. {@code pieces} gets all bytes that arrive, including the
   * headers and the chunk framing. The future completes when the stream begins. It fails if the
   * status is not 200, or if the node closes the connection first. The connection ends with the
   * stream.
   */
  Future<Void> stream(String method, String path, String body, Handler<Buffer> pieces) {
    Promise<Void> begun = Promise.promise();
    socket.handler(piece -> {
      if (!begun.future().isComplete()) {
        if (piece.toString().startsWith("HTTP/1.1 200 ")) {
          begun.complete();
        } else {
          begun.fail("expected a stream, received: " + piece);
        }
      }
      pieces.handle(piece);
    });
    socket.closeHandler(closed -> {
      begun.tryFail(node + " closed the connection");
      onEnd.run();
    });
    socket.write(
        request(method, path, body, "Accept: application/x-ndjson\r\nConnection: close\r\n"));
    return begun.future();
  }

  private Buffer request(String method, String path, String body, String headers) {
    return Buffer.buffer(
        method
            + " "
            + path
            + " HTTP/1.1\r\nHost: "
            + node
            + "\r\nContent-Type: text/plain\r\n"
            + headers
            + "Content-Length: "
            + body.length()
            + "\r\n\r\n"
            + body);
  }

  void close() {
    socket.close();
  }
}
