package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A server whose behavior on each TCP connection a test controls byte by byte. */
final class SocketNode implements AutoCloseable {
  @FunctionalInterface
  interface Script {
    /** The connection stays open afterwards. */
    void serve(Socket connection) throws IOException, InterruptedException;
  }

  final List<Socket> connections = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ServerSocket server;

  SocketNode(Script script) throws IOException {
    this("127.0.0.1", 0, script);
  }

  SocketNode(String address, int port, Script script) throws IOException {
    server = new ServerSocket(port, 50, InetAddress.ofLiteral(address));
    threads.execute(() -> accept(script));
  }

  /** Reads the request line and the headers. */
  static String readHead(Socket connection) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = connection.getInputStream().read();
      if (next < 0) {
        throw new IOException("the client has closed the connection");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  static void write(Socket connection, String text) throws IOException {
    connection.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  int port() {
    return server.getLocalPort();
  }

  private void accept(Script script) {
    try {
      while (true) {
        Socket connection = server.accept();
        connections.add(connection);
        threads.execute(() -> serve(script, connection));
      }
    } catch (IOException ignored) {
      // The test has ended.
    }
  }

  private static void serve(Script script, Socket connection) {
    try {
      script.serve(connection);
    } catch (IOException | InterruptedException ignored) {
      // The client has left, or the test has ended.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdownNow();
    for (Socket connection : connections) {
      connection.close();
    }
  }
}
