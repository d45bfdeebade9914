package io.lockstep.conformance;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Real nodes on free loopback ports. Nodes are numbered from 0. */
public final class Cluster implements AutoCloseable {
  /** Ports below the range of outgoing connections stay free while their node is down. */
  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(10_000, 30_000));

  /** The first start after a build creates the class cache. */
  private static final Duration START_BOUND = Duration.ofMinutes(5);

  private final Path launcher;
  private final Path folder;
  private final List<URI> endpoints = new ArrayList<>();
  private final List<String> peers = new ArrayList<>();
  private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
  private final HttpClient http;
  private final @Nullable Certificates certificates;
  private final Thread shutdownHook = new Thread(this::killAll);
  private int generation;

  private Cluster(Path launcher, Path folder, int size, @Nullable Certificates certificates) {
    this.launcher = launcher;
    this.folder = folder;
    this.certificates = certificates;
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    this.http =
        (certificates == null ? builder : builder.sslContext(certificates.member())).build();
    String scheme = certificates == null ? "http" : "https";
    for (int node = 0; node < size; node++) {
      endpoints.add(URI.create(scheme + "://127.0.0.1:" + freePort()));
      peers.add("127.0.0.1:" + freePort());
    }
  }

  /**
   * Starts a cluster and waits until all nodes are ready.
   *
   * @param launcher the path of {@code bin/lockstep}
   * @param folder an empty folder for data and logs, which the caller deletes
   */
  public static Cluster start(Path launcher, Path folder, int size)
      throws IOException, InterruptedException {
    return start(new Cluster(launcher, Files.createDirectories(folder), size, null));
  }

  /**
   * Starts nodes that need TLS and a client certificate. The folder gets the certificates of the
   * members in {@code n1}, {@code n2} and so on, and that of a user in {@code alice}.
   */
  public static Cluster startWithTls(Path launcher, Path folder, int size)
      throws IOException, InterruptedException {
    Certificates certificates =
        Certificates.create(launcher, Files.createDirectories(folder), size);
    return start(new Cluster(launcher, folder, size, certificates));
  }

  private static Cluster start(Cluster cluster) throws IOException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(cluster.shutdownHook);
    try {
      cluster.restartKilled();
      return cluster;
    } catch (IOException | InterruptedException e) {
      cluster.close();
      throw e;
    }
  }

  /** The client URLs, in the order of the nodes. */
  public List<URI> endpoints() {
    return List.copyOf(endpoints);
  }

  /** The certificates, if the cluster has TLS. */
  public Optional<Certificates> certificates() {
    return Optional.ofNullable(certificates);
  }

  /** Waits until a running node regards itself as the leader, and returns its number. */
  public int leader() throws IOException, InterruptedException {
    AtomicInteger leader = new AtomicInteger();
    Await.until("a leader", () -> leads(leader.updateAndGet(n -> (n + 1) % endpoints.size())));
    return leader.get();
  }

  /** Ends a node with SIGKILL. */
  public void kill(int node) {
    Process process = processes.remove(node);
    if (process != null) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }

  /** Starts each node that does not run, and waits until all nodes are ready. */
  public void restartKilled() throws IOException, InterruptedException {
    for (int node = 0; node < endpoints.size(); node++) {
      if (!processes.containsKey(node)) {
        processes.put(node, launch(node));
      }
    }
    for (int node : processes.keySet()) {
      Await.until(
          "the start of " + id(node) + ": see " + log(node), START_BOUND, () -> isReady(node));
    }
  }

  /** Kills all nodes, which closes their connections, and starts them with their data. */
  void restart() throws IOException, InterruptedException {
    killAll();
    restartKilled();
  }

  /** Replaces the cluster by a new, empty one on the same ports. */
  public void recreate() throws IOException, InterruptedException {
    killAll();
    generation++;
    restartKilled();
  }

  /** Sends a request to a node, past any proxy. The headers are pairs of name and value. */
  public HttpResponse<String> send(
      int node, String method, String target, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(endpoints.get(node) + target))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .header("Request-Timeout", "30s")
            .timeout(Await.BOUND);
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Stops all nodes. Fails if one has logged a stall. */
  @Override
  public void close() {
    killAll();
    http.shutdownNow();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
    for (int node = 0; node < endpoints.size(); node++) {
      assertNoStall(log(node));
    }
  }

  private static void assertNoStall(Path log) {
    try {
      String text = Files.exists(log) ? Files.readString(log, StandardCharsets.ISO_8859_1) : "";
      int stall = text.indexOf("thread stalled for ");
      if (stall >= 0) {
        throw new AssertionError(log + ": " + text.substring(stall));
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private void killAll() {
    processes.keySet().forEach(this::kill);
  }

  private Process launch(int node) throws IOException {
    StringJoiner members = new StringJoiner(",");
    for (int member = 0; member < peers.size(); member++) {
      members.add(id(member) + "=" + peers.get(member));
    }
    ProcessBuilder builder =
        new ProcessBuilder(
            launcher.toString(),
            "node",
            "--id=" + id(node),
            "--data=" + folder.resolve("cluster-" + generation).resolve(id(node)),
            "--client=" + endpoints.get(node).getAuthority(),
            "--peer=" + peers.get(node),
            "--cluster=" + members,
            "--quota-mib=16",
            "--segment-mib=12");
    if (certificates != null) {
      builder.command().add("--tls=" + folder.resolve(id(node)));
    }
    builder.environment().keySet().removeIf(name -> name.matches("LOCKSTEP_(?!CACHE$).*"));
    builder.environment().put("LOCKSTEP_HEAP", "256m");
    // The nodes live too briefly to earn back the time of the optimizing compiler.
    builder.environment().put("LOCKSTEP_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    builder.environment().put("LOCKSTEP_STALL_THRESHOLD", "5s");
    builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log(node).toFile()));
    return builder.start();
  }

  private boolean isReady(int node) throws IOException, InterruptedException {
    Process process = processes.get(node);
    if (process == null || !process.isAlive()) {
      throw new IOException(id(node) + " has ended:\n" + Files.readString(log(node)));
    }
    try {
      return send(node, "GET", "/readyz", "").statusCode() == 200;
    } catch (IOException notListening) {
      return false;
    }
  }

  private boolean leads(int node) throws IOException, InterruptedException {
    if (!processes.containsKey(node)) {
      return false;
    }
    String state = send(node, "GET", "/v1/cluster", "").body();
    return new ObjectMapper().readTree(state).path("leader").asText().equals(id(node));
  }

  private Path log(int node) {
    return folder.resolve(id(node) + ".log");
  }

  static String id(int node) {
    return "n" + (node + 1);
  }

  /** Returns a free loopback port that no earlier call has returned. */
  public static int freePort() {
    int port = NEXT_PORT.getAndIncrement();
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException taken) {
      return freePort();
    }
  }
}
