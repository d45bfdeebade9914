package io.lockstep.system.etcd;

import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ManualRoles;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Creates a user for Patroni in a cluster that uses TLS and enforces permissions. */
final class PatroniAccess {
  private static final String LOOPBACK = "127.0.0.1";

  private PatroniAccess() {}

  /** Starts three nodes with TLS. Patroni's user gets the role of its page. */
  static LocalCluster startCluster(Path directory) throws IOException, InterruptedException {
    LocalCluster cluster = LocalCluster.of(3, directory);
    for (TestNodeProcess node : cluster.nodes) {
      Path files = directory.resolve("tls-" + node.id);
      ProcessCertificates.issue(files, node.id, LOOPBACK);
      node.at(LOOPBACK, files).withDefaultAuthMode();
    }
    cluster.startAll();
    cluster.addAdministrator();
    Files.writeString(directory.resolve("password"), "secret");
    ManualRoles.create("run-patroni.md", directory, cluster.nodes.getFirst().data);
    return cluster;
  }

  /**
   * Returns Patroni's {@code etcd3} settings for two servers: one uses a password, and the other a
   * certificate. The directory {@code given} must belong to the user that runs Patroni.
   */
  static List<String> settings(LocalCluster cluster, Path given, boolean useProxies)
      throws IOException, InterruptedException {
    Path files = given.resolve("tls");
    ProcessCertificates.issueToUser(files, "patroni");
    Tools.run("chown", "-R", "--reference=" + given, files.toString());
    String hosts =
        cluster.nodes.stream()
            .map(node -> LOOPBACK + ":" + node.clientPort)
            .collect(Collectors.joining(","));
    String common =
        "hosts: '%s', protocol: https, cacert: %s".formatted(hosts, files.resolve("ca.crt"));
    String proxies = ", use_proxies: true";
    return List.of(
        common + ", username: patroni, password: secret" + proxies,
        "%s, cert: %s, key: %s%s"
            .formatted(
                common,
                files.resolve("tls.crt"),
                files.resolve("tls.key"),
                useProxies ? proxies : ""));
  }
}
