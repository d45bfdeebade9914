package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code lockstep kv sync} with a token and {@code ca.crt} while its TLS node restarts. */
class SyncAcrossRestartIT {
  private static final String LOOPBACK = "127.0.0.1";
  private static final String KEY = "conf";

  @TempDir private Path folder;

  @Test
  void syncWithATokenOutlastsTheStartOfItsNode() throws Exception {
    Path tls = folder.resolve("tls");
    ProcessCertificates.issue(tls, "n1", LOOPBACK);
    try (LocalCluster cluster = LocalCluster.of(1, folder);
        LinkProxy proxy = LinkProxy.to(cluster.nodes.getFirst().clientPort)) {
      TestNodeProcess node = cluster.nodes.getFirst().at(LOOPBACK, tls).withDefaultAuthMode();
      cluster.startAll();
      cluster.addAdministrator();
      Kv.at(node).write(KEY, "before");
      try (Job sync = startSync(node, proxy, tls.resolve("ca.crt"))) {
        awaitFile(sync, "before");
        proxy.hold();
        node.kill9();
        answerAsStartingNode(node, tls, proxy);
        cluster.startAll();
        Kv.at(node).write(KEY, "after");
        awaitFile(sync, "after");
      }
    }
  }

  private Job startSync(TestNodeProcess node, LinkProxy proxy, Path authority) throws Exception {
    String issue = "/v1/users/" + ProcessCertificates.USER + ":issue";
    String token = Http.send("POST", node.uri(issue), "{}", Program.BOUND).text("token");
    String script =
        """
        mkdir ca-only && cp "$1" ca-only
        LOCKSTEP_AUTH_TOKEN=$2 exec lockstep kv sync "$3" --certs ca-only --to "$3"
        """;
    String endpoint = "https://" + LOOPBACK + ":" + proxy.port();
    return Job.shell(folder, endpoint, script, authority.toString(), token, KEY);
  }

  /**
   * A real start is too short to be met for certain. So a process with the node's port and
   * certificate waits for founders that never come, until it has answered the client.
   */
  private void answerAsStartingNode(TestNodeProcess node, Path tls, LinkProxy proxy)
      throws Exception {
    Path other = Files.createDirectory(folder.resolve("starting"));
    TestNodeProcess starting =
        new TestNodeProcess(node.id, node.clientPort, node.peerPort, other).at(LOOPBACK, tls);
    String absent = ",n2=%1$s:%2$d,n3=%1$s:%3$d".formatted(LOOPBACK, Ports.free(), Ports.free());
    starting.cluster(node.cluster() + absent);
    starting.start();
    try {
      Job.until(
          "the port is open",
          () -> !starting.alive() || Http.get(node.uri("/livez"), Program.BOUND).status() == 200);
      assertTrue(starting.alive(), starting::logTail);
      proxy.reset();
      Job.until("the client connects again", () -> proxy.waiting() > 0);
      proxy.heal();
      Job.until("the node has answered and closed", () -> proxy.connections() == 0);
    } finally {
      starting.kill9();
    }
  }

  private static void awaitFile(Job sync, String contents) throws Exception {
    Path file = sync.file(KEY);
    Job.until(
        "the file has the value",
        () ->
            !sync.client().isAlive()
                || (Files.exists(file) && Files.readString(file).equals(contents)));
    assertTrue(sync.client().isAlive(), sync.output());
    assertEquals(contents, Files.readString(file));
  }
}
