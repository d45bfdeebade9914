package io.lockstep.system.server.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * One HTTP connection to a node on loopback. Unlike {@link Http}, it sends any request unchanged,
 * lets the caller decide when to read, and stops reading a stream that has become quiet.
 */
final class SocketClient implements AutoCloseable {
  /** The status of a response that has not arrived in time. */
  static final int WAITING = 0;

  private static final int KEPT_BYTES = 600;
  private static final int STREAM_BYTES_MAX = 1 << 20;
  private static final int STREAM_QUIET_MILLIS = 50;

  private final Socket socket;
  private final InputStream in;
  private final String token;

  /**
   * A response.
   *
   * @param start the first bytes of the body
   * @param bytes the size of the body, as far as it was read
   * @param reusable whether the connection can take another request
   */
  record Response(int status, String start, long bytes, boolean reusable) {
    /** Reads the fields of {@link #start}. */
    Http.Answer fields() {
      return new Http.Answer(status, start, null, null);
    }
  }

  /** Connects. An empty {@code token} sends no credentials. */
  SocketClient(TestNodeProcess node, String token) throws IOException {
    this.socket = new Socket(InetAddress.getLoopbackAddress(), node.clientPort);
    this.socket.setTcpNoDelay(true);
    this.in = new BufferedInputStream(socket.getInputStream());
    this.token = token;
  }

  void send(Variant request) throws IOException {
    StringBuilder head = new StringBuilder(request.method());
    head.append(' ').append(TargetVariants.encodeBase64(request.target()));
    head.append(" HTTP/1.1\r\nHost: localhost\r\nRequest-Timeout: 60s\r\n");
    if (!token.isEmpty()) {
      head.append("Authorization: Bearer ").append(token).append("\r\n");
    }
    request.headers().forEach(header -> head.append(header).append("\r\n"));
    head.append("Content-Length: ").append(request.body().length).append("\r\n\r\n");
    socket.getOutputStream().write(head.toString().getBytes(StandardCharsets.ISO_8859_1));
    socket.getOutputStream().write(request.body());
  }

  Response receive(int timeoutMillis) throws IOException {
    socket.setSoTimeout(timeoutMillis);
    String statusLine;
    try {
      statusLine = line();
    } catch (SocketTimeoutException waiting) {
      return new Response(WAITING, "", 0, false);
    }
    int status = Integer.parseInt(statusLine.substring(9, 12));
    int length = 0;
    boolean chunked = false;
    boolean closes = false;
    for (String line = line(); !line.isEmpty(); line = line()) {
      String header = line.toLowerCase(Locale.ROOT);
      chunked |= header.equals("transfer-encoding: chunked");
      closes |= header.equals("connection: close");
      if (header.startsWith("content-length: ")) {
        length = Integer.parseInt(header.substring("content-length: ".length()));
      }
    }
    return chunked ? stream(status) : new Response(status, body(length), length, !closes);
  }

  /** Waits for the start of a successful response, and reads its rest in the background. */
  void discardStream(int timeoutMillis) throws IOException {
    socket.setSoTimeout(timeoutMillis);
    assertEquals("HTTP/1.1 200 OK", line());
    socket.setSoTimeout(0);
    Thread.startVirtualThread(() -> {
      try {
        in.transferTo(OutputStream.nullOutputStream());
      } catch (IOException closed) {
        // The test closes the connection when it no longer needs the stream.
      }
    });
  }

  private Response stream(int status) throws IOException {
    socket.setSoTimeout(STREAM_QUIET_MILLIS);
    String start = "";
    long bytes = 0;
    try {
      int length;
      while (bytes < STREAM_BYTES_MAX && (length = Integer.parseInt(line(), 16)) > 0) {
        String chunk = body(length);
        start = bytes == 0 ? chunk : start;
        bytes += length;
        line();
      }
    } catch (SocketTimeoutException quiet) {
      // A watch has no end.
    }
    return new Response(status, start, bytes, false);
  }

  private String body(int length) throws IOException {
    byte[] start = in.readNBytes(Math.min(length, KEPT_BYTES));
    in.skipNBytes(length - start.length);
    return new String(start, StandardCharsets.UTF_8);
  }

  private String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the node closed the connection");
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
