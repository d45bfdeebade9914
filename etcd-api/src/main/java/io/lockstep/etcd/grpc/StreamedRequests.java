package io.lockstep.etcd.grpc;

import com.google.protobuf.Message;
import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdException;
import io.lockstep.etcd.RequestStream;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.frontend.connection.BodyListener;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.RequestMemory;
import io.vertx.core.buffer.Buffer;

/**
 * Passes the requests of a bidirectional call to their receiver. While the receiver pauses, the
 * body is not read, so that the flow control of HTTP/2 stops the client. Owned by the call's loop.
 */
final class StreamedRequests implements BodyListener {
  /** After so many requests, the loop serves other clients. */
  private static final int REQUESTS_PER_STEP = 64;

  private final GrpcCall call;
  private final Exchange exchange;
  private final Message empty;
  private final RequestStream receiver;
  private final FrameReader frames = new FrameReader();
  private boolean paused;
  private boolean stepScheduled;

  /** After the failure of a node, thousands of watches resume at once. Renewals pass them. */
  private boolean defersFirstStep;

  /** Whether the body has ended, and the receiver does not know that yet. */
  private boolean endPending;

  StreamedRequests(GrpcCall call, Message empty, RequestStream receiver) {
    this.call = call;
    this.exchange = call.exchange();
    this.empty = empty;
    this.receiver = receiver;
    this.defersFirstStep = empty instanceof WatchRequest;
  }

  @Override
  public void chunk(Buffer chunk) {
    frames.add(chunk.getBytes());
    if (defersFirstStep) {
      defersFirstStep = false;
      scheduleStep();
    } else {
      exchange.run(this::step);
    }
  }

  @Override
  public void end() {
    endPending = true;
    exchange.run(this::step);
  }

  @Override
  public void failed() {
    exchange.channel().cut();
  }

  void pause() {
    paused = true;
    exchange.channel().pause();
  }

  void resume() {
    if (paused) {
      paused = false;
      scheduleStep();
    }
  }

  private void scheduleStep() {
    if (!stepScheduled) {
      stepScheduled = true;
      exchange.channel().pause();
      exchange.later(() -> {
        stepScheduled = false;
        step();
        if (isReady()) {
          exchange.channel().resume();
        }
      });
    }
  }

  private boolean isReady() {
    return !paused && !stepScheduled && !exchange.isOver();
  }

  private void step() {
    call.attempt(this::passRequests);
  }

  private void passRequests() {
    for (int passed = 0; isReady(); passed++) {
      if (passed == REQUESTS_PER_STEP) {
        scheduleStep();
        return;
      }
      byte[] message = frames.next();
      if (message == null) {
        chargeIncompleteMessage();
        passEnd();
        return;
      }
      receiver.accept(RequestParser.parse(message, empty));
    }
  }

  /** A client may never send the rest of a message, so a large start counts like a watch. */
  private void chargeIncompleteMessage() {
    RequestMemory memory = exchange.serverContext().requestMemory();
    memory.release(exchange);
    if (!memory.reserve(exchange, frames.unreadBytes())) {
      throw new EtcdException(EtcdError.TOO_MANY_REQUESTS);
    }
    memory.moveToWatches(exchange);
  }

  private void passEnd() {
    if (endPending) {
      endPending = false;
      if (!frames.isEmpty()) {
        throw new EtcdException(GrpcErrors.malformed("the request ends inside a message"));
      }
      receiver.end();
    }
  }
}
