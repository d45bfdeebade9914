package io.lockstep.etcd.grpc;

import com.google.protobuf.Message;
import io.lockstep.etcd.EtcdException;
import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.etcd.EtcdService;
import io.lockstep.etcd.RequestStream;
import io.lockstep.etcd.proto.HealthCheckRequest;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.RequestMemory;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.function.Consumer;

/** Serves the gRPC calls of one event loop: the methods of etcd, and the health service. */
public final class GrpcResource {
  /** The methods that need no client certificate, like their equivalents in the JSON gateway. */
  public static final List<String> WITHOUT_CERTIFICATE =
      List.of(HealthService.CHECK, HealthService.WATCH, "/etcdserverpb.Auth/Authenticate");

  /** A smaller message needs so little memory that its fields are not counted. */
  private static final int COUNTED_BYTES_MIN = 128;

  private final EtcdService service;
  private final HealthService health;
  private final OpenCalls open;

  public GrpcResource(HttpLoop loop, Coordinator coordinator, EtcdService service) {
    this.service = service;
    this.health = new HealthService(loop, coordinator);
    this.open = new OpenCalls(loop, coordinator);
  }

  public static boolean isHealthCheck(String path) {
    return HealthService.serves(path);
  }

  /** Whether a request is a gRPC call. */
  public static boolean accepts(Exchange exchange) {
    return Metadata.isGrpc(exchange);
  }

  /**
   * If a request is a gRPC call, takes its token from the metadata, and makes the server report its
   * errors as a gRPC status. Must run before the server checks the request.
   */
  public static void prepare(Exchange exchange) {
    if (accepts(exchange)) {
      Metadata.useToken(exchange);
      exchange.response().delegateProblems(problem -> GrpcCall.refuse(exchange, problem));
    }
  }

  public void serve(Exchange exchange) {
    String path = exchange.target().path();
    EtcdMethod method = EtcdMethods.named(path);
    boolean isStream =
        method == null ? path.equals(HealthService.WATCH) : method.kind() != EtcdMethod.Kind.UNARY;
    exchange.record().route(isStream ? "etcd gRPC stream" : "etcd gRPC");
    GrpcCall call = new GrpcCall(exchange, isStream, open::remove);
    call.attempt(() -> {
      if (method == null && !HealthService.serves(path)) {
        throw new EtcdException(GrpcErrors.unknownMethod(path));
      }
      exchange.record().operation(path);
      Metadata.requireProtobuf(exchange);
      open.add(call, Metadata.timeoutNanos(exchange), Metadata.requiresLeader(exchange));
      if (method == null) {
        readRequest(
            call,
            HealthCheckRequest.getDefaultInstance(),
            request -> health.serve(call, (HealthCheckRequest) request));
      } else {
        start(call, method);
      }
    });
  }

  private void start(GrpcCall call, EtcdMethod method) {
    Exchange exchange = call.exchange();
    if (method.kind() == EtcdMethod.Kind.BIDIRECTIONAL) {
      RequestStream receiver = service.start(method, exchange, call);
      call.receive(new StreamedRequests(call, method.request(), receiver));
    } else {
      readRequest(
          call, method.request(), request -> service.start(method, exchange, call).accept(request));
    }
  }

  /** Reads the only request of a call, which has the type of {@code empty}. */
  private static void readRequest(GrpcCall call, Message empty, Consumer<Message> then) {
    Exchange exchange = call.exchange();
    exchange.body(
        Frames.PREFIX_BYTES + Frames.MESSAGE_BYTES_MAX,
        ProblemCode.VALUE_TOO_LARGE,
        body -> call.attempt(() -> then.accept(parse(exchange, body, empty))));
  }

  private static Message parse(Exchange exchange, Bytes body, Message empty) {
    byte[] message = Frames.onlyMessage(body);
    if (message.length >= COUNTED_BYTES_MIN) {
      long needed = RequestMemory.ofItems(body, RequestParser.countFields(message, empty));
      if (!exchange.serverContext().requestMemory().reserve(exchange, needed)) {
        throw new ProblemException(RequestMemory.exhausted());
      }
    }
    return RequestParser.parse(message, empty);
  }
}
