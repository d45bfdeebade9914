package io.lockstep.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The checked, immutable result of {@link Lockstep.Builder#settings}. Do not implement this
 * interface.
 */
public interface ClientSettings {
  /** Returns the URLs of the nodes, each with its scheme. */
  List<String> endpoints();

  /** Returns the time for one call with all its retries. */
  Duration timeout();

  /**
   * Returns the same settings for a client that uses only one node. A URL without a scheme means
   * HTTPS if another endpoint has that scheme, or if the token would leave the machine.
   *
   * @throws IllegalArgumentException if the URL is not valid
   */
  ClientSettings withEndpoint(String url);

  /**
   * Returns the same settings for a client that uses the {@code admin.sock} in a node's data
   * directory. That socket needs no credentials, so the result has none.
   */
  ClientSettings withSocket(Path file);

  /**
   * Creates a client, which connects at its first call.
   *
   * @throws IllegalArgumentException if the folder of certificates is not usable
   */
  Lockstep connect();
}
