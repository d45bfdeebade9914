package io.lockstep.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.VertxConnection;
import org.jspecify.annotations.Nullable;

/**
 * The data written to one connection that this process has not sent yet, because the client does
 * not read. Vert.x has no limit in bytes. It reports a full write queue only when sixteen more
 * messages are waiting for a full socket. Owned by the connection's loop.
 */
final class UnsentBytes {
  private final @Nullable Channel channel;
  private final UnsentLimit limit;
  private long bytes;

  /** The identity hash code of the first unsent message at the last check; 0 for none. */
  private int firstMessage;

  /** The number of bytes of that message that had been sent at the last check. */
  private long firstMessageSent;

  UnsentBytes(HttpConnection connection, UnsentLimit limit) {
    this.channel =
        connection instanceof VertxConnection vertxConnection
            ? vertxConnection.channelHandlerContext().channel()
            : null;
    this.limit = limit;
  }

  /**
   * Counts a write until it has been sent.
   *
   * @param sent runs when the data has been sent, unless the connection is lost
   */
  void add(int length, Future<Void> write, Runnable sent) {
    bytes += length;
    limit.add(length);
    write.onComplete(
        done -> {
          bytes -= length;
          limit.remove(length);
          if (done.succeeded()) {
            sent.run();
          }
        });
  }

  /** The number of unsent bytes. */
  long count() {
    return bytes;
  }

  /**
   * Whether this connection has fewer than {@code bytesMax} unsent bytes, and the limit of the node
   * allows more.
   */
  boolean hasRoom(int bytesMax) {
    return bytes < bytesMax && !limit.refuses(bytes);
  }

  /** Whether any data is unsent. */
  boolean isAny() {
    ChannelOutboundBuffer unsentMessages = unsentMessages();
    return unsentMessages != null && unsentMessages.current() != null;
  }

  /** Whether nothing is unsent, or some data has been sent since the last call. */
  boolean hasProgressed() {
    ChannelOutboundBuffer unsentMessages = unsentMessages();
    Object message = unsentMessages == null ? null : unsentMessages.current();
    if (unsentMessages == null || message == null) {
      firstMessage = 0;
      return true;
    }
    int identity = System.identityHashCode(message);
    boolean progressed =
        identity != firstMessage || unsentMessages.currentProgress() != firstMessageSent;
    firstMessage = identity;
    firstMessageSent = unsentMessages.currentProgress();
    if (!progressed && channel != null) {
      retryWrite(channel);
    }
    return progressed;
  }

  /**
   * Retries the write. The operating system reports room only when a third of its send buffer is
   * free, which may take minutes with a slow client. A write succeeds as soon as there is any room.
   */
  private static void retryWrite(Channel channel) {
    if (channel.unsafe() instanceof NioUnsafe socket) {
      socket.forceFlush();
    } else if (channel.unsafe() instanceof EpollIoHandle socket) {
      // This transport ignores a flush until the system reports room. So simulate such a report.
      socket.handle(null, (EpollIoEvent) () -> EpollIoOps.EPOLLOUT);
    }
  }

  private @Nullable ChannelOutboundBuffer unsentMessages() {
    return channel == null ? null : channel.unsafe().outboundBuffer();
  }
}
