package io.lockstep.ops.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.JoinClient.TemporaryFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which failures of a connection a joining node retries. */
class JoinClientTest {
  private ServerSocket server;

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  /** Sends {@code response} on each connection, and reads until the client closes it. */
  private void serve(String response, boolean endOutput) {
    Thread.ofVirtual()
        .start(() -> {
          while (!server.isClosed()) {
            try (Socket client = server.accept()) {
              client.getInputStream().readNBytes(1);
              client.getOutputStream().write(response.getBytes(US_ASCII));
              if (endOutput) {
                client.shutdownOutput();
              }
              client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException closed) {
              // The client has reset the connection, or the test is over.
            }
          }
        });
  }

  private void send(String scheme, Duration timeout) throws Exception {
    URI url = URI.create(scheme + "://127.0.0.1:" + server.getLocalPort());
    new JoinClient(url, () -> null, timeout).send("POST", "/v1/cluster/members", "{}", null);
  }

  @Test
  void closedPortIsTemporary() throws IOException {
    server.close();
    TemporaryFailure failure =
        assertThrows(TemporaryFailure.class, () -> send("http", ClusterJoiner.REQUEST_TIMEOUT));
    assertEquals("cannot connect", failure.getMessage());
  }

  /** A proxy without a ready member behaves like this, and so does a member that stops. */
  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void connectionThatIsClosedAtOnceIsTemporary(String scheme) {
    serve("", true);
    assertThrows(TemporaryFailure.class, () -> send(scheme, ClusterJoiner.REQUEST_TIMEOUT));
  }

  @Test
  void halfAResponseIsTemporary() {
    serve("HTTP/1.1 201 Created\r\nContent-Length: 100\r\n\r\n{", false);
    TemporaryFailure failure =
        assertThrows(TemporaryFailure.class, () -> send("http", Duration.ofSeconds(1)));
    assertEquals("no complete answer within 1 s", failure.getMessage());
  }

  @Test
  void httpsToAPortWithoutTlsIsRefused() {
    serve("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n", true);
    StartupException refused =
        assertThrows(StartupException.class, () -> send("https", ClusterJoiner.REQUEST_TIMEOUT));
    assertEquals(ExitCode.TLS_REFUSED, refused.exitCode());
    assertTrue(refused.getMessage().contains("the port has no TLS"), refused::getMessage);
  }
}
