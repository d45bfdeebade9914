package io.lockstep.client.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A response whose body is still arriving. One thread reads it, and any thread may close it. */
public final class ResponseStream implements AutoCloseable {
  private static final int BODY_BYTES_MAX = 64 << 20;

  private final String endpoint;
  private final HttpResponse<BodyQueue> response;
  private ByteBuffer unread = ByteBuffer.allocate(0);

  ResponseStream(String endpoint, HttpResponse<BodyQueue> response) {
    this.endpoint = endpoint;
    this.response = response;
  }

  /** Returns the HTTP status. */
  public int status() {
    return response.statusCode();
  }

  /** Returns the first value of a header. */
  public Optional<String> header(String name) {
    return response.headers().firstValue(name);
  }

  /** Returns the endpoint that responded. */
  public String endpoint() {
    return endpoint;
  }

  /**
   * Returns the next bytes, or null at the end of the body.
   *
   * @throws IOException if the connection broke, was closed, or was silent for this long
   */
  public byte @Nullable [] read(Duration silence) throws IOException, InterruptedException {
    if (!fill(silence)) {
      return null;
    }
    byte[] bytes = new byte[unread.remaining()];
    unread.get(bytes);
    return bytes;
  }

  /**
   * Returns the next complete line without its line feed, or null at the end of the body.
   *
   * @throws IOException if the connection broke, was closed, or was silent for this long
   */
  public byte @Nullable [] readLine(Duration silence) throws IOException, InterruptedException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (fill(silence)) {
      int start = unread.position();
      while (unread.hasRemaining()) {
        if (unread.get() == '\n') {
          line.write(unread.array(), start, unread.position() - start - 1);
          return line.toByteArray();
        }
      }
      line.write(unread.array(), start, unread.position() - start);
    }
    return null;
  }

  /** Reads the rest of the body until a deadline of {@link System#nanoTime}. */
  byte[] readAll(long deadline) throws IOException, InterruptedException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    while (true) {
      byte[] bytes = read(Duration.ofNanos(deadline - System.nanoTime()));
      if (bytes == null) {
        return body.toByteArray();
      }
      body.writeBytes(bytes);
      if (body.size() > BODY_BYTES_MAX) {
        throw new IOException("the response has more than 64 MiB");
      }
    }
  }

  private boolean fill(Duration silence) throws IOException, InterruptedException {
    while (!unread.hasRemaining()) {
      byte[] bytes = response.body().take(silence);
      if (bytes == null) {
        return false;
      }
      unread = ByteBuffer.wrap(bytes);
    }
    return true;
  }

  /** Closes the connection if the body is incomplete, and wakes the reader. */
  @Override
  public void close() {
    response.body().cancel();
  }
}
