package io.lockstep.frontend.connection;

import io.lockstep.raft.vertx.VertxInternals;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One stream of an HTTP/2 connection. After a reset, it drops all writes. */
final class Http2RequestChannel implements RequestChannel, SendQueue {
  /**
   * Data is written in slices of this size. Each slice that is sent shows that the client reads.
   */
  private static final int SLICE_BYTES = 16 << 10;

  /** An unsent block of headers counts as this many bytes. */
  private static final int HEADERS_BYTES = 512;

  /**
   * How long the client may continue to send after it has the response. Some clients lose a
   * response if the stream is reset at once.
   */
  private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Http2Session session;
  private final Http2Stream stream;
  private final Http2Head head;
  private final Http2Body body;
  private final Http2Headers responseHeaders = newHeaders(16);
  private Runnable onReset = () -> {};
  private boolean headWritten;
  private boolean responseEnded;
  private boolean cutting;
  private boolean closed;
  private long unsentBytes;
  private boolean progressed = true;
  private long progressNanos;
  private long stalledNanos;

  Http2RequestChannel(Http2Session session, Http2Stream stream, Http2Head head, Http2Body body) {
    this.session = session;
    this.stream = stream;
    this.head = head;
    this.body = body;
  }

  Http2Head head() {
    return head;
  }

  Http2Body body() {
    return body;
  }

  @Override
  public boolean isHttp2() {
    return true;
  }

  @Override
  public @Nullable RequestDefect defect() {
    return head.defect();
  }

  @Override
  public String method() {
    return head.method();
  }

  @Override
  public String uri() {
    return head.uri();
  }

  @Override
  public @Nullable String authority() {
    return head.authority();
  }

  @Override
  public @Nullable String header(CharSequence name) {
    return head.first(name);
  }

  @Override
  public List<String> headers(CharSequence name) {
    return head.all(name);
  }

  @Override
  public long bodyLength() {
    return head.bodyLength();
  }

  @Override
  public boolean isBodyPending() {
    return body.isPending();
  }

  @Override
  public void read(BodyListener listener) {
    if (!headWritten && "100-continue".equalsIgnoreCase(header(HttpHeaderNames.EXPECT))) {
      writeHeaders(
          new DefaultHttp2Headers().status(HttpResponseStatus.CONTINUE.codeAsText()), false);
    }
    body.read(listener);
  }

  @Override
  public void pause() {
    body.pause();
  }

  @Override
  public void resume() {
    body.resume();
  }

  @Override
  public void onReset(Runnable action) {
    onReset = action;
  }

  @Override
  public void putHeader(CharSequence name, CharSequence value) {
    if (!headWritten) {
      responseHeaders.set(Http2Head.lowerCase(name), value);
    }
  }

  @Override
  public @Nullable String responseHeader(CharSequence name) {
    CharSequence value = responseHeaders.get(Http2Head.lowerCase(name));
    return value == null ? null : value.toString();
  }

  @Override
  public boolean isHeadWritten() {
    return headWritten;
  }

  @Override
  public void announceClose() {
    session.goAway();
  }

  @Override
  public boolean hasRoom(int bytesMax) {
    return !cutting && unsentBytes < bytesMax && session.socket().takesMore();
  }

  @Override
  public void send(int status, @Nullable Buffer content) {
    if (content != null) {
      putHeader(HttpHeaderNames.CONTENT_LENGTH, Integer.toString(content.length()));
    }
    if (content == null || isHeadRequest()) {
      writeHead(status, true);
    } else {
      writeHead(status, false);
      writeData(content, true, () -> {});
    }
    ended();
  }

  @Override
  public void begin(int status) {
    writeHead(status, false);
  }

  @Override
  public void write(Buffer data, Runnable sent) {
    if (!isHeadRequest()) {
      writeData(data, false, sent);
    }
  }

  @Override
  public void end() {
    writeData(Buffer.buffer(0), true, () -> {});
    ended();
  }

