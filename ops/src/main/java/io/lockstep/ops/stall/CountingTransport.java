package io.lockstep.ops.stall;

import io.lockstep.http.accept.AcceptTransport;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Gives Vert.x event loops that count their turns. */
public final class CountingTransport extends AcceptTransport {
  private final StallDetector detector;

  public CountingTransport(StallDetector detector) {
    super(preferred());
    this.detector = detector;
  }

  /** Reports the turns of an event loop of this transport as those of Raft. */
  public static void assignToRaft(Executor eventLoop) {
    ((CountingEventLoop) eventLoop).turns().changeKind(ThreadKind.RAFT);
  }

  @Override
  public EventLoopGroup eventLoopGroup(int type, int count, ThreadFactory threads, int ioRatio) {
    if (type == ACCEPTOR_EVENT_LOOP_GROUP) {
      return super.eventLoopGroup(type, count, threads, ioRatio);
    }
    return new MultiThreadIoEventLoopGroup(count, threads, ioHandlerFactory()) {
      @Override
      protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
        return new CountingEventLoop(this, executor, io, detector.newCounter(ThreadKind.CLIENTS));
      }
    };
  }
}
