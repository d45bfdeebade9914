package io.lockstep.ops.rehearsal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps free loopback ports for servers that start later, or start again.
 *
 * <p>A socket is bound to each port, but does not listen. So Linux gives the port neither to an
 * outgoing connection nor to a process that asks for any free port. A server that sets {@code
 * SO_REUSEADDR}, as a node does, can still listen on it.
 */
final class ReservedPorts implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  private final List<Socket> sockets = new ArrayList<>();

  /** Returns a port, which stays reserved until {@link #close}. */
  int reserve() throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReuseAddress(true);
    socket.bind(new InetSocketAddress(InetAddress.ofLiteral(HOST), 0));
    return socket.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
