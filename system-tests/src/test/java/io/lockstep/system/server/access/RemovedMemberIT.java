package io.lockstep.system.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Certificates;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.zookeeper.wire.OpCode;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import org.apache.zookeeper.proto.GetDataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificate of a removed member has no rights, until its id returns. */
class RemovedMemberIT {
  private static final int DENIED = 77;
  private static final int IDENTITY_REFUSED = 73;

  @TempDir private Path folder;
  private LocalCluster cluster;
  private TestNodeProcess founder;
  private int directories;

  @BeforeEach
  void layOut() throws Exception {
    cluster = LocalCluster.of(1, folder).withZooKeeper();
    founder = cluster.nodes.getFirst();
    ProcessCertificates.issue(folder.resolve("tls-n1"), "n1", "127.0.0.1");
    ProcessCertificates.issue(folder.resolve("tls-n2"), "n2", "127.0.0.1");
    founder.at("127.0.0.1", folder.resolve("tls-n1"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void removedIdReturnsOnlyWithTheTokenOfAnAdministrator() throws Exception {
    addAndRemoveSecondMember();
    founder.kill9();
    founder.start().awaitReady(Program.BOUND);
    assertCertificateIsRefused();

    TestNodeProcess unasked = secondMember().start();
    assertEquals(IDENTITY_REFUSED, unasked.awaitExit(Program.BOUND));
    assertTrue(unasked.logText().contains("--join-token-file"), unasked.logText());

    String token = folder.resolve("token").toString();
    administer("user", "put", "alice", "--roles", "root");
    administer("token", "create", "alice", "--out", token);
    secondMember().argument("--join-token-file", token).start().awaitReady(Program.BOUND);
    asSecondMember(0, "user", "put", "bob", "--roles", "root");
  }

  @Test
  void variableLetsTheCertificateOnlyJoin() throws Exception {
    founder.environment("LOCKSTEP_REMOVED_MAY_JOIN", "1");
    addAndRemoveSecondMember();
    assertCertificateIsRefused();

    secondMember().start().awaitReady(Program.BOUND);
    asSecondMember(0, "kv", "put", "a", "1");
  }

  private void addAndRemoveSecondMember() throws Exception {
    cluster.startAll();
    TestNodeProcess second = secondMember().start();
    second.awaitReady(Program.BOUND);
    asSecondMember(0, "kv", "put", "a", "1");
    assertFalse(isRefusedAtZooKeeperPort());
    List<String> watch = wordsOfSecondMember("watch", "a", "--initial");
    try (Program watching = new Program(folder, Launcher.PATH, watch)) {
      watching.awaitOutput("a");
      administer("member", "remove", "n2");
      assertEquals(DENIED, watching.awaitStatus(), watching.log());
    }
    second.kill9();
  }

  private void assertCertificateIsRefused() throws Exception {
    String refusal = asSecondMember(DENIED, "user", "put", "eve", "--roles", "root");
    assertTrue(refusal.contains("the member n2 was removed"), refusal);
    asSecondMember(DENIED, "kv", "get", "a");
    assertTrue(isRefusedAtZooKeeperPort());
  }

  private boolean isRefusedAtZooKeeperPort() throws Exception {
    SocketFactory sockets = Certificates.presenting(folder.resolve("tls-n2")).getSocketFactory();
    try (Socket socket = sockets.createSocket("127.0.0.1", founder.zookeeperPort());
        ZooKeeperProbe probe = new ZooKeeperProbe(socket)) {
      return probe.isRefused(OpCode.EXISTS, new GetDataRequest("/", false));
    } catch (IOException closed) {
      return true;
    }
  }

  private TestNodeProcess secondMember() throws Exception {
    Path place = Files.createDirectory(folder.resolve("place" + ++directories));
    return cluster
        .layOut("n2", place)
        .at("127.0.0.1", folder.resolve("tls-n2"))
        .argument("--join", founder.uri("").toString())
        .argument("--join-as", "observer");
  }

  private String asSecondMember(int status, String... words) throws Exception {
    return Launcher.run(status, wordsOfSecondMember(words).toArray(String[]::new));
  }

  private List<String> wordsOfSecondMember(String... words) {
    List<String> command = new ArrayList<>(List.of(words));
    command.addAll(List.of("--certs", folder.resolve("tls-n2").toString()));
    command.addAll(List.of("--endpoints", founder.uri("").toString()));
    return command;
  }

  private void administer(String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(words));
    command.addAll(List.of("--socket", founder.data.resolve("admin.sock").toString()));
    Launcher.run(0, command.toArray(String[]::new));
  }
}
