package io.lockstep.cli.admin;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads one response of HTTP/1.1 from a node's socket. As a stream, it gives the body. */
final class SocketResponse extends InputStream {
  private static final int LINE_BYTES_MAX = 64 << 10;

  private final SocketChannel channel;
  private final Duration silence;
  private final InputStream in = new BufferedInputStream(new TimedInput(), 64 << 10);
  private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /** The unread bytes of the present chunk, or of a body without chunks. */
  private long remaining;

  private boolean moreChunks;

  SocketResponse(SocketChannel channel, Duration silence) {
    this.channel = channel;
    this.silence = silence;
  }

  /** Reads the status line and the headers, and returns the status. */
  int readHead() throws IOException {
    String status = line();
    if (!status.matches("HTTP/1\\.1 \\d{3} .*")) {
      throw new IOException("the response is not HTTP");
    }
    for (String line = line(); line.contains(":"); line = line()) {
      String[] parts = line.split(":", 2);
      headers.put(parts[0], parts[1].strip());
    }
    moreChunks = headers.containsKey("Transfer-Encoding");
    remaining = Long.parseLong(headers.getOrDefault("Content-Length", "0"));
    return Integer.parseInt(status.substring(9, 12));
  }

  Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (remaining == 0 && moreChunks) {
      String size = line(); // An empty line ends the previous chunk.
      remaining = Long.parseLong(size.isEmpty() ? line() : size, 16);
      moreChunks = remaining > 0;
    }
    if (remaining == 0) {
      return length == 0 ? 0 : -1;
    }
    int count = in.read(target, offset, (int) Math.min(length, remaining));
    if (count < 0) {
      throw brokenOff();
    }
    remaining -= count;
    return count;
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException ignored) {
      // The channel counts as closed all the same, which ends a read.
    }
  }

  /** Closes the channel after a silence, unless the caller completes the result before. */
  @SuppressWarnings("FutureReturnValueIgnored") // Closing does not fail.
  CompletableFuture<Boolean> closeIfSilent() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    done.completeOnTimeout(false, silence.toMillis(), TimeUnit.MILLISECONDS)
        .thenAccept(
            inTime -> {
              if (!inTime) {
                close();
              }
            });
    return done;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.length() > LINE_BYTES_MAX) {
        throw brokenOff();
      }
      line.append((char) next);
    }
    return line.toString().replace("\r", "");
  }

  private static EOFException brokenOff() {
    return new EOFException("the response of the node broke off: run the command again");
  }

  /** A channel of a Unix socket has no timeout of its own. */
  private final class TimedInput extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      CompletableFuture<Boolean> done = closeIfSilent();
      try {
        return channel.read(ByteBuffer.wrap(target, offset, length));
      } catch (IOException e) {
        throw new IOException("the node gave no complete response in time: see its log", e);
      } finally {
        done.complete(true);
      }
    }
  }
}
