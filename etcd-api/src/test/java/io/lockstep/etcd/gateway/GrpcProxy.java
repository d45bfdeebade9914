package io.lockstep.etcd.gateway;

import com.google.protobuf.Message;
import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdException;
import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdMethod.Kind;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;

/**
 * Accepts the requests of etcd's JSON gateway, and sends them to a server as gRPC calls. So a test
 * of the gateway can also run over gRPC.
 */
public final class GrpcProxy implements AutoCloseable {
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final GrpcClient grpc;
  private final int port;

  /** Starts a proxy for the server at {@code serverPort} on loopback. */
  public GrpcProxy(int serverPort) {
    this(serverPort, new HttpClientOptions());
  }

  /** Connects to the server with more options, such as those for TLS. */
  public GrpcProxy(int serverPort, HttpClientOptions options) {
    grpc = new GrpcClient(serverPort, options);
    port =
        vertx
            .createHttpServer()
            .requestHandler(this::accept)
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
  }

  public RawHttpClient client() {
    return new RawHttpClient(port);
  }

  private void accept(HttpServerRequest request) {
    request.body().onSuccess(body -> Thread.startVirtualThread(() -> forward(request, body)));
  }

  private void forward(HttpServerRequest request, Buffer body) {
    String path = request.path();
    EtcdMethod method = EtcdMethods.atPath(path.substring(path.indexOf('/', 1) + 1));
    if (method == null) {
      refuse(request.response(), new EtcdError(EtcdError.NOT_FOUND, "Not Found"));
      return;
    }
    try {
      Bytes json = Bytes.wrap(body.getBytes());
      List<Message> messages =
          method.kind() == Kind.BIDIRECTIONAL
              ? ProtoJsonReader.stream(json, method.request())
              : List.of(ProtoJsonReader.parse(json, method.request()));
      String token = request.getHeader("Authorization");
      GrpcClient.Call call =
          token == null ? grpc.start(method.name()) : grpc.start(method.name(), "token: " + token);
      messages.forEach(call::send);
      request.connection().closeHandler(_ -> call.cancel());
      relay(method, call.end(), request.response());
    } catch (EtcdException unreadable) {
      refuse(request.response(), unreadable.error());
    }
  }

  private static void relay(EtcdMethod method, GrpcClient.Call call, HttpServerResponse response) {
    Message message = call.poll(method.response());
    for (; message != null; message = call.poll(method.response())) {
      JsonWriter json = new JsonWriter(256);
      if (method.kind() == Kind.UNARY) {
        ProtoJsonWriter.write(json, message);
        response.end(Buffer.buffer(json.toArray()));
        return;
      }
      ProtoJsonWriter.write(json.begin().name("result"), message);
      if (!response.headWritten()) {
        response.setChunked(true);
      }
      response.write(Buffer.buffer(json.end().plain("\n").toArray()));
    }
    GrpcClient.Status status = call.status();
    if (status.code() == 0) {
      response.end();
    } else {
      refuse(response, new EtcdError(status.code(), status.message()));
    }
  }

  private static void refuse(HttpServerResponse response, EtcdError error) {
    JsonWriter json = new JsonWriter(256);
    JsonTransport.writeError(json, error);
    if (!response.headWritten()) {
      response.setStatusCode(error.status());
    }
    response.end(Buffer.buffer(json.toArray()));
  }

  @Override
  public void close() {
    vertx.close().await();
    grpc.close();
  }
}
