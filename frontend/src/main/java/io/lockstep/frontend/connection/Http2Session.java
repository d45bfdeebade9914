package io.lockstep.frontend.connection;

import io.lockstep.raft.vertx.VertxInternals;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The streams of one HTTP/2 connection. Receives its frames. Owned by its loop. */
public final class Http2Session extends Http2EventAdapter {
  /** A client with less unsent data may open streams even if the node is short of memory. */
  private static final int SMALL_UNSENT_BYTES = 64 << 10;

  /** Changing the windows of this many streams counts as one frame. */
  private static final int STREAMS_PER_FRAME = 10;

  /** The data of the ping that follows the first GOAWAY of a stop. */
  private static final long STOP_PING = 1;

  /** Receives the events of a session, on its loop. */
  public interface Listener {
    /** Receives a request whose headers have arrived. */
    void request(RequestChannel request);

    /** Receives the reason why a stream was refused or the connection closed, for the log. */
    void refused(String reason);
  }

  /** The largest target and headers of a request, in bytes. */
  public record HeadLimit(int targetBytesMax, int headerBytesMax) {}

  private final ClientSocket socket;
  private final Context context;
  private final StreamLimit streamLimit;
  private final HeadLimit headLimit;
  private final Listener listener;
  private final FrameLimit frames;
  private final Http2Codec codec;
  private final Map<Integer, Http2RequestChannel> streams = new HashMap<>();

  /** The stream that the limit on connections covers; 0 for none. */
  private int uncountedStream;

  private boolean established;
  private boolean stopAnnounced;
  private boolean goingAway;

  /** Creates the session of a socket whose client has sent the preface of HTTP/2. */
  public Http2Session(
      ClientSocket socket,
      Context context,
      StreamLimit streamLimit,
      HeadLimit headLimit,
      Listener listener,
      long nowNanos) {
    this.socket = socket;
    this.context = context;
    this.streamLimit = streamLimit;
    this.headLimit = headLimit;
    this.listener = listener;
    this.frames = new FrameLimit(nowNanos);
    // Leave room, so that a head that is a little too large gets an error that names the limit.
    this.codec =
        Http2Codec.create(this, 2 * (headLimit.targetBytesMax() + headLimit.headerBytesMax()));
  }

  /** Whether the client has sent its settings. */
  public boolean isEstablished() {
    return established;
  }

  /**
   * Sends the first of two GOAWAY frames (RFC 9113, 6.8). Requests that are under way are still
   * served. The second frame follows when the client has acknowledged a ping.
   */
  public void announceStop() {
    if (!stopAnnounced && !goingAway) {
      stopAnnounced = true;
      codec.writeStopNotice(STOP_PING);
    }
  }

  /** Whether the client may not have read the frame of {@link #announceStop} yet. */
  public boolean awaitsStopAcknowledgment() {
    return stopAnnounced && !goingAway;
  }

  /** Sends the final GOAWAY, and closes the connection after its last stream. */
  public void goAway() {
    if (!goingAway) {
      goingAway = true;
      codec.writeGoAway();
      closeIfDone();
    }
  }

  private void closeIfDone() {
    if (goingAway && streams.isEmpty()) {
      VertxInternals.dispatch(context, socket::linger);
    }
  }

  /** The unsent data of each stream. */
  public Collection<? extends SendQueue> sendQueues() {
    return streams.values();
  }

  /** Resets the streams whose clients have read nothing for longer than {@code stalledNanosMax}. */
  public void sweep(long nowNanos, long stalledNanosMax) {
    frames.sweep(nowNanos);
    for (Http2RequestChannel stream : List.copyOf(streams.values())) {
      stream.sweep(nowNanos, stalledNanosMax);
    }
  }

  Http2Codec codec() {
    return codec;
  }

  ClientSocket socket() {
    return socket;
  }

  Context context() {
    return context;
  }

  FrameLimit frames() {
    return frames;
  }

