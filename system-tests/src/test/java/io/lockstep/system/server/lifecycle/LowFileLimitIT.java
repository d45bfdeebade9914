package io.lockstep.system.server.lifecycle;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.ops.config.OpenFileLimit;
import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose limit on open files is too low for {@code --connections} says so, and serves. */
class LowFileLimitIT {
  private static final int FILES = 1_024;
  private static final int CONNECTIONS =
      new OpenFileLimit(FILES, Runtime.getRuntime().availableProcessors()).connectionsMax(20_000);
  private static final String MESSAGE =
      "n1 takes at most "
          + CONNECTIONS
          + " of the 20000 connections of --connections, because its limit on open files is 1024."
          + " Raise that limit";

  @TempDir private Path folder;

  private static ProcessBuilder limited(List<String> arguments) {
    ProcessBuilder builder = Launcher.command(arguments);
    builder.command().addAll(0, List.of("prlimit", "--nofile=" + FILES));
    return builder;
  }

  private String check(int connections) throws Exception {
    List<Integer> ports = LocalCluster.freePorts(2);
    String peer = "127.0.0.1:" + ports.getLast();
    List<String> arguments =
        List.of(
            "node",
            "--check",
            "--id=n1",
            "--data=" + folder,
            "--client=127.0.0.1:" + ports.getFirst(),
            "--peer=" + peer,
            "--cluster=n1=" + peer,
            "--connections=" + connections);
    Process process = limited(arguments).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), said);
    return said;
  }

  @Test
  void checkWarnsAndSucceeds() throws Exception {
    String many = check(20_000);
    assertTrue(many.contains("open files    WARNING " + MESSAGE), many);
    String few = check(CONNECTIONS);
    assertTrue(few.contains("open files    ok\n"), few);
  }

  @Test
  void logWarnsAtOnceAndStatusOnlyNearTheLimit() throws Exception {
    List<Socket> clients = new ArrayList<>();
    try (LocalCluster cluster = LocalCluster.of(1, folder)) {
      TestNodeProcess node = cluster.nodes.getFirst().openFilesAtMost(FILES);
      cluster.startAll();
      assertTrue(
          node.logText().lines().anyMatch(line -> line.contains("WARN") && line.contains(MESSAGE)),
          node::logTail);

      String endpoint = node.uri("").toString();
      String quiet = CliRun.of(endpoint, "status").ok();
      String note = "on n1, a limit of 1024 open files allows " + CONNECTIONS + " of 20000";
      assertTrue(quiet.contains(note), quiet);
      Json view = CliRun.of(endpoint, "status", "-o=json").json();
      assertFalse(view.get("warnings").toString().contains("open files"), view::toString);
      assertEquals(FILES, view.list("members").getFirst().get("open_files").number("limit"));

      while (clients.size() * 10 < CONNECTIONS * 9) {
        clients.add(watch(node));
      }
      Awaitility.await("the warning")
          .atMost(Duration.ofSeconds(30))
          .until(() -> CliRun.of(endpoint, "status").ok().contains("Warning: " + MESSAGE));
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  /** A watch keeps its connection open. */
  private static Socket watch(TestNodeProcess node) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.clientPort);
    String request = "GET /v1/watch/a HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    assertEquals("HTTP/1.1 200", new String(socket.getInputStream().readNBytes(12), US_ASCII));
    return socket;
  }
}
