package io.lockstep.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connection that a node opens to its test kit before it starts. It is thread-safe. */
final class Control implements AutoCloseable {
  private final ReentrantLock lock = new ReentrantLock();
  private final ServerSocket listener;
  private volatile @Nullable Socket socket;

  Control(InetAddress loopback) throws IOException {
    listener = new ServerSocket(0, 1, loopback);
    listener.setSoTimeout(1);
  }

  int port() {
    return listener.getLocalPort();
  }

  void send(String... words) {
    String line =
        Stream.of(words)
            .map(word -> URLEncoder.encode(word, UTF_8))
            .collect(Collectors.joining(" ", "", "\n"));
    lock.lock();
    try {
      Socket node = socket == null ? listener.accept() : socket;
      socket = node;
      node.getOutputStream().write(line.getBytes(UTF_8));
      String reply =
          new BufferedReader(new InputStreamReader(node.getInputStream(), UTF_8)).readLine();
      if (reply == null) {
        throw new IOException("end of the connection");
      } else if (!reply.startsWith("ok")) {
        throw new IllegalStateException(reply.substring("error ".length()));
      }
    } catch (IOException e) {
      throw new IllegalStateException("the node has ended: see its log", e);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    Link.closeQuietly(listener);
    Optional.ofNullable(socket).ifPresent(Link::closeQuietly);
  }
}