  /** Reports an error that closes the connection. */
  void failed(Throwable cause) {
    String message = String.valueOf(cause.getMessage()).replaceAll("[^ -~]", "?");
    listener.refused("was disconnected for an error in HTTP/2: " + message);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext handler,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean end)
      throws Http2Exception {
    onHeadersRead(handler, id, headers, padding, end);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext handler, int id, Http2Headers headers, int padding, boolean end)
      throws Http2Exception {
    Http2RequestChannel known = streams.get(id);
    if (known == null) {
      open(codec.connection().stream(id), headers, end);
    } else if (end) {
      VertxInternals.dispatch(
          context, known.body()::end); // These are trailers, which no route uses.
    } else {
      frames.count();
    }
  }

  private void open(Http2Stream stream, Http2Headers headers, boolean end) throws Http2Exception {
    Http2Head head = new Http2Head(headers, end, headLimit);
    String refusal = admit(stream.id(), head.bytes());
    if (refusal != null) {
      frames.count();
      listener.refused(refusal);
      codec.writeReset(stream, Http2Error.REFUSED_STREAM);
      return;
    }
    Http2Body body = new Http2Body(streamLimit, length -> codec.consume(stream, length));
    Http2RequestChannel request = new Http2RequestChannel(this, stream, head, body);
    streams.put(stream.id(), request);
    if (end) {
      body.end();
    }
    VertxInternals.dispatch(context, () -> listener.request(request));
  }

  /** Counts a new stream, or returns the reason why it is refused. */
  private @Nullable String admit(int id, int headBytes) {
    if (socket.unsentBytes() > SMALL_UNSENT_BYTES && !socket.takesMore()) {
      return "was refused an HTTP/2 stream, because it leaves too many responses unread";
    }
    if (!streamLimit.tryHold(headBytes, 0)) {
      return "was refused an HTTP/2 stream, because too many open requests have large headers";
    }
    if (uncountedStream == 0) {
      uncountedStream = id;
    } else if (!streamLimit.tryOpen(socket.address())) {
      streamLimit.release(headBytes);
      return "was refused an HTTP/2 stream, because too many are open, in total or from its"
          + " address: end some, or raise --connections";
    }
    return null;
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext handler, int id, ByteBuf data, int padding, boolean end)
      throws Http2Exception {
    Http2RequestChannel request = streams.get(id);
    if (request == null) {
      return data.readableBytes() + padding;
    }
    if (data.isReadable()) {
      Buffer chunk = Buffer.buffer(ByteBufUtil.getBytes(data));
      VertxInternals.dispatch(context, () -> receive(request, chunk));
    } else if (!end) {
      frames.count();
    }
    if (end) {
      VertxInternals.dispatch(context, request.body()::end);
    }
    return padding;
  }

  private void receive(Http2RequestChannel request, Buffer chunk) {
    if (!request.body().add(chunk)) {
      listener.refused("lost an HTTP/2 stream, because too much request data waits on this node");
      request.reset(Http2Error.ENHANCE_YOUR_CALM);
    }
  }

  @Override
  public void onStreamClosed(Http2Stream stream) {
    Http2RequestChannel request = streams.remove(stream.id());
    if (request == null) {
      return;
    }
    if (stream.id() == uncountedStream) {
      uncountedStream = 0;
    } else {
      streamLimit.closed(socket.address());
    }
    streamLimit.release(request.head().bytes());
    request.closed();
    closeIfDone();
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext handler, Http2Settings settings)
      throws Http2Exception {
    established = true;
    // New settings may change the window of every stream.
    frames.count(1 + streams.size() / STREAMS_PER_FRAME);
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext handler, int id, long error)
      throws Http2Exception {
    frames.count();
  }

  @Override
  public void onPingRead(ChannelHandlerContext handler, long data) throws Http2Exception {
    frames.count();
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext handler, long data) throws Http2Exception {
    frames.count();
    if (stopAnnounced && data == STOP_PING) {
      goAway();
    }
  }

  @Override
  public void onSettingsAckRead(ChannelHandlerContext handler) throws Http2Exception {
    frames.count();
  }

  @Override
  public void onPriorityRead(
      ChannelHandlerContext handler, int id, int dependency, short weight, boolean exclusive)
      throws Http2Exception {
    frames.count();
  }
}
