package io.lockstep.frontend.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;

/** Detects from the first bytes of a connection whether its client uses TLS. */
public final class TlsDetector extends ByteToMessageDecoder {
  /** The length of the header of a TLS record. */
  private static final int HEADER_BYTES = 5;

  /** Receives the result. */
  public interface Listener {
    /** Called once. The bytes that remain in {@code bytes} go to the next handler. */
    void detected(boolean isTls, ChannelHandlerContext context, ByteBuf bytes);
  }

  private final Listener listener;

  public TlsDetector(Listener listener) {
    this.listener = listener;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (in.readableBytes() >= HEADER_BYTES || in.getUnsignedByte(in.readerIndex()) >= ' ') {
      listener.detected(isTls(in), context, in);
      context.pipeline().remove(this);
    }
  }

  /**
   * An HTTP request begins with a letter, and a TLS record with a control character. Netty gets
   * only the second kind, because its first check initializes the JDK's TLS on the event loop.
   */
  private static boolean isTls(ByteBuf in) {
    return in.getUnsignedByte(in.readerIndex()) < ' ' && SslHandler.isEncrypted(in, false);
  }
}
