package io.lockstep.conformance;

import java.io.IOException;
import java.net.Socket;

/** A client's connection to the proxy. After {@link #forget}, the client gets nothing from it. */
final class ProxyConnection {
  private final Socket socket;
  private volatile long forgottenMs;

  ProxyConnection(Socket socket) {
    this.socket = socket;
  }

  /** Acts like a NAT that has dropped its entry: it sends no data, no FIN and no reset. */
  void forget(long nowMs) {
    if (forgottenMs == 0) {
      forgottenMs = nowMs;
    }
  }

  /** The time of {@link #forget}, or 0. */
  long forgottenMs() {
    return forgottenMs;
  }

  void write(byte[] bytes) throws IOException {
    write(bytes, bytes.length);
  }

  void write(byte[] bytes, int count) throws IOException {
    if (forgottenMs == 0) {
      socket.getOutputStream().write(bytes, 0, count);
    }
  }

  void close() {
    try {
      if (forgottenMs == 0) {
        socket.close();
      }
    } catch (IOException alreadyBroken) {
      // The client sees the end of the connection in either case.
    }
  }
}
