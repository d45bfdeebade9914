package io.lockstep.system.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Creates a user for Patroni in a cluster that uses TLS and enforces permissions. */
final class PatroniAccess {
  private static final String LOOPBACK = "127.0.0.1";
  private static final String ROLE =
      """
      {"permissions":[{"on":"key","prefix":"/service/","may":["read","write"]},
       {"on":"lease","may":["write"]},{"on":"cluster","may":["read"]}]}\
      """;

  private PatroniAccess() {}

  /** Starts three nodes with TLS. Creates the users, and enforces permissions. */
  static LocalCluster startCluster(Path directory) throws IOException, InterruptedException {
    LocalCluster cluster = LocalCluster.of(3, directory);
    for (TestNodeProcess node : cluster.nodes) {
      Path files = directory.resolve("tls-" + node.id);
      ProcessCertificates.issue(files, node.id, LOOPBACK);
      node.at(LOOPBACK, files);
    }
    cluster.startAll();
    Path data = cluster.nodes.getFirst().data;
    put(data, "/v1/users/" + ProcessCertificates.USER, "{\"roles\":[\"root\"]}");
    put(data, "/v1/roles/patroni", ROLE);
    put(data, "/v1/users/patroni", "{\"roles\":[\"patroni\"],\"password\":\"secret\"}");
    String answer = Curl.administrate(data, "POST", "/v1/auth", "{\"mode\":\"enforce\"}");
    assertTrue(answer.endsWith(" 200"), answer);
    return cluster;
  }

  private static void put(Path data, String path, String body)
      throws IOException, InterruptedException {
    String answer = Curl.administrate(data, "PUT", path, body);
    assertTrue(answer.endsWith(" 201"), answer);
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
