package io.lockstep.client;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A response whose body is still arriving. One thread reads it, and any thread may close it. */
public interface ApiStream extends AutoCloseable {
  /** Returns the first value of a header. */
  Optional<String> header(String name);

  /** Returns the endpoint that responded. */
  String endpoint();

  /**
   * Returns the next bytes, or null at the end of the body.
   *
   * @throws java.net.SocketTimeoutException if the connection was silent for this long; it stays
   *     open
   * @throws IOException if the connection broke or was closed
   */
  byte @Nullable [] read(Duration silence) throws IOException, InterruptedException;

  /**
   * Returns the next complete line without its line feed, or null at the end of the body.
   *
   * @throws IOException if the connection broke, was closed, or was silent for this long
   */
  byte @Nullable [] readLine(Duration silence) throws IOException, InterruptedException;

  /** Ends the response, and wakes the reader. */
  @Override
  void close();
}
