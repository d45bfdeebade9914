package io.lockstep.etcd.grpc;

import com.google.protobuf.Message;
import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdException;
import io.lockstep.etcd.Transport;
import io.lockstep.etcd.proto.SnapshotResponse;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ResponseStream;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the responses and the status of one gRPC call. Runs only on the call's event loop. */
final class GrpcCall implements Transport {
  private static final String STATUS = "grpc-status";
  private static final Map<String, String> OK = Map.of(STATUS, "0");

  private final Exchange exchange;
  private final boolean isStream;
  private final Consumer<GrpcCall> onEnd;
  private @Nullable StreamedRequests requests;
  private @Nullable ResponseStream out;
  private @Nullable SnapshotPadding padding;

  /** The revision of the response, once it has begun. */
  private long revision;

  /**
   * Creates a call.
   *
   * @param isStream whether the method has any number of responses
   * @param onEnd is called when an operation or {@link #abort} ends the call
   */
  GrpcCall(Exchange exchange, boolean isStream, Consumer<GrpcCall> onEnd) {
    this.exchange = exchange;
    this.isStream = isStream;
    this.onEnd = onEnd;
  }

  Exchange exchange() {
    return exchange;
  }

  boolean isStream() {
    return isStream;
  }

  /** Starts to read the requests of a bidirectional call. */
  void receive(StreamedRequests listener) {
    requests = listener;
    exchange.channel().read(listener);
  }

  /** Runs {@code step}. If it throws an {@link EtcdException}, ends the call with its error. */
  void attempt(Runnable step) {
    try {
      step.run();
    } catch (EtcdException e) {
      abort(e.error());
    }
  }

  /** Ends the call with an error, and cancels its operation. */
  void abort(EtcdError error) {
    if (!exchange.isOver()) {
      exchange.cancel(() -> fail(error));
    }
  }

  @Override
  public void respond(long atRevision, Message response) {
    onEnd.accept(this);
    Buffer message = Buffer.buffer(Frames.of(response));
    exchange.response().endWithTrailers(200, atRevision, Metadata.CONTENT_TYPE, message, OK);
  }

  @Override
  public void fail(EtcdError error) {
    ending();
    endWith(exchange, error);
  }

  /** Like {@link #abort}, for a problem that the HTTP server found. */
  static void refuse(Exchange exchange, Problem problem) {
    EtcdError error = GrpcErrors.of(problem, exchange.identity().authorization() != null);
    exchange.cancel(() -> endWith(exchange, error));
  }

  private static void endWith(Exchange exchange, EtcdError error) {
    Map<String, String> trailers =
        Map.of(
            STATUS,
            Integer.toString(error.code()),
            "grpc-message",
            GrpcErrors.percentEncoded(error.message()));
    long now = exchange.serverContext().nodeInfo().revision();
    exchange.response().endWithTrailers(error.status(), now, Metadata.CONTENT_TYPE, null, trailers);
  }

  @Override
  public ResponseStream begin(long atRevision, Runnable drained) {
    ResponseStream stream = new ResponseStream(exchange, drained);
    stream.begin(200, atRevision, Metadata.CONTENT_TYPE);
    revision = atRevision;
    out = stream;
    return stream;
  }

  @Override
  public int send(Message message) {
    if (message instanceof SnapshotResponse piece) {
      padding = padding == null ? new SnapshotPadding() : padding;
      padding.add(piece);
    }
    return write(Frames.of(message));
  }

  @Override
  public void beginParts(int size) {
    write(Frames.prefix(size));
  }

  @Override
  public int sendPart(Message part) {
    return write(part.toByteArray());
  }

  @Override
  public boolean acceptsLargeMessages() {
    return Metadata.isOfGoClient(exchange);
  }

  @Override
  public void endParts() {}

  private int write(byte[] bytes) {
    Objects.requireNonNull(out).write(bytes);
    return bytes.length;
  }

  @Override
  public void end() {
    if (padding != null) {
      write(Frames.of(padding.lastPiece()));
    }
    ending();
    Objects.requireNonNull(out)
        .end(() ->
            exchange.response().endWithTrailers(200, revision, Metadata.CONTENT_TYPE, null, OK));
  }

  private void ending() {
    onEnd.accept(this);
    if (isStream || out != null) {
      exchange.waitForClients(); // The client decides how long a stream takes, so it is not slow.
    }
  }

  @Override
  public void pauseRequests() {
    if (requests != null) {
      requests.pause();
    }
  }

  @Override
  public void resumeRequests() {
    if (requests != null) {
      requests.resume();
    }
  }
}
