package io.lockstep.frontend.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Starts HTTP/2 on a connection that begins with its preface, with or without TLS. Other
 * connections stay with HTTP/1.1, even if they offer {@code Upgrade: h2c}.
 *
 * <p>A client of gRPC sends calls to every server whose SETTINGS frame it has received, and does
 * not retry a failed write. So a node that is not ready withholds that frame, and closes the
 * connection soon. Other clients, such as health probes, send a request without waiting, and get a
 * response.
 */
public final class Http2Detector extends ByteToMessageDecoder {
  /** The name of the first handler of Vert.x for HTTP/1.1. */
  private static final String HTTP1_DECODER = "httpDecoder";

  private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();

  /** How long a node that is not ready waits for the first request. */
  private static final long HOLD_MILLIS = 500;

  /** More than the frames that precede a request. Above it, the limits of the session apply. */
  private static final int HELD_BYTES_MAX = 1_024;

  private static final int FRAME_TYPE_OFFSET = 3;

  private final BooleanSupplier isReady;
  private final Supplier<Http2Session> sessions;
  private boolean holding;

  private Http2Detector(BooleanSupplier isReady, Supplier<Http2Session> sessions) {
    this.isReady = isReady;
    this.sessions = sessions;
  }

  /**
   * Adds a detector to a socket that has passed on no data yet.
   *
   * @param isReady whether the node serves data
   * @param sessions creates the session if the client speaks HTTP/2
   */
  public static void addTo(
      ClientSocket socket, BooleanSupplier isReady, Supplier<Http2Session> sessions) {
    socket
        .channel()
        .pipeline()
        .addBefore(HTTP1_DECODER, null, new Http2Detector(isReady, sessions));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int length = Math.min(in.readableBytes(), PREFACE.readableBytes());
    if (!ByteBufUtil.equals(in, in.readerIndex(), PREFACE, 0, length)) {
      context.pipeline().remove(this);
    } else if (length == PREFACE.readableBytes()) {
      if (isReady.getAsBoolean() || in.readableBytes() > HELD_BYTES_MAX || hasRequest(in)) {
        startSession(context);
      } else if (!holding) {
        holding = true;
        var _ =
            context.executor().schedule(() -> endHold(context), HOLD_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  /** Whether a HEADERS frame follows the preface. */
  private static boolean hasRequest(ByteBuf in) {
    int frame = in.readerIndex() + PREFACE.readableBytes();
    while (frame + Http2CodecUtil.FRAME_HEADER_LENGTH <= in.writerIndex()) {
      if (in.getByte(frame + FRAME_TYPE_OFFSET) == Http2FrameTypes.HEADERS) {
        return true;
      }
      frame += Http2CodecUtil.FRAME_HEADER_LENGTH + in.getUnsignedMedium(frame);
    }
    return false;
  }

  private void endHold(ChannelHandlerContext context) {
    if (context.isRemoved() || !context.channel().isActive()) {
      return;
    }
    if (isReady.getAsBoolean()) {
      startSession(context);
    } else {
      var _ = context.close();
    }
  }

  private void startSession(ChannelHandlerContext context) {
    // The handlers of Vert.x stay behind the codec. They get no data, but report the close.
    context.pipeline().addAfter(context.name(), null, sessions.get().codec()).remove(this);
  }
}
