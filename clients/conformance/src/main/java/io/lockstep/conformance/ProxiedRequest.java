package io.lockstep.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.regex.Pattern;

/** A request that has reached the proxy. */
final class ProxiedRequest {
  final int node;
  final ProxyConnection connection;

  /** The time at which the proxy forgot the request's connection, or 0 if it had not. */
  final long forgottenMs;

  final long arrivedMs = BootClock.millis();
  private final HttpHead head;
  private final byte[] body;
  private volatile long answeredMs;
  private volatile int status;

  private ProxiedRequest(int node, ProxyConnection connection, HttpHead head, byte[] body) {
    this.node = node;
    this.connection = connection;
    this.forgottenMs = connection.forgottenMs();
    this.head = head;
    this.body = body;
  }

  static ProxiedRequest read(int node, ProxyConnection connection, InputStream in)
      throws IOException {
    HttpHead head = HttpHead.read(in);
    int length = head.header("Content-Length").map(Integer::parseInt).orElse(0);
    return new ProxiedRequest(node, connection, head, in.readNBytes(length));
  }

  /** Sends the request so that the node closes the connection after its answer. */
  void writeTo(OutputStream out) throws IOException {
    out.write(head.withHostAddress(FaultProxy.HOST).bytes("Connection: close\r\n"));
    out.write(body);
  }

  /** Whether the pattern occurs in the method, target and body, which blanks separate. */
  boolean matches(Pattern pattern) {
    return pattern.matcher(text()).find();
  }

  boolean hasHeader(String name) {
    return head.header(name).isPresent();
  }

  /** The status of the answer, or 0 while there is none. */
  int status() {
    return status;
  }

  /** The time at which the answer reached the proxy, or 0 while there is none. */
  long answeredMs() {
    return answeredMs;
  }

  void answered(int status) {
    this.answeredMs = BootClock.millis();
    this.status = status;
  }

  private String text() {
    return head.word(0) + " " + head.word(1) + " " + new String(body, UTF_8);
  }

  @Override
  public String toString() {
    String result = forgottenMs == 0 ? Integer.toString(status) : "forgotten connection";
    return arrivedMs + " node " + node + " " + text().strip() + " -> " + result;
  }
}
