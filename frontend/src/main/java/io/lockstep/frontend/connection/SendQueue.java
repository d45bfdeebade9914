package io.lockstep.frontend.connection;

/** The data that waits for the client of a socket or of an HTTP/2 stream. */
public interface SendQueue {
  /** The number of bytes that wait. */
  long unsentBytes();

  /** How long data had been waiting at the last sweep, without the client reading any of it. */
  long stalledNanos();

  /** Drops the data, and ends the connection or the stream. */
  void reset();
}
