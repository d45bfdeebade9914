package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * A worker that serves jobs. It registers its address under a lease, which it renews until it is
 * killed.
 */
final class RegisteredWorker {
  /** The prefix of the registrations. */
  static final String WORKERS = "elected-controller/workers/";

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  final String name;
  final String address;
  private final List<TestNodeProcess> nodes;
  private final ServerSocket server;
  private final String lease;
  private final Recurring heartbeat;
  private volatile long renewalSentAt;

  RegisteredWorker(String name, List<TestNodeProcess> nodes, Duration ttl) throws IOException {
    this.name = name;
    this.nodes = nodes;
    server = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
    address = "127.0.0.1:" + server.getLocalPort();
    Thread.ofVirtual().start(this::serve);
    renewalSentAt = System.nanoTime();
    Http.Answer grant =
        Http.send(
            "POST",
            nodes.getFirst().uri("/v1/leases"),
            "{\"ttl\":\"" + ttl.toMillis() + "ms\"}",
            PATIENCE);
    assertEquals(201, grant.status(), grant::toString);
    lease = grant.text("id");
    heartbeat =
        Recurring.start(
            "heartbeat-" + name,
            round -> {
              renew();
              round.pause(ttl.toMillis() / 8);
            });
    Http.Answer registered =
        Kv.at(nodes.getFirst())
            .put(WORKERS + name + "?lease=" + lease, address, "If-None-Match", "*");
    assertEquals(201, registered.status(), registered::toString);
  }

  /** When the last successful renewal was sent. */
  long renewalSentAt() {
    return renewalSentAt;
  }

  private void renew() {
    for (TestNodeProcess node : nodes) {
      long sent = System.nanoTime();
      if (Http.send("POST", node.uri("/v1/leases/" + lease + ":renew"), "", PATIENCE).status()
          == 200) {
        renewalSentAt = sent;
        return;
      }
    }
  }

  private void serve() {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        client.getOutputStream().write(name.getBytes(StandardCharsets.UTF_8));
      } catch (IOException closed) {
        // Continue with the next client, unless the worker was killed.
      }
    }
  }

  /** Kills the worker without any notice to the service. */
  void kill() throws Exception {
    server.close();
    heartbeat.end();
  }
}
