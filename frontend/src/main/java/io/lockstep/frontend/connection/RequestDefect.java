package io.lockstep.frontend.connection;

/** The reasons for which the head of a request is invalid. */
public enum RequestDefect {
  MALFORMED,
  TARGET_TOO_LONG,
  HEADERS_TOO_LARGE
}
