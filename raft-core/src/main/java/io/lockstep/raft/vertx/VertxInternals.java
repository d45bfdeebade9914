package io.lockstep.raft.vertx;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.impl.VertxConnection;
import io.vertx.core.spi.ExecutorServiceFactory;
import io.vertx.core.spi.transport.Transport;

/** Gives access to the objects of Netty behind those of Vert.x. */
public final class VertxInternals {
  private VertxInternals() {}

  /** Creates Vert.x with worker pools from {@code pools}, which its public builder cannot do. */
  public static Vertx create(
      VertxOptions options, Transport transport, ExecutorServiceFactory pools) {
    return VertxBootstrap.create()
        .options(options)
        .transport(transport)
        .executorServiceFactory(pools)
        .init()
        .vertx();
  }

  /** The handler of a {@code NetSocket} or of a connection with HTTP/1.1. */
  public static ChannelHandlerContext handlerContext(Object connection) {
    return ((VertxConnection) connection).channelHandlerContext();
  }

  /** The channel of a {@code NetSocket} or of a connection with HTTP/1.1. */
  public static Channel channel(Object connection) {
    return handlerContext(connection).channel();
  }

  public static EventLoop eventLoop(Context context) {
    return ((ContextInternal) context).nettyEventLoop();
  }

  /** Whether the calling thread is that of the context. */
  public static boolean isOn(Context context) {
    return ((ContextInternal) context).inThread();
  }

  /** Runs a task now, with the context as the current one. Call on the context's thread. */
  public static void dispatch(Context context, Runnable task) {
    ((ContextInternal) context).dispatch(task);
  }

  /** Shares the bytes without a copy. */
  public static Buffer wrap(ByteBuf bytes) {
    return BufferInternal.buffer(bytes);
  }

  /** Shares the bytes without a copy. */
  public static ByteBuf unwrap(Buffer bytes) {
    return ((BufferInternal) bytes).getByteBuf();
  }
}
