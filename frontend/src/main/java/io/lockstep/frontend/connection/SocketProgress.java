package io.lockstep.frontend.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import org.jspecify.annotations.Nullable;

/** Detects whether the client of a socket reads. Owned by the loop of the socket. */
final class SocketProgress {
  private final Channel channel;

  /** The identity hash code of the first unsent message at the last check; 0 for none. */
  private int firstMessage;

  /** The number of bytes of that message that had been sent at the last check. */
  private long firstMessageSent;

  SocketProgress(Channel channel) {
    this.channel = channel;
  }

  /** Whether any data is unsent. */
  boolean hasUnsent() {
    ChannelOutboundBuffer unsentMessages = unsentMessages();
    return unsentMessages != null && unsentMessages.current() != null;
  }

  /** Whether nothing is unsent, or some data has been sent since the last call. */
  boolean hasProgressed() {
    if (hasSent()) {
      return true;
    }
    retryWrite(channel);
    return hasSent();
  }

  private boolean hasSent() {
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
    return channel.unsafe().outboundBuffer();
  }
}
