package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.SyncDelay;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.system.harness.hosts.NetworkHost;
import io.lockstep.system.harness.links.HostLinks;
import io.lockstep.system.harness.links.LinkShaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * A cluster like one in production: three hosts, the release's archive, TLS, enforced permissions
 * and a balancer. Its links have a delay and a bandwidth, and its disks a latency.
 */
final class TestBed implements AutoCloseable {
  /** The longest wait for a step that has no time limit of its own. */
  static final Duration BOUND = Duration.ofSeconds(60);

  final Settings settings;
  final Path folder;
  final FaultyCluster cluster;
  final LinkShaper links;
  final SyncDelay disks;
  final Application application;
  final Balancer balancer;
  private final Installation installation;
  private final NetworkHost front;

  /** Starts the cluster in an empty folder. Skips the test if a program is missing. */
  TestBed(Settings settings, Path folder) throws Exception {
    this(settings, folder, _ -> {});
  }

  /** Also prepares each node, including those that join later. */
  TestBed(Settings settings, Path folder, FaultyCluster.Preparation more) throws Exception {
    Tools.require("haproxy", "haproxy");
    this.settings = settings;
    this.folder = folder;
    links = new LinkShaper(folder, settings.delay());
    disks = new SyncDelay(folder);
    application = new Application(folder.resolve(Application.USER));
    ProcessCertificates.issueToUser(folder.resolve("operator"), ProcessCertificates.USER);
    HostLinks hosts = HostLinks.create(folder);
    front = hosts.addProxyHost("front");
    cluster = FaultyCluster.of(3, folder, hosts, 1);
    try {
      installation =
          settings.home() == null
              ? Installation.ofArchive(folder.resolve("lockstep"))
              : new Installation(settings.home());
      cluster.prepareEach(this::prepare);
      cluster.prepareEach(more);
      cluster.local.startAll();
      balancer = new Balancer(front, cluster.nodes, folder);
      enforcePermissions();
      lockstep("status").ok();
      repair();
    } catch (Exception | Error failed) {
      cluster.close();
      throw failed;
    }
  }

  /**
   * Restores the default heap, from which the sizes of a node's queues follow, and segment size.
   */
  private void prepare(TestNodeProcess node) throws IOException {
    node.release(installation)
        .withZooKeeper()
        .environment(
            "LOCKSTEP_JAVA_OPTS",
            TestJvmOptions.WITHOUT_ASSERTIONS.replaceFirst("-Xmx\\S+ -Xms\\S+", "-Xmx1g -Xms256m"))
        .environment("LOCKSTEP_SEGMENT_MIB", "64");
    disks.add(node);
    links.add(cluster.hosts().host(node));
  }

  private void enforcePermissions() throws Exception {
    cluster.local.addAdministrator();
    administer("PUT", "/v1/roles/app", Application.ROLE);
    administer("PUT", "/v1/users/" + Application.USER, "{\"roles\":[\"app\"]}");
    administer("POST", "/v1/auth", "{\"mode\":\"enforce\"}");
    HttpStore client = application.http(Endpoint.of(cluster.leader()), BOUND);
    Http.Answer foreign = client.send("PUT", "other", new byte[1]);
    client.close();
    assertEquals(403, foreign.status(), foreign::toString);
  }

  List<Endpoint> nodes() {
    return cluster.nodes.stream().map(Endpoint::of).toList();
  }

  /** Sends a request to the leader's socket, again while it is unavailable. It must succeed. */
  Http.Answer administer(String method, String path, String body) {
    String text =
        Awaitility.await(method + " " + path)
            .atMost(BOUND)
            .pollDelay(Duration.ZERO)
            .until(
                () -> Curl.administrate(cluster.leader().data, method, path, body),
                answer -> !answer.matches("(?s).* 50[34]"));
    int end = text.lastIndexOf(' ');
    int status = Integer.parseInt(text.substring(end + 1));
    assertEquals(2, status / 100, method + " " + path + ": " + text);
    return new Http.Answer(status, text.substring(0, end), null, null);
  }

  /**
   * Starts the command line as an administrator, on the host and with the address of the balancer.
   */
  Program lockstep(String... arguments) throws IOException {
    // With the priority of the flooding clients, it might start only after the flood.
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "LOCKSTEP_ENDPOINTS=" + balancer.endpoint.uri(""),
                "LOCKSTEP_CERTS=" + folder.resolve("operator"),
                "nice",
                "-n",
                "-10",
                installation.launcher()));
    command.addAll(List.of(arguments));
    return Program.on(front, folder, command);
  }

  /** Saves a large response as an administrator. */
  void download(URI uri, Path file) throws IOException, InterruptedException {
    List<String> arguments =
        List.of(
            "-fsS",
            "--cacert",
            "ca.crt",
            "--cert",
            "tls.crt",
            "--key",
            "tls.key",
            "-o",
            file.toString(),
            uri.toString());
    try (Program curl = new Program(folder.resolve("operator"), Path.of("curl"), arguments)) {
      curl.ok();
    }
  }

  /** Gives links and disks their usual properties, and waits until all nodes serve clients. */
  void repair() throws IOException {
    disks.set(settings.disk());
    links.limitEachLink(settings.bandwidth());
    cluster.healLinks();
    cluster.local.startAll();
    balancer.awaitAllNodes();
  }

  /** Copies the whole log of each node, also of former members, to a new folder, and returns it. */
  Path keepLogs(String name) throws IOException {
    Path parent = Files.createDirectories(Path.of("target", "production").toAbsolutePath());
    Path kept = Files.createTempDirectory(parent, name + "-");
    for (TestNodeProcess node : cluster.local.all()) {
      Files.writeString(
          kept.resolve(node.id + ".log"),
          node.logText(),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
    return kept;
  }

  @Override
  public void close() {
    cluster.close();
  }
}
