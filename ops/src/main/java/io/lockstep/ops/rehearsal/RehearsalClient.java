package io.lockstep.ops.rehearsal;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import javax.net.SocketFactory;

/**
 * One blocking HTTP connection to a node on this machine. It uses plain sockets, so that no client
 * library gets into the class cache or its profiles.
 */
final class RehearsalClient implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final String LENGTH = "content-length:";
  private static final String CHUNKED = "transfer-encoding: chunked";

  private final Socket socket;
  private final InputStream input;

  RehearsalClient(SocketFactory sockets, int port) throws IOException {
    socket = sockets.createSocket();
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    input = new BufferedInputStream(socket.getInputStream());
  }

  /** Sends a request, and returns the body of the response for any status. */
  String send(String method, String target, String body) throws IOException {
    return send(method, target, "", body);
  }

  /** Each of the headers ends with a line break. */
  String send(String method, String target, String headers, String body) throws IOException {
    write(method, target, headers, body);
    int length = 0;
    boolean isChunked = false;
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      if (line.regionMatches(/* ignoreCase= */ true, 0, LENGTH, 0, LENGTH.length())) {
        length = Integer.parseInt(line.substring(LENGTH.length()).strip());
      }
      isChunked |= line.equalsIgnoreCase(CHUNKED);
    }
    return isChunked ? readChunks() : read(length);
  }

  private String readChunks() throws IOException {
    StringBuilder body = new StringBuilder();
    int length;
    do {
      length = Integer.parseInt(readLine(), 16);
      body.append(read(length));
      readLine();
    } while (length > 0);
    return body.toString();
  }

  private String read(int length) throws IOException {
    return new String(input.readNBytes(length), StandardCharsets.UTF_8);
  }

  /** Sends the last request of this connection, and drops the response. */
  void sendLast(String method, String target, String body) throws IOException {
    write(method, target, "Connection: close\r\n", body);
    input.transferTo(OutputStream.nullOutputStream());
  }

  /** Requests a stream. {@link #skipArrived} drops its content. */
  void beginStream(String target, String contentType) throws IOException {
    write("GET", target, "Accept: " + contentType + "\r\n", "");
  }

  void skipArrived() throws IOException {
    input.skipNBytes(input.available());
  }

  private void write(String method, String target, String headers, String body) throws IOException {
    String head = method + " " + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + headers;
    String content =
        body.isEmpty()
            ? "\r\n"
            : "Content-Type: text/plain\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    socket.getOutputStream().write((head + content).getBytes(StandardCharsets.US_ASCII));
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder(64);
    for (int next = input.read(); next != '\n'; next = input.read()) {
      if (next < 0) {
        throw new EOFException("the node closed the connection within a response");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
