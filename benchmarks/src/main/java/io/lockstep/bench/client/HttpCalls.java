package io.lockstep.bench.client;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends one request at a time over a connection. The future of a request without success fails. */
public final class HttpCalls {
  /** The length of the empty chunk that ends a response. */
  private static final int LAST_CHUNK_BYTES = "0\r\n\r\n".length();

  private final BenchConnection connection;
  private @Nullable Promise<RawResponse> response;
  private boolean closed;
  private Buffer lastPiece = Buffer.buffer();

  private HttpCalls(BenchConnection connection) {
    this.connection = connection;
    connection.onEnd(this::ended);
  }

  /**
   * Connects to a port of this machine.
   *
   * @param certificate the folder with the certificate of a client; null without TLS
   */
  public static Future<HttpCalls> connect(Vertx vertx, int port, @Nullable Path certificate) {
    NetClientOptions options = new NetClientOptions().setTcpNoDelay(true).setConnectTimeout(30_000);
    if (certificate != null) {
      useTls(options, certificate);
    }
    return BenchConnection.open(vertx.createNetClient(options), "127.0.0.1:" + port)
        .map(HttpCalls::new);
  }

  public static Future<HttpCalls> connect(Vertx vertx, Path socket) {
    return BenchConnection.open(vertx.createNetClient(), socket).map(HttpCalls::new);
  }

  private static void useTls(NetClientOptions options, Path files) {
    options
        .setSsl(true)
        .setSslEngineOptions(
            OpenSSLEngineOptions.isAvailable()
                ? new OpenSSLEngineOptions()
                : new JdkSSLEngineOptions())
        .setHostnameVerificationAlgorithm("HTTPS")
        .setTrustOptions(new PemTrustOptions().addCertPath(files.resolve("ca.crt").toString()))
        .setKeyCertOptions(
            new PemKeyCertOptions()
                .addCertPath(files.resolve("tls.crt").toString())
                .addKeyPath(files.resolve("tls.key").toString()));
  }

  private void ended() {
    closed = true;
    Promise<RawResponse> expected = response;
    if (expected != null) {
      expected.tryFail(new IOException("the node closed the connection"));
    }
  }

  public Future<RawResponse> send(String method, String path, String body) {
    return send(then -> connection.send(method, path, body, then));
  }

  Future<RawResponse> send(byte[] request) {
    return send(then -> connection.send(request, then));
  }

  private Future<RawResponse> send(Consumer<Consumer<RawResponse>> request) {
    if (closed) {
      return Future.failedFuture(new IOException("the connection is closed"));
    }
    Promise<RawResponse> expected = Promise.promise();
    response = expected;
    request.accept(answer -> {
      if (answer.succeeded()) {
        expected.tryComplete(answer);
      } else {
        expected.tryFail(new IOException("status " + answer.status() + ": " + answer.body()));
      }
    });
    return expected.future();
  }

  /**
   * Requests a stream of lines, and passes it to {@code values}. If the stream ends, {@code ended}
   * gets its last bytes, which usually give the reason.
   */
  Future<Void> stream(
      String method, String path, String body, FieldReader values, Consumer<String> ended) {
    connection.onEnd(() -> ended.accept("the stream ended after: " + lastPiece));
    return connection.stream(
        method,
        path,
        body,
        piece -> {
          lastPiece = piece.length() > LAST_CHUNK_BYTES ? piece : lastPiece;
          values.handle(piece);
        });
  }

  public void close() {
    connection.close();
  }
}
