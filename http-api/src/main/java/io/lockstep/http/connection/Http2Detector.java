package io.lockstep.http.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.List;
import java.util.function.Supplier;

/**
 * Starts HTTP/2 on a connection that begins with its preface, with or without TLS. Other
 * connections stay with HTTP/1.1, even if they offer {@code Upgrade: h2c}.
 */
public final class Http2Detector extends ByteToMessageDecoder {
  /** The name of the first handler of Vert.x for HTTP/1.1. */
  private static final String HTTP1_DECODER = "httpDecoder";

  private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();

  private final Supplier<Http2Session> sessions;

  private Http2Detector(Supplier<Http2Session> sessions) {
    this.sessions = sessions;
  }

  /**
   * Adds a detector to a socket that has passed on no data yet.
   *
   * @param sessions creates the session if the client speaks HTTP/2
   */
  public static void addTo(ClientSocket socket, Supplier<Http2Session> sessions) {
    socket.channel().pipeline().addBefore(HTTP1_DECODER, null, new Http2Detector(sessions));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int length = Math.min(in.readableBytes(), PREFACE.readableBytes());
    if (!ByteBufUtil.equals(in, in.readerIndex(), PREFACE, 0, length)) {
      context.pipeline().remove(this);
    } else if (length == PREFACE.readableBytes()) {
      // The handlers of Vert.x stay behind the codec. They get no data, but report the close.
      context.pipeline().addAfter(context.name(), null, sessions.get().codec()).remove(this);
    }
  }
}
