package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.service.LevelSupport;
import io.lockstep.testing.Waiting;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Unix socket that lets the owner of a data directory connect without a certificate. */
class AdminSocketTest {
  @TempDir private Path directory;

  private HttpTestNode node;
  private Path socket;

  @BeforeEach
  void start() {
    HttpOptions tls =
        HttpOptions.listen("127.0.0.1", 0).withTls(TlsSource.of(TestCertificates.PROD.node()));
    node = HttpTestNode.lone(tls);
    socket = directory.resolve("admin.sock");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void aRequestNeedsNoCertificate() throws Exception {
    finish(node.http.openAdminSocket(socket));
    assertEquals("HTTP/1.1 201 Created", statusLine("PUT /v1/kv/a", "1"));
    assertEquals("HTTP/1.1 200 OK", statusLine("GET /v1/kv/a", ""));
    assertEquals(401, node.clientWithoutCertificate().get("/v1/kv/a").status());
  }

  @Test
  void callInABatchNeedsNoCertificate() throws Exception {
    finish(node.http.openAdminSocket(socket));
    String batch = "{\"calls\":[{\"method\":\"PUT\",\"path\":\"/v1/kv/a\"}]}";

    assertEquals("HTTP/1.1 200 OK", statusLine("POST /v1/batch", batch));
    assertEquals("HTTP/1.1 200 OK", statusLine("GET /v1/kv/a", ""));
  }

  @Test
  void dataThatAwaitsItsMigrationGetsNeitherANewerCommandNorARaise() throws Exception {
    NodeId self = new NodeId("n1");
    LevelSupport holding = new LevelSupport(0, /* holdsLevel= */ true);
    try (HttpTestNode old =
        HttpTestNode.withOldData(self, List.of(self), new TestNetwork(), () -> holding).start()) {
      finish(old.http.openAdminSocket(socket));
      Waiting.until("the node leads", () -> statusLine("GET /v1/kv/a", "").contains("404"));
      String zone = "{\"leader_zone\":\"a\"}";
      assertEquals("HTTP/1.1 409 Conflict", statusLine("POST /v1/cluster:configure", zone));
      assertEquals("HTTP/1.1 503 Service Unavailable", statusLine("POST /v1/cluster:upgrade", ""));
    }
  }

  @Test
  void onlyTheOwnerCanOpenTheSocket() throws Exception {
    finish(node.http.openAdminSocket(socket));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
    assertEquals(List.of(socket), files());
  }

  @Test
  void theSocketOfAKilledProcessIsReplaced() throws Exception {
    try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      killed.bind(UnixDomainSocketAddress.of(socket));
    }
    assertThrows(IOException.class, () -> statusLine("GET /livez", ""));
    finish(node.http.openAdminSocket(socket));
    assertEquals("HTTP/1.1 200 OK", statusLine("GET /livez", ""));
  }

  /** The process was killed after it bound the socket, but before it moved it to the final path. */
  @Test
  void theFolderOfAKilledProcessIsReplaced() throws Exception {
    Path folder = Files.createDirectory(directory.resolve("admin.sock.new"));
    try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      killed.bind(UnixDomainSocketAddress.of(folder.resolve("s")));
    }
    finish(node.http.openAdminSocket(socket));
    assertEquals("HTTP/1.1 200 OK", statusLine("GET /livez", ""));
    assertEquals(List.of(socket), files());
  }

  @Test
  void theSocketIsDeletedWhenTheNodeStops() throws Exception {
    finish(node.http.openAdminSocket(socket));
    node.closeHttp();
    assertEquals(List.of(), files());
  }

  @Test
  void aPathThatIsTooLongFails() throws Exception {
    Path tooLong = Files.createDirectory(directory.resolve("d".repeat(120))).resolve("admin.sock");
    assertThrows(CompletionException.class, () -> finish(node.http.openAdminSocket(tooLong)));
    assertFalse(Files.exists(tooLong));
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  private String statusLine(String line, String body) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      String request =
          line
              + " HTTP/1.1\r\nHost: n1\r\nConnection: close\r\nContent-Length: "
              + body.length()
              + "\r\n\r\n"
              + body;
      channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8)));
      byte[] response = Channels.newInputStream(channel).readAllBytes();
      return new String(response, StandardCharsets.UTF_8).lines().findFirst().orElse("");
    }
  }

  private static void finish(Future<Void> future) {
    future.toCompletionStage().toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
  }
}
