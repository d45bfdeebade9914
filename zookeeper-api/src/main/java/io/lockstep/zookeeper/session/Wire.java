package io.lockstep.zookeeper.session;

/** The socket of a connection. No method calls the connection back before it returns. */
public interface Wire {
  /** Sends bytes. Called only while the socket is not {@linkplain #isFull full}. */
  void write(byte[] bytes);

  /**
   * Whether the operating system has not yet taken all written bytes. When it has, the socket calls
   * {@link ClientConnection#drained}.
   */
  boolean isFull();

  /** Stops or resumes the calls of {@link ClientConnection#received}. */
  void setReading(boolean reading);

  /** Closes the socket. If it is full, drops all unsent bytes. */
  void close();
}
