package io.lockstep.ops.stall;

import io.lockstep.frontend.accept.AcceptTransport;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** Gives Vert.x event loops that count their turns. */
public final class CountingTransport extends AcceptTransport {
  private final StallDetector detector;
  private final Consumer<Throwable> notStarted;

  /**
   * Creates a transport.
   *
   * @param notStarted called if an event loop gets no thread. All who wait for it would hang
   */
  public CountingTransport(StallDetector detector, Consumer<Throwable> notStarted) {
    super(preferred());
    this.detector = detector;
    this.notStarted = notStarted;
  }

  /** Reports the turns of an event loop of this transport as those of Raft. */
  public static void assignToRaft(Executor eventLoop) {
    ((CountingEventLoop) eventLoop).turns().changeKind(ThreadKind.RAFT);
  }

  @Override
  public EventLoopGroup eventLoopGroup(int type, int count, ThreadFactory threads, int ioRatio) {
    Executor starter = loop -> start(threads.newThread(loop));
    if (type == ACCEPTOR_EVENT_LOOP_GROUP) {
      return new MultiThreadIoEventLoopGroup(count, starter, ioHandlerFactory());
    }
    return new MultiThreadIoEventLoopGroup(count, starter, ioHandlerFactory()) {
      @Override
      protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
        return new CountingEventLoop(this, executor, io, detector.newCounter(ThreadKind.CLIENTS));
      }
    };
  }

  private void start(Thread thread) {
    try {
      thread.start();
    } catch (OutOfMemoryError refused) {
      notStarted.accept(refused);
      throw refused;
    }
  }
}
