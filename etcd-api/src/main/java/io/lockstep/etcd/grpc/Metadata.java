package io.lockstep.etcd.grpc;

import io.lockstep.etcd.EtcdException;
import io.lockstep.frontend.server.Exchange;
import io.vertx.core.http.HttpHeaders;
import java.util.Locale;

/** Reads the request headers of a gRPC call. */
final class Metadata {
  static final String CONTENT_TYPE = "application/grpc";

  private Metadata() {}

  static boolean isGrpc(Exchange exchange) {
    if (!exchange.channel().isHttp2() || !exchange.method().equals("POST")) {
      return false;
    }
    String type = mediaType(exchange);
    return type.equals(CONTENT_TYPE) || type.startsWith(CONTENT_TYPE + "+");
  }

  private static String mediaType(Exchange exchange) {
    String header = exchange.header(HttpHeaders.CONTENT_TYPE);
    if (header == null) {
      return "";
    }
    int end = header.indexOf(';');
    return (end < 0 ? header : header.substring(0, end)).strip().toLowerCase(Locale.ROOT);
  }

  /** Throws {@link EtcdException} unless the messages are protobuf without compression. */
  static void requireProtobuf(Exchange exchange) {
    String type = mediaType(exchange);
    if (!type.equals(CONTENT_TYPE) && !type.equals(CONTENT_TYPE + "+proto")) {
      throw new EtcdException(
          GrpcErrors.unsupported("grpc: " + type + " is not supported: send protobuf"));
    }
    String encoding = exchange.header("grpc-encoding");
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      exchange.with("grpc-accept-encoding", "identity");
      throw new EtcdException(
          GrpcErrors.unsupported(
              "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + '"'));
    }
  }

  /** Makes the header {@code token} identify the client, in place of {@code authorization}. */
  static void useToken(Exchange exchange) {
    String token = exchange.header("token");
    if (token != null && !token.isEmpty()) {
      exchange.identity().useToken(token);
    }
  }

  static long timeoutNanos(Exchange exchange) {
    String text = exchange.header("grpc-timeout");
    return text == null ? GrpcTimeout.NONE_NANOS : GrpcTimeout.nanos(text);
  }

  /** Whether the call comes from etcd's Go client, which alone states its version. */
  static boolean isOfGoClient(Exchange exchange) {
    return exchange.header("client-api-version") != null;
  }

  /** Whether the call must fail while this node knows no leader. */
  static boolean requiresLeader(Exchange exchange) {
    return "true".equalsIgnoreCase(exchange.header("hasleader"));
  }
}
