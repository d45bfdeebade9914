package io.lockstep.conformance;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A loopback port that accepts, refuses or ignores new connections. It is not thread-safe. */
final class Listener implements AutoCloseable {
  /** The treatment of new connections. */
  enum Mode {
    ACCEPTING,
    REFUSING,
    /** The backlog is full, so the kernel drops each SYN and the client's connect blocks. */
    SILENT
  }

  private final Consumer<Socket> handler;
  private final List<Closeable> sockets = new ArrayList<>();
  private InetSocketAddress address;
  private Mode mode;
  private CompletableFuture<Boolean> stopped = CompletableFuture.completedFuture(true);

  /** The port 0 selects a free one. */
  Listener(String host, int port, Mode mode, Consumer<Socket> handler) {
    this.address = new InetSocketAddress(host, port);
    this.handler = handler;
    this.mode = mode;
    open();
  }

  int port() {
    return address.getPort();
  }

  /** Accepted connections stay open. */
  void set(Mode next) {
    if (next != mode) {
      close();
      mode = next;
      open();
    }
  }

  @Override
  public void close() {
    try {
      for (Closeable socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    sockets.clear();
    // The port becomes free only when the thread has left accept().
    stopped.join();
  }

  /** A child process that is just starting shares the closed socket for a moment. */
  private void open() {
    try {
      Await.until("the port " + address, this::tryOpen);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while opening " + address, e);
    }
  }

  private boolean tryOpen() throws IOException {
    try {
      switch (mode) {
        case ACCEPTING -> startAccepting(listen(1024));
        case REFUSING -> reservePort();
        case SILENT -> fillBacklog(listen(1));
      }
      return true;
    } catch (BindException inUse) {
      return false;
    }
  }

  private ServerSocket listen(int backlog) throws IOException {
    ServerSocket server = new ServerSocket(port(), backlog, address.getAddress());
    sockets.add(server);
    address = new InetSocketAddress(address.getAddress(), server.getLocalPort());
    return server;
  }

  private void reservePort() throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReuseAddress(true);
    socket.bind(address);
  }

  /** Linux queues one connection more than the backlog. */
  private void fillBacklog(ServerSocket server) throws IOException {
    for (int i = 0; i < 2; i++) {
      SocketChannel filler = SocketChannel.open();
      sockets.add(filler);
      filler.configureBlocking(false);
      filler.connect(server.getLocalSocketAddress());
    }
  }

  private void startAccepting(ServerSocket server) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    stopped = done;
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          handler.accept(server.accept());
        }
      } catch (IOException closed) {
        // The mode changes, or the proxy stops.
      } finally {
        done.complete(true);
      }
    });
  }
}
