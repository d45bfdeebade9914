package io.lockstep.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** Carries one request to a node and its answer back, with at most one fault. */
record Exchange(
    ProxiedRequest request, @Nullable Fault fault, ProxyConnection client, URI node, Gate link) {
  private static final String REFUSAL =
      """
      {"status":503,"code":"no-leader","title":"No leader","detail":"The proxy refused it.",\
      "outcome":"not_applied","retryable":true}\
      """;

  void runAfter(Gate gate) {
    try {
      gate.pass();
      if (!run()) {
        client.close();
      }
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
    } catch (IOException broken) {
      client.close();
    }
  }

  /** Returns whether the connection to the client stays open. */
  private boolean run() throws IOException, InterruptedException {
    if (is(Fault.Action.DROP_REQUEST)) {
      return false;
    }
    if (is(Fault.Action.REFUSE)) {
      answer(503, "Content-Type: application/problem+json", REFUSAL);
      return true;
    }
    if (fault != null && is(Fault.Action.REPLACE_ANSWER)) {
      answer(200, "Lockstep-Node: proxy\r\nContent-Type: application/x-ndjson", fault.text + "\n");
      return true;
    }
    if (is(Fault.Action.DUPLICATE_REQUEST) || is(Fault.Action.INTERCEPT_ANSWER)) {
      try (Socket first = send()) {
        first.getInputStream().transferTo(OutputStream.nullOutputStream());
      }
    }
    if (fault != null && fault.status != 0) {
      answer(fault.status, "Content-Type: application/json", fault.status == 204 ? "" : fault.text);
      return true;
    }
    try (Socket upstream = send()) {
      InputStream in = new BufferedInputStream(upstream.getInputStream());
      HttpHead head = HttpHead.read(in);
      request.answered(Integer.parseInt(head.word(1)));
      if (is(Fault.Action.DROP_ANSWER)) {
        return false;
      }
      if (fault != null) {
        Thread.sleep(fault.delayMs);
      }
      link.pass();
      if (fault != null && is(Fault.Action.SET_RENEW_AFTER)) {
        String body =
            new String(in.readAllBytes(), ISO_8859_1)
                .replaceAll("(?<=\"renew_after_ms\":) *[0-9]+", fault.text);
        client.write(head.withContentLength(body.length()).bytes(""));
        client.write(body.getBytes(ISO_8859_1));
        return true;
      }
      client.write(
          head.bytes(fault != null && is(Fault.Action.ADD_HEADER) ? fault.text + "\r\n" : ""));
      return forwardBody(in, head);
    }
  }

  private boolean forwardBody(InputStream in, HttpHead head)
      throws IOException, InterruptedException {
    String marker = fault == null ? "" : fault.text;
    byte[] buffer = new byte[16 * 1024];
    String tail = "";
    long total = 0;
    for (int count; (count = in.read(buffer)) >= 0; total += count) {
      link.pass();
      String text = tail + new String(buffer, 0, count, ISO_8859_1);
      if (!marker.isEmpty() && text.contains(marker)) {
        int end = text.indexOf(marker) + marker.length() - tail.length();
        client.write(buffer, end);
        return is(Fault.Action.STALL_ANSWER);
      }
      client.write(buffer, count);
      tail = text.substring(Math.max(0, text.length() - marker.length() - 5));
    }
    link.pass();
    // If the node has died inside its answer, the client must see the connection close.
    return head.header("Transfer-Encoding").isPresent()
        ? tail.endsWith("0\r\n\r\n")
        : total == head.header("Content-Length").map(Long::parseLong).orElse(0L);
  }

  private Socket send() throws IOException {
    Socket upstream = new Socket(node.getHost(), node.getPort());
    upstream.setTcpNoDelay(true);
    request.writeTo(upstream.getOutputStream());
    return upstream;
  }

  private void answer(int status, String headers, String body) throws IOException {
    request.answered(status);
    String answer =
        "HTTP/1.1 %d Proxy\r\n%s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(status, headers, body.length(), body);
    client.write(answer.getBytes(ISO_8859_1));
  }

  private boolean is(Fault.Action action) {
    return fault != null && fault.action == action;
  }
}
