package io.lockstep.junit;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Forwards the connections of a loopback port to a node, unless it is cut. It is thread-safe. */
final class Link implements AutoCloseable {
  private final InetSocketAddress target;
  private final BooleanSupplier isCut;
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  Link(URI node, BooleanSupplier isCut) {
    this.target = new InetSocketAddress(node.getHost(), node.getPort());
    this.isCut = isCut;
    try {
      listener = new ServerSocket(0, 1024, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on a loopback port", e);
    }
    inBackground(this::accept);
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  void dropConnections() {
    sockets.forEach(this::drop);
  }

  private void accept() {
    try {
      while (true) {
        forward(listener.accept());
      }
    } catch (IOException closed) {
      close();
    }
  }

  private void forward(Socket client) {
    Socket node = new Socket(Proxy.NO_PROXY);
    // A cut either finds these sockets, or comes before the check.
    sockets.addAll(List.of(client, node));
    try {
      if (isCut.getAsBoolean()) {
        throw new IOException("the link is cut");
      }
      node.connect(target);
      inBackground(() -> copy(client, node));
      inBackground(() -> copy(node, client));
    } catch (IOException unreachable) {
      drop(client);
      drop(node);
    }
  }

  private void copy(Socket from, Socket to) {
    try {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException ignored) {
      // One side has closed the connection, or the link was cut.
    } finally {
      drop(from);
      drop(to);
    }
  }

  private void drop(Socket socket) {
    closeQuietly(socket);
    sockets.remove(socket);
  }

  static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // It carries no more data either way.
    }
  }

  private static void inBackground(Runnable work) {
    Thread thread = new Thread(work, "lockstep-test-link");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    closeQuietly(listener);
    dropConnections();
  }
}
