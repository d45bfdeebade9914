package io.lockstep.system.harness;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.conformance.Await;
import io.lockstep.conformance.Certificates;
import io.lockstep.conformance.Cluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LocalCluster} with a quota of 16 MiB, for tests of clients and the conformance suite.
 */
public final class ClientCluster implements Cluster {
  /** The first start after a build creates the class cache. */
  private static final Duration START_BOUND = Duration.ofMinutes(5);

  private static final Duration SEND_BOUND = Duration.ofMinutes(1);

  private final LocalCluster local;
  private final @Nullable Certificates certificates;
  private final HttpClient http;
  private final Thread shutdownHook;

  private ClientCluster(Path folder, int size, boolean tls) throws IOException {
    local = LocalCluster.of(size, Files.createDirectories(folder.resolve("nodes")));
    certificates = tls ? issueCertificates(folder) : null;
    // Unlike the client of Http, this one is a member, and waits for a slow TLS handshake.
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (tls) {
      builder.sslContext(Certificates.presenting(folder.resolve("n1")));
    }
    http = builder.build();
    shutdownHook = new Thread(local::close);
    for (TestNodeProcess node : local.nodes) {
      node.ignoreInheritedOptions()
          .argument("--quota-mib", "16")
          .environment("LOCKSTEP_HEAP", "256m")
          .environment(
              "LOCKSTEP_JAVA_OPTS", "-XX:TieredStopAtLevel=1 " + TestJvmOptions.ASSERTIONS);
      if (tls) {
        node.at("127.0.0.1", folder.resolve(node.id));
      }
    }
  }

  private Certificates issueCertificates(Path folder) throws IOException {
    for (TestNodeProcess node : local.nodes) {
      ProcessCertificates.issue(folder.resolve(node.id), node.id, "127.0.0.1");
    }
    ProcessCertificates.issueToUser(folder.resolve("alice"), "alice");
    return new Certificates(folder, ProcessCertificates::issueToUser);
  }

  /**
   * Starts nodes that need TLS and a client certificate. The folder gets the certificates of the
   * members in {@code n1}, {@code n2} and so on, and that of a user in {@code alice}. The cluster
   * has the mode {@code off}.
   */
  public static Cluster startWithTls(Path folder, int size)
      throws IOException, InterruptedException {
    return start(folder, size, true);
  }

  /**
   * As {@link #startWithTls}, but in the default mode. At first, only the members' certificates and
   * the sockets {@code nodes/n1/admin.sock} and so on have permissions.
   */
  public static Cluster startClosed(Path folder, int size)
      throws IOException, InterruptedException {
    ClientCluster cluster = new ClientCluster(folder, size, true);
    cluster.local.nodes.forEach(TestNodeProcess::withDefaultAuthMode);
    return start(cluster);
  }

  /** Starts nodes without TLS, and waits until all are ready. */
  public static Cluster start(Path folder, int size) throws IOException, InterruptedException {
    return start(folder, size, false);
  }

  /** Serves as a {@link Cluster.Starter}. */
  public static Cluster start(Path folder, int size, boolean tls)
      throws IOException, InterruptedException {
    return start(new ClientCluster(folder, size, tls));
  }

  private static Cluster start(ClientCluster cluster) throws IOException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(cluster.shutdownHook);
    try {
      cluster.restartKilled();
      return cluster;
    } catch (IOException | InterruptedException e) {
      cluster.close();
      throw e;
    }
  }

  @Override
  public List<URI> endpoints() {
    return local.nodes.stream().map(node -> node.uri("")).toList();
  }

  @Override
  public Optional<Certificates> certificates() {
    return Optional.ofNullable(certificates);
  }

  @Override
  public int leader() throws IOException, InterruptedException {
    AtomicInteger leader = new AtomicInteger();
    Await.until("a leader", () -> leads(leader.updateAndGet(n -> (n + 1) % local.nodes.size())));
    return leader.get();
  }

  @Override
  public void kill(int node) throws InterruptedException {
    local.nodes.get(node).kill9();
  }

  @Override
  public void restartKilled() throws IOException, InterruptedException {
    for (TestNodeProcess node : local.nodes) {
      if (!node.alive() && !node.endedUnnoticed()) {
        node.start();
      }
    }
    for (TestNodeProcess node : local.nodes) {
      Await.until(
          "the start of " + node.id + ": see " + node.log, START_BOUND, () -> isReady(node));
    }
  }

  @Override
  public void restart() throws IOException, InterruptedException {
    for (TestNodeProcess node : local.nodes) {
      node.kill9();
    }
    restartKilled();
  }

  @Override
  public void recreate() throws IOException, InterruptedException {
    for (TestNodeProcess node : local.nodes) {
      node.kill9();
    }
    // A file beside each data directory remembers the old cluster.
    Folders.delete(local.directory);
    Files.createDirectory(local.directory);
    restartKilled();
  }

  @Override
  public HttpResponse<String> send(
      int node, String method, String target, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        Http.request(method, local.nodes.get(node).uri(target), body, SEND_BOUND, headers)
            .header("Request-Timeout", "30s");
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public void close() {
    http.shutdownNow();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
    local.close();
  }

  private boolean isReady(TestNodeProcess node) throws IOException, InterruptedException {
    if (!node.alive()) {
      throw new IOException(node.id + " has ended:\n" + node.logText());
    }
    try {
      return send(local.nodes.indexOf(node), "GET", "/readyz", "").statusCode() == 200;
    } catch (IOException notListening) {
      return false;
    }
  }

  private boolean leads(int number) throws IOException, InterruptedException {
    TestNodeProcess node = local.nodes.get(number);
    if (!node.alive()) {
      return false;
    }
    String state = send(number, "GET", "/v1/cluster", "").body();
    return new ObjectMapper().readTree(state).path("leader").asText().equals(node.id);
  }
}
