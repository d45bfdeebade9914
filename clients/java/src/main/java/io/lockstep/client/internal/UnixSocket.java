package io.lockstep.client.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

/** Gives HttpCore the streams of a Unix socket, for which the JDK has only a channel. */
final class UnixSocket extends Socket {
  /** Closing a channel does not wake its selector. */
  private static final long SELECT_MILLIS_MAX = 100;

  private final SocketChannel channel;
  private volatile int timeoutMillis;

  UnixSocket(SocketChannel channel) throws SocketException {
    super((SocketImpl) null);
    this.channel = channel;
  }

  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // The field is volatile.
  public void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public OutputStream getOutputStream() {
    return Channels.newOutputStream(channel);
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        if (timeoutMillis > 0) {
          awaitData(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        }
        return channel.read(ByteBuffer.wrap(target, offset, length));
      }
    };
  }

  /** Also returns after an interrupt or a close, which the next read reports. */
  private void awaitData(long deadline) throws IOException {
    channel.configureBlocking(false);
    try (Selector selector = Selector.open()) {
      channel.register(selector, SelectionKey.OP_READ);
      while (channel.isOpen() && !Thread.currentThread().isInterrupted()) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        if (selector.select(Math.max(1, Math.min(left, SELECT_MILLIS_MAX))) > 0) {
          return;
        } else if (deadline - System.nanoTime() <= 0) {
          throw new SocketTimeoutException("timed out");
        }
      }
    } finally {
      channel.configureBlocking(true);
    }
  }
}
