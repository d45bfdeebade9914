package io.lockstep.cli.zookeeper;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.ApiResponse;
import io.lockstep.client.HttpApi;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.proto.ReplyHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The reader against servers that misbehave. */
class EnsembleTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(1);

  private final List<ServerSocket> servers = new ArrayList<>();

  private interface Script {
    void run(DataInputStream in, DataOutputStream out) throws IOException;
  }

  @AfterEach
  void stop() throws IOException {
    for (ServerSocket server : servers) {
      server.close();
    }
  }

  private Ensemble ensemble(Duration timeout, Script... scripts) throws IOException {
    List<ConnectString.Host> hosts = new ArrayList<>();
    for (Script script : scripts) {
      ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
      servers.add(server);
      hosts.add(new ConnectString.Host("127.0.0.1", server.getLocalPort()));
      Thread.ofPlatform().daemon().start(() -> serve(server, script));
    }
    return new Ensemble(hosts, null, List.of(), null, timeout);
  }

  private static void serve(ServerSocket server, Script script) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        script.run(
            new DataInputStream(socket.getInputStream()),
            new DataOutputStream(socket.getOutputStream()));
      } catch (IOException ignored) {
        // The client or the test has closed its socket.
      }
    }
  }

  /** Grants a session of 30 ms, without the last byte, which old servers omit. */
  private static void handshake(DataInputStream in, DataOutputStream out) throws IOException {
    readXid(in);
    out.writeInt(36);
    out.write(ByteBuffer.allocate(36).putInt(0).putInt(30).putLong(1).putInt(16).array());
  }

  private static int readXid(DataInputStream in) throws IOException {
    return ByteBuffer.wrap(in.readNBytes(in.readInt())).getInt();
  }

  private static void reply(DataOutputStream out, int xid, int error) throws IOException {
    byte[] frame = ServerConnection.frame(new ReplyHeader(xid, 77, error));
    out.writeInt(frame.length);
    out.write(frame);
  }

  private static Script answering(int error, Runnable onPing) {
    return (in, out) -> {
      handshake(in, out);
      while (true) {
        int xid = readXid(in);
        reply(out, xid, error);
        if (xid == -2) {
          onPing.run();
        }
      }
    };
  }

  @Test
  void openRequestsGoToTheNextServer() throws Exception {
    Script failing =
        (in, out) -> {
          handshake(in, out);
          readXid(in);
        };
    Script http = (in, out) -> out.write("HTTP/1.1 400\r\n".getBytes(US_ASCII));
    try (Ensemble source = ensemble(LONG, failing, http, answering(0, () -> {}))) {
      assertEquals(77, source.sync());
    }
  }

  @Test
  void silentServerIsUnreachableAfterTheTimeout() throws Exception {
    try (Ensemble source = ensemble(SHORT, (in, out) -> in.readAllBytes())) {
      CommandException failure = assertThrows(CommandException.class, source::sync);
      assertEquals(ExitStatus.UNREACHABLE, failure.status());
    }
  }

  @Test
  void serverThatDemandsSaslIsNamedAsTheCause() throws Exception {
    try (Ensemble source = ensemble(LONG, answering(-124, () -> {}))) {
      CommandException failure = assertThrows(CommandException.class, source::sync);
      assertTrue(failure.getMessage().contains("SASL"), failure::getMessage);
    }
  }

  @Test
  void sessionGetsPingsWhileLockstepIsSlow() throws Exception {
    CompletableFuture<ApiResponse> response = new CompletableFuture<>();
    RuntimeException pinged = new IllegalStateException("pinged");
    HttpApi slow =
        (HttpApi)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {HttpApi.class}, (_, _, _) -> response);
    Script server = answering(0, () -> response.completeExceptionally(pinged));
    try (Ensemble source = ensemble(LONG, server)) {
      source.sync();
      ZnodeBatches.Target target = new ZnodeBatches.Target(slow, List.of());
      ZnodeBatches batches = new ZnodeBatches(target, ZnodeBatches.IMPORT, source, (_, _) -> {});
      batches.add("/a", new byte[0]);

      assertEquals(pinged, assertThrows(IllegalStateException.class, batches::finish));
      assertEquals(77, source.sync());
    }
  }
}
