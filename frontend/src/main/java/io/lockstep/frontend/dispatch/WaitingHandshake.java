package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.server.HandshakeQueue;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.tls.ClientPortTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the first bytes of a TLS client until the {@link HandshakeQueue} lets its handshake begin.
 * The loop keeps reading the socket, so that it notices a client that gives up.
 */
final class WaitingHandshake extends ByteToMessageDecoder {
  private final HttpLoop loop;
  private final HandshakeQueue queue;
  private final ClientPortTls tls;
  private final String address;
  private HandshakeQueue.@Nullable Entry entry;

  WaitingHandshake(HttpLoop loop, ClientPortTls tls, String address) {
    this.address = address;
    this.loop = loop;
    this.queue = loop.handshakes();
    this.tls = tls;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    tls.counts().waiting().increment();
    entry = queue.add(address, () -> begin(context));
    context.channel().closeFuture().addListener(_ -> leaveQueue());
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (entry != null
        && context.channel().isOpen()
        && !queue.mayBuffer(entry, in.readableBytes())) {
      in.skipBytes(in.readableBytes());
      var _ = context.close();
    }
  }

  private void begin(ChannelHandlerContext context) {
    entry = null;
    tls.counts().waiting().decrement();
    tls.counts().begun().increment();
    SslHandler handler = tls.newHandler(context.alloc(), this::compute);
    context.pipeline().addAfter(context.name(), null, handler).remove(this);
  }

  private void leaveQueue() {
    if (entry != null && queue.remove(entry)) {
      tls.counts().waiting().decrement();
      tls.counts().abandoned().increment();
    }
  }

  private void compute(Runnable step) {
    Runnable onWorker =
        () -> {
          try {
            step.run();
          } finally {
            loop.context().runOnContext(_ -> queue.stepEnded());
          }
        };
    queue.addStep(() -> tls.compute(onWorker));
  }
}
