package io.lockstep.zookeeper;

import io.lockstep.zookeeper.session.ClientConnection;
import io.lockstep.zookeeper.session.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;

/** The socket of a connection. It takes the bytes before Vert.x, which would queue them. */
final class NettyWire extends ChannelInboundHandlerAdapter implements Wire {
  private final Channel channel;
  private final VertxLoop loop;
  private @Nullable ClientConnection connection;
  private boolean full;

  NettyWire(Channel channel, VertxLoop loop) {
    this.channel = channel;
    this.loop = loop;
  }

  /** Until this call, the socket drops what it reads. */
  void serve(ClientConnection served) {
    connection = served;
    channel.closeFuture().addListener(_ -> loop.execute(served::close));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf buffer = (ByteBuf) message;
    byte[] bytes = ByteBufUtil.getBytes(buffer);
    buffer.release();
    ClientConnection served = connection;
    if (served != null) {
      loop.attempt(() -> served.received(bytes));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close();
  }

  @Override
  public void write(byte[] bytes) {
    ChannelFuture written = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
    if (!written.isSuccess()) {
      full = true;
      written.addListener(_ -> loop.execute(() -> finished(written.isSuccess())));
    }
  }

  private void finished(boolean succeeded) {
    if (!succeeded) {
      close();
    } else if (connection != null) {
      full = false;
      connection.drained();
    }
  }

  @Override
  public boolean isFull() {
    return full;
  }

  @Override
  public void setReading(boolean reading) {
    channel.config().setAutoRead(reading);
  }

  @Override
  public void close() {
    if (!channel.isOpen()) {
      return;
    }
    ChannelHandlerContext own = channel.pipeline().context(this);
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    if (full) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
    }
    // The handlers of Vert.x and of TLS would first wait for a client that does not read.
    var _ = full && tls != null ? tls.close() : own.close();
  }
}
