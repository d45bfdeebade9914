package io.lockstep.frontend.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Netty's HTTP/2 protocol with this server's settings. Sends a loop turn's frames in one write. */
final class Http2Codec extends Http2ConnectionHandler {
  private static final int STREAMS_MAX = 10_000;
  private static final int STREAM_WINDOW_BYTES = 1 << 20;
  private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

  /**
   * The response headers that go into the compression table. They have few values. The client
   * chooses the size of the table, so headers such as the request id could fill the heap.
   */
  private static final Set<String> INDEXED_HEADERS =
      Set.of(":status", "content-type", "cache-control", "grpc-status");

  private final Http2Session session;
  private @Nullable ChannelHandlerContext context;
  private boolean flushScheduled;

  private Http2Codec(
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings,
      Http2Session session) {
    super(decoder, encoder, settings);
    this.session = session;
  }

  /**
   * Creates the codec of a connection.
   *
   * @param headerListBytesMax the codec itself refuses a request with a larger head
   */
  static Http2Codec create(Http2Session session, int headerListBytesMax) {
    return new Builder(session).create(headerListBytesMax);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) throws Exception {
    context = added;
    // Read at most 64 KiB in one loop turn. Netty's default of 1 MiB can hold so many requests that
    // their responses and other clients would wait.
    added
        .channel()
        .config()
        .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
        .maxMessagesPerRead(1);
    super.handlerAdded(added);
    decoder()
        .flowController()
        .incrementWindowSize(
            connection().connectionStream(),
            CONNECTION_WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    flushSoon();
  }

  @Override
  protected void onConnectionError(
      ChannelHandlerContext failed,
      boolean outbound,
      Throwable cause,
      @Nullable Http2Exception error) {
    if (!outbound) {
      session.failed(cause);
    }
    super.onConnectionError(failed, outbound, cause, error);
  }

  private ChannelHandlerContext context() {
    return Objects.requireNonNull(context);
  }

  ChannelPromise newPromise() {
    return context().newPromise();
  }

  void writeHeaders(Http2Stream stream, Http2Headers headers, boolean end, ChannelPromise sent) {
    var _ = encoder().writeHeaders(context(), stream.id(), headers, 0, end, sent);
    flushSoon();
  }

  void writeData(Http2Stream stream, ByteBuf data, boolean end, ChannelPromise sent) {
    var _ = encoder().writeData(context(), stream.id(), data, 0, end, sent);
    flushSoon();
  }

  void writeReset(Http2Stream stream, Http2Error error) {
    var _ = resetStream(context(), stream.id(), error.code(), newPromise());
    flushSoon();
  }

  /** Tells the client that the streams so far are served, and that later ones are ignored. */
  void writeGoAway() {
    writeGoAwayAfter(connection().remote().lastStreamCreated());
  }

  /** Tells the client to open no more streams, and sends a ping to learn when it has read that. */
  void writeStopNotice(long ping) {
    writeGoAwayAfter(Integer.MAX_VALUE);
    var _ = encoder().writePing(context(), false, ping, newPromise());
  }

  private void writeGoAwayAfter(int last) {
    var _ =
        goAway(context(), last, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, newPromise());
    flushSoon();
  }

  /** Lets the client send {@code length} more bytes on a stream. */
  void consume(Http2Stream stream, int length) {
    try {
      if (decoder().flowController().consumeBytes(stream, length)) {
        flushSoon();
      }
    } catch (Http2Exception e) {
      onError(context(), true, e);
    }
  }

  private void flushSoon() {
    if (!flushScheduled) {
      flushScheduled = true;
      context()
          .executor()
          .execute(() -> {
            flushScheduled = false;
            flush(context());
          });
    }
  }

  private static final class Builder
      extends AbstractHttp2ConnectionHandlerBuilder<Http2Codec, Builder> {
    private final Http2Session session;

    Builder(Http2Session session) {
      this.session = session;
    }

    Http2Codec create(int headerListBytesMax) {
      Http2Connection connection = new DefaultHttp2Connection(true);
      // Only the streams have flow control, so that a paused stream cannot block the others.
      connection
          .local()
          .flowController(
              new DefaultHttp2LocalFlowController(
                  connection, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
      // This distributor ignores priorities, and so keeps no state for them.
      connection
          .remote()
          .flowController(
              new DefaultHttp2RemoteFlowController(
                  connection, new UniformStreamByteDistributor(connection)));
      connection.addListener(session);
      connection(connection);
      frameListener(session);
      initialSettings(
          new Http2Settings()
              .maxConcurrentStreams(STREAMS_MAX)
              .initialWindowSize(STREAM_WINDOW_BYTES)
              .maxHeaderListSize(headerListBytesMax));
      // Http2Head checks them, so that the client gets a response in place of a reset.
      validateHeaders(false);
      encoderIgnoreMaxHeaderListSize(true);
      headerSensitivityDetector((name, _) -> !INDEXED_HEADERS.contains(name.toString()));
      gracefulShutdownTimeoutMillis(0);
      // Netty's default of 200 resets would disconnect a client that cancels many calls.
      decoderEnforceMaxRstFramesPerWindow(0, 0);
      encoderEnforceMaxRstFramesPerWindow(FrameLimit.FRAMES_MAX, FrameLimit.WINDOW_SECONDS);
      encoderEnforceMaxQueuedControlFrames(FrameLimit.FRAMES_MAX);
      return build();
    }

    @Override
    protected Http2Codec build(
        Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
      return new Http2Codec(decoder, encoder, settings, session);
    }
  }
}
