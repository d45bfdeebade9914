package io.lockstep.frontend.server;

import io.lockstep.frontend.connection.BodyListener;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of one request into memory. Enforces a size limit, a timeout, and the limit of
 * {@link RequestMemory}.
 */
final class BodyReader implements BodyListener {
  private static final int FIRST_BYTES_MAX = 16 << 10;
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

  private BodyReader(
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

  /**
   * Reads a body, up to {@code bytesMax}, and passes it to {@code then}.
   *
   * @param tooLargeCode the error code for a larger body
   */
  static void read(
      Exchange exchange, int bytesMax, ProblemCode tooLargeCode, Consumer<Bytes> then) {
    requireSupported(exchange);
    long declared = exchange.channel().bodyLength();
    if (declared > bytesMax) {
      exchange.problemAndClose(tooLarge(tooLargeCode, bytesMax));
    } else if (declared == 0) {
      then.accept(Bytes.EMPTY);
    } else {
      int hint = (int) Math.min(declared < 0 ? 1024 : declared, FIRST_BYTES_MAX);
      long now = exchange.serverContext().nodeInfo().nanoTime();
      BodyReader reader = new BodyReader(exchange, bytesMax, tooLargeCode, hint, now, then);
      if (!exchange.isInBatch()) { // The body of a call has arrived, so it needs no timeout.
        exchange.loop().addBody(reader);
      }
      exchange.channel().read(reader);
    }
  }

  /** Throws if the body is compressed or multipart, which no route accepts. */
  private static void requireSupported(Exchange exchange) {
    String encoding = exchange.header(HttpHeaders.CONTENT_ENCODING);
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw new ProblemException(
          ProblemCode.UNSUPPORTED_MEDIA, "a body must have no Content-Encoding");
    }
    String type = exchange.header(HttpHeaders.CONTENT_TYPE);
    if (type != null && type.toLowerCase(Locale.ROOT).startsWith("multipart/")) {
      throw new ProblemException(ProblemCode.UNSUPPORTED_MEDIA, "a body must not be multipart");
    }
  }

  private static Problem tooLarge(ProblemCode code, int bytesMax) {
    return Problem.of(code, "at most " + bytesMax + " bytes are accepted").with("limit", bytesMax);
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

  @Override
  public void chunk(Buffer chunk) {
    if (done) {
      return;
    }
    int length = chunk.length();
    if (length > bytesMax - size) {
      refuse(tooLarge(tooLargeCode, bytesMax));
      return;
    }
    if (array.length - size < length) {
      int wanted = Math.max(size + length, Math.max(array.length * 2, sizeHint));
      int grown = Math.min(bytesMax, wanted);
      Problem refusal = reserve(grown);
      if (refusal != null) {
        refuse(exchange.isBatch() ? BatchCalls.noRoom() : refusal);
        return;
      }
      array = Arrays.copyOf(array, grown);
    }
    chunk.getBytes(0, length, array, size);
    size += length;
  }

  /** Reserves memory for the body. Returns the refusal, or null if there is room. */
  private @Nullable Problem reserve(int bytes) {
    if (bytes > RequestMemory.SMALL_BYTES) {
      try {
        if (exchange.serverContext().access() != null) { // A node that is starting has no quotas.
          exchange.quota().countUpload();
        }
      } catch (ProblemException e) {
        return e.problem();
      }
    }
    return memory.reserve(exchange, bytes) ? null : RequestMemory.exhausted();
  }

  @Override
  public void end() {
    if (!done) {
      done = true;
      Bytes body = Bytes.wrap(size == array.length ? array : Arrays.copyOf(array, size));
      array = EMPTY;
      exchange.record().bodyRead();
      boolean isValue = tooLargeCode == ProblemCode.VALUE_TOO_LARGE;
      // A batch reserves its memory when it has counted its calls.
      if (exchange.isBatch()
          || memory.reserve(
              exchange, isValue ? RequestMemory.ofValue(body) : RequestMemory.ofJson(body))) {
        exchange.run(() -> whenRead.accept(body));
      } else {
        exchange.problem(RequestMemory.exhausted());
      }
    }
  }

  @Override
  public void failed() {
    if (!done) {
      refuse(Problem.of(ProblemCode.MALFORMED_HTTP, "the body is not well-formed"));
      // Vert.x closes the connection after this method, and would drop the response. If this node
      // closes the connection first, Vert.x still sends the response.
      exchange.channel().cut();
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
