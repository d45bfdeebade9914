package io.lockstep.cli.admin;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Function;

/**
 * A successful response whose body is still arriving.
 *
 * @param source the endpoint or the socket
 */
record Download(String source, Function<String, Optional<String>> headers, InputStream body)
    implements AutoCloseable {
  Optional<String> header(String name) {
    return headers.apply(name);
  }

  @Override
  public void close() throws IOException {
    body.close();
  }
}
