package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.JsonWriter;

/** Sends the frames of one watch. Owned by the event loop of its {@link WatchHub}. */
public interface WatchOutput {
  /**
   * Sets the callbacks. Called once, before all other methods.
   *
   * @param drained runs each time there is room again after the output was {@link #full}
   * @param gone runs when the client has disconnected
   */
  void attach(Runnable drained, Runnable gone);

  /** Sends the headers, with the revision of the state at which the watch begins. */
  void begin(WatchFormat format, long revision);

  /**
   * Whether the output is full, so that the client must read before more can be written. If so, the
   * {@code drained} callback runs later, unless the client disconnects.
   */
  boolean full();

  /** Returns an empty writer. Its text must be sent before the next call of this method. */
  JsonWriter json();

  /** Sends a copy of {@code text}. */
  void write(JsonWriter text);

  /** Sends a copy of {@code bytes}. */
  void write(byte[] bytes);

  /**
   * Begins a frame that is sent in pieces, and keeps {@code revision} in memory. No other frame may
   * be written in between.
   */
  default void hold(long revision) {}

  /** Ends the frame that {@link #hold} began. */
  default void release() {}

  /** Ends the stream. */
  void end();

  /**
   * Closes the connection without ending the stream, so that the client sees that the stream is
   * incomplete.
   */
  void abort();

  /**
   * The current time. It is compared with the time that {@link WatchLoop} passes to {@code sweep},
   * so both must come from the same clock.
   */
  long nanoTime();
}
