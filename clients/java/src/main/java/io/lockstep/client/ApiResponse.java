package io.lockstep.client;

import java.util.Optional;

/** A complete response of {@link HttpApi}. */
public interface ApiResponse {
  /** Returns the HTTP status. */
  int status();

  /** Returns the first value of a header. */
  Optional<String> header(String name);

  /** Returns the bytes of the body. */
  byte[] body();

  /** Parses the body. */
  Json json();
}
