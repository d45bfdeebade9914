package io.lockstep.etcd.grpc;

import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.frontend.request.Problem;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The errors of the gRPC transport itself. They have the codes and texts of etcd 3.5. */
final class GrpcErrors {
  private static final int DEADLINE_EXCEEDED = 4;
  private static final int MESSAGE_BYTES_MAX = 1_024;
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  static final EtcdError DEADLINE = new EtcdError(DEADLINE_EXCEEDED, "context deadline exceeded");

  private GrpcErrors() {}

  /** A request that violates the protocol. gRPC calls this an internal error. */
  static EtcdError malformed(String cause) {
    return new EtcdError(EtcdError.INTERNAL, "grpc: " + cause, 400);
  }

  static EtcdError tooLarge(String sizes) {
    return new EtcdError(
        EtcdError.RESOURCE_EXHAUSTED,
        "grpc: received message larger than max (" + sizes + ")",
        413);
  }

  static EtcdError unsupported(String message) {
    return new EtcdError(EtcdError.UNIMPLEMENTED, message, 415);
  }

  /** The error for a path that is not a method of this node. */
  static EtcdError unknownMethod(String path) {
    int end = path.lastIndexOf('/');
    String service = end > 0 ? path.substring(1, end) : "";
    boolean isKnown =
        EtcdMethods.all().stream().anyMatch(known -> known.name().startsWith("/" + service + "/"));
    String message =
        isKnown
            ? "unknown method " + path.substring(end + 1) + " for service " + service
            : "unknown service " + service;
    return new EtcdError(EtcdError.UNIMPLEMENTED, message, 404);
  }

  /** The error for a problem that the HTTP server found. */
  static EtcdError of(Problem problem, boolean hasToken) {
    return switch (problem.code()) {
      case VALUE_TOO_LARGE -> tooLarge(Frames.MESSAGE_BYTES_MAX + " bytes");
      case TOO_MANY_CONNECTIONS, BODY_TIMEOUT ->
          new EtcdError(EtcdError.UNAVAILABLE, "etcdserver: " + problem.detail(), problem.status());
      default -> EtcdError.of(problem, hasToken);
    };
  }

  /**
   * Encodes a text for the trailer {@code grpc-message}. Shortens a long text, which may quote the
   * request, because clients limit the size of trailers.
   */
  static String percentEncoded(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, MESSAGE_BYTES_MAX);
    StringBuilder encoded = new StringBuilder(length);
    for (int i = 0; i < length; i++) {
      byte next = bytes[i];
      // HTTP/2 forbids a space at either end of a value.
      boolean isInnerSpace = next == ' ' && i > 0 && i < length - 1;
      if (isInnerSpace || (next > ' ' && next <= '~' && next != '%')) {
        encoded.append((char) next);
      } else {
        encoded.append('%').append(HEX.toHexDigits(next));
      }
    }
    return encoded.toString();
  }
}
