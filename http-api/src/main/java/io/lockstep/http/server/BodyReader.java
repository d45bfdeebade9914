package io.lockstep.http.server;

import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reads the body of one request into memory. Enforces a size limit, a timeout, and the limit of
 * {@link RequestMemory}.
 */
final class BodyReader {
  private static final byte[] EMPTY = new byte[0];

  private final Exchange exchange;
  private final RequestMemory memory;
  private final int bytesMax;
  private final ProblemCode tooLargeCode;
  private final Consumer<Bytes> whenRead;
  private final long startedNanos;
  private final int sizeHint;
  private byte[] array = EMPTY;
  private int size;
  private boolean done;

  BodyReader(
      Exchange exchange,
      int bytesMax,
      ProblemCode tooLargeCode,
      int sizeHint,
      long nowNanos,
      Consumer<Bytes> whenRead) {
    this.exchange = exchange;
    this.memory = exchange.serverContext().requestMemory();
    this.bytesMax = bytesMax;
    this.tooLargeCode = tooLargeCode;
    this.whenRead = whenRead;
    this.startedNanos = nowNanos;
    this.sizeHint = Math.min(sizeHint, bytesMax);
  }

  void start(HttpServerRequest request) {
    if (HttpHeaders.CONTINUE.toString().equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
      request.response().writeContinue();
    }
    request.handler(this::chunk).endHandler(nothing -> end()).exceptionHandler(e -> failed());
  }

  /**
   * Refuses the request if its body takes too long. Returns whether this reader is done, and holds
   * no memory.
   */
  boolean expireAt(long nowNanos) {
    long millis = exchange.loop().options().times().bodyMillisMax();
    if (!done && exchange.isOver()) {
      discard();
    } else if (!done && nowNanos - startedNanos > TimeUnit.MILLISECONDS.toNanos(millis)) {
      refuse(
          Problem.of(ProblemCode.BODY_TIMEOUT, "the body did not arrive within " + millis + " ms")
              .with("limit", millis));
    }
    return done && !memory.sweep(exchange);
  }

  private void chunk(Buffer chunk) {
    if (done) {
      return;
    }
    int length = chunk.length();
    if (length > bytesMax - size) {
      refuse(Exchange.tooLarge(tooLargeCode, bytesMax));
      return;
    }
    if (array.length - size < length) {
      int wanted = Math.max(size + length, Math.max(array.length * 2, sizeHint));
      int grown = Math.min(bytesMax, wanted);
      if (!memory.reserve(exchange, grown)) {
        refuse(RequestMemory.exhausted());
        return;
      }
      array = Arrays.copyOf(array, grown);
    }
    chunk.getBytes(0, length, array, size);
    size += length;
  }

  private void end() {
    if (!done) {
      done = true;
      Bytes body = Bytes.wrap(size == array.length ? array : Arrays.copyOf(array, size));
      array = EMPTY;
      exchange.bodyRead();
      boolean isValue = tooLargeCode == ProblemCode.VALUE_TOO_LARGE;
      long needed = isValue ? RequestMemory.ofValue(body) : RequestMemory.ofJson(body);
      if (memory.reserve(exchange, needed)) {
        exchange.run(() -> whenRead.accept(body));
      } else {
        exchange.problem(RequestMemory.exhausted());
      }
    }
  }

  private void failed() {
    if (!done) {
      refuse(Problem.of(ProblemCode.MALFORMED_HTTP, "the body is not well-formed"));
      // Vert.x closes the connection after this method, and would drop the response. If this node
      // closes the connection first, Vert.x still sends the response.
      exchange.cut();
    }
  }

  private void refuse(Problem problem) {
    discard();
    exchange.problemAndClose(problem);
  }

  /** Ignores the rest of the body, and releases its memory. */
  private void discard() {
    done = true;
    array = EMPTY;
    memory.release(exchange);
  }
}
