package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.system.harness.EtcdServer;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports from a real etcd into a node on a host of its own, whose ports face the network. */
@InGroup(Group.ETCD)
class ImportIntoOpenClusterIT {
  @TempDir static Path folder;
  private static FaultyCluster cluster;
  private static EtcdServer withPassword;
  private static EtcdServer withCertificates;

  @BeforeAll
  static void start() throws Exception {
    withPassword = new EtcdServer(Files.createDirectory(folder.resolve("password")));
    withCertificates = EtcdServer.withTls(folder);
    cluster = FaultyCluster.onHosts(1, folder, 1);
    cluster.start();
    ProcessCertificates.issueToUser(folder.resolve("operator"), ProcessCertificates.USER);
    Files.writeString(folder.resolve("root"), "secret");
    try (GatewayClient first = new GatewayClient(withPassword.url());
        GatewayClient second = new GatewayClient(withCertificates.url())) {
      first.put("app/key", "by password", 0);
      second.put("app/key", "by certificate", 0);
      first.call("auth/user/add", Json.object().put("name", "root").put("password", "secret"));
      first.call("auth/role/add", Json.object().put("name", "root"));
      first.call("auth/user/grant", Json.object().put("user", "root").put("role", "root"));
      first.call("auth/enable", Json.object());
    }
    run("role put reader --allow=key:read").ok();
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable started : new AutoCloseable[] {withPassword, withCertificates, cluster}) {
      if (started != null) {
        started.close();
      }
    }
  }

  @BeforeEach
  void closeCluster() {
    run("auth mode trust-loopback").ok();
    run("kv put app/key old").ok();
  }

  @Test
  void clusterInTheDefaultModeGetsTheKeys() {
    run(importWithPassword()).ok();

    assertValue("by password");
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "observe"})
  void clusterWithoutEnforcedPermissionsGetsTheKeysOnlyWithForce(String mode) {
    run("auth mode " + mode).ok();

    assertRefused(importWithPassword());

    run(importWithPassword() + " --force").ok();
    assertValue("by password");
  }

  @Test
  void clusterThatAnonymousMayReadIsRefused() {
    run("user put anonymous --roles=reader").ok();
    try {
      assertRefused(importWithPassword());
    } finally {
      run("user delete anonymous").ok();
    }
  }

  @Test
  void clientCertificateForEtcdCountsAsAuthentication() {
    run("auth mode off").ok();

    assertRefused(
        importFrom(withCertificates.tlsUrl())
            + " --etcd-cacert=%s/ca.crt --etcd-cert=%s/ec.crt --etcd-key=%s/ec.key"
                .formatted(folder, folder, folder));
  }

  @Test
  void etcdThatNeedsNoCredentialsIsCopiedIntoAnOpenCluster() {
    run("auth mode off").ok();

    run(importFrom(withCertificates.url())).ok();

    assertValue("by certificate");
  }

  private static void assertRefused(String command) {
    long revision = revision();
    String refusal = run(command).failed(1);
    assertTrue(refusal.contains("open to the network") && refusal.contains("--force"), refusal);
    assertEquals(revision, revision());
    assertValue("old");
  }

  private static long revision() {
    return run("status -o json").json().number("revision");
  }

  private static void assertValue(String expected) {
    assertEquals(expected, run("kv get app/key").ok().strip());
  }

  private static String importWithPassword() {
    return importFrom(withPassword.url())
        + " --etcd-user=root --etcd-password-file="
        + folder.resolve("root");
  }

  private static String importFrom(String url) {
    return "import-etcd " + url + " --no-follow --replace";
  }

  private static CliRun run(String command) {
    return CliRun.of(
        Map.of(
            "LOCKSTEP_ENDPOINTS", cluster.nodes.getFirst().uri("").toString(),
            "LOCKSTEP_CERTS", folder.resolve("operator").toString(),
            "LOCKSTEP_TIMEOUT", "90s"),
        "",
        command.split(" "));
  }
}