  @Override
  public void end(@Nullable Buffer last, Map<String, String> trailers) {
    if (!headWritten && last == null) {
      trailers.forEach(this::putHeader);
      writeHead(HttpResponseStatus.OK.code(), true);
    } else {
      Http2Headers block = newHeaders(trailers.size());
      trailers.forEach(block::set);
      if (!headWritten) {
        begin(HttpResponseStatus.OK.code());
      }
      if (last != null) {
        write(last, () -> {});
      }
      writeHeaders(block, true);
    }
    ended();
  }

  private boolean isHeadRequest() {
    return method().equals("HEAD");
  }

  private void ended() {
    responseEnded = true;
    onReset = () -> {};
    body.discard();
  }

  private void writeHead(int status, boolean end) {
    headWritten = true;
    writeHeaders(responseHeaders.status(HttpResponseStatus.valueOf(status).codeAsText()), end);
  }

  private void writeHeaders(Http2Headers headers, boolean end) {
    if (isWritable()) {
      session.codec().writeHeaders(stream, headers, end, count(HEADERS_BYTES, () -> {}));
    }
  }

  private void writeData(Buffer data, boolean end, Runnable sent) {
    if (isWritable() && session.socket().exhaustsLimit()) {
      // The responses to thousands of open requests could otherwise fill the heap.
      cutting = true;
      resetSoon();
    }
    ByteBuf rest = VertxInternals.unwrap(data);
    boolean isLast = false;
    while (!isLast && isWritable()) {
      int length = Math.min(SLICE_BYTES, rest.readableBytes());
      ByteBuf slice = rest.readRetainedSlice(length);
      isLast = !rest.isReadable();
      session.codec().writeData(stream, slice, end && isLast, count(length, sent));
    }
  }

  private boolean isWritable() {
    return !closed && !cutting && !responseEnded && !stream.isResetSent();
  }

  /** Counts a write as unsent until the returned promise completes. */
  private ChannelPromise count(int length, Runnable sent) {
    // A stall begins with the first unsent data, not with the sweep before it.
    progressed |= unsentBytes == 0;
    unsentBytes += length;
    session.socket().addUnsent(length);
    return session
        .codec()
        .newPromise()
        .addListener(done -> {
          unsentBytes -= length;
          session.socket().removeUnsent(length);
          if (done.isSuccess()) {
            progressed = true;
            session.frames().responded();
            sent.run();
            resetIfCutAndSent();
          }
        });
  }

  @Override
  public void cut() {
    if (isWritable()) {
      cutting = true;
      body.discard();
      resetIfCutAndSent();
    }
  }

  private void resetIfCutAndSent() {
    if (cutting && unsentBytes == 0) {
      resetSoon();
    }
  }

  /** Resets the stream in a separate task, because the caller is in the middle of a write. */
  private void resetSoon() {
    session.context().runOnContext(_ -> reset());
  }

  @Override
  public long unsentBytes() {
    return unsentBytes;
  }

  @Override
  public long stalledNanos() {
    return stalledNanos;
  }

  /** Uses INTERNAL_ERROR, after which etcd's clients retry. After CANCEL they would give up. */
  @Override
  public void reset() {
    reset(Http2Error.INTERNAL_ERROR);
  }

  void reset(Http2Error error) {
    if (!closed) {
      // The codec closes the stream only when the client has room for the frame.
      closed();
      session.codec().writeReset(stream, error);
    }
  }

  /** Cancels the request, unless its response has ended. */
  void closed() {
    closed = true;
    body.discard();
    Runnable action = onReset;
    onReset = () -> {};
    VertxInternals.dispatch(session.context(), action);
  }

  /** Resets the stream if its client does not read, or does not end a request that is answered. */
  void sweep(long nowNanos, long stalledNanosMax) {
    if (progressed || unsentBytes == 0 && !responseEnded) {
      progressed = false;
      progressNanos = nowNanos;
    }
    stalledNanos = unsentBytes == 0 ? 0 : nowNanos - progressNanos;
    if (stalledNanos > stalledNanosMax) {
      reset();
    } else if (unsentBytes == 0 && nowNanos - progressNanos > DRAIN_NANOS && body.isPending()) {
      reset(Http2Error.NO_ERROR);
    }
  }

  private static Http2Headers newHeaders(int expected) {
    return new DefaultHttp2Headers(/* validate= */ false, /* validateValues= */ true, expected);
  }
}
