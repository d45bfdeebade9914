package io.lockstep.system.harness;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import javax.net.SocketFactory;

/** A request whose client disconnects before the response. */
public final class AbandonedRequest {
  private AbandonedRequest() {}

  /** Sends a request, and closes the connection at once. */
  public static void send(
      TestNodeProcess node, String method, String path, String body, String... headers) {
    byte[] content = body.getBytes(StandardCharsets.UTF_8);
    StringBuilder text =
        new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n");
    for (int i = 0; i < headers.length; i += 2) {
      text.append(headers[i]).append(": ").append(headers[i + 1]).append("\r\n");
    }
    text.append("Content-Length: ").append(content.length).append("\r\n\r\n");
    URI uri = node.uri("");
    SocketFactory sockets =
        uri.getScheme().equals("https")
            ? ProcessCertificates.context().getSocketFactory()
            : SocketFactory.getDefault();
    try (Socket socket = sockets.createSocket()) {
      socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), 1_000);
      socket.setSoTimeout(1_000);
      socket.getOutputStream().write(text.toString().getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().write(content);
    } catch (IOException unreachable) {
      // It does not matter whether the request arrived: nobody waits for its response.
    }
  }
}
