package io.lockstep.ops.stall;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An event loop on which each task, each timer and each read of a connection is a turn. */
final class CountingEventLoop extends SingleThreadIoEventLoop {
  private final TurnCounter turns;

  CountingEventLoop(
      IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers, TurnCounter turns) {
    super(group, executor, handlers);
    this.turns = turns;
  }

  TurnCounter turns() {
    return turns;
  }

  @Override
  protected void run() {
    turns.attach();
    super.run();
  }

  @Override
  protected int runIo() {
    turns.next();
    return super.runIo();
  }

  @Override
  protected @Nullable Runnable pollTask() {
    turns.next();
    return super.pollTask();
  }

  @Override
  public ChannelFuture register(ChannelPromise registered) {
    registered.channel().pipeline().addFirst("turns", new ReadCounter());
    return super.register(registered);
  }

  private final class ReadCounter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.fireChannelReadComplete();
      turns.next();
    }
  }
}
