package io.lockstep.bench.cluster;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.HttpCalls;
import io.lockstep.bench.client.JavaLibrary;
import io.lockstep.bench.client.LockstepClient;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes of Lockstep, started by its launcher. */
public final class LockstepCluster implements Cluster {
  /** The clients' folder among the certificates. */
  public static final String USER = "bench";

  private static final int PEER_PORT_OFFSET = 10;
  private static final String PRODUCT = "Lockstep";

  private final String product;
  private final Path home;
  private final int nodes;
  private final int port;
  private final boolean relayed;

  /** Null without TLS. */
  private final @Nullable Certificates certificates;

  private LockstepCluster(
      String product,
      Path home,
      int port,
      int nodes,
      @Nullable Certificates certificates,
      boolean relayed) {
    this.product = product;
    this.home = home;
    this.relayed = relayed;
    this.nodes = nodes;
    this.port = port;
    this.certificates = certificates;
  }

  /** The nodes use the 20 ports from {@code port} on. */
  public static LockstepCluster of(Path home, int port, int nodes) {
    return new LockstepCluster(PRODUCT, home, port, nodes, null, false);
  }

  /** Nodes of another version, with a column of their own. */
  public static LockstepCluster baseline(Path home, int port, int nodes) {
    return new LockstepCluster("Baseline", home, port, nodes, null, false);
  }

  static String launcher(Path home) {
    return home.resolve("bin").resolve("lockstep").toString();
  }

  /** The same nodes, with TLS for members and clients. They then enforce permissions. */
  public LockstepCluster withTls(Certificates used) {
    return new LockstepCluster(product, home, port, nodes, used, relayed);
  }

  /** The checkout or release that the nodes run from. */
  public Path home() {
    return home;
  }

  @Override
  public @Nullable Certificates certificates() {
    return certificates;
  }

  public static String id(int node) {
    return "n" + (node + 1);
  }

  @Override
  public String product() {
    return product;
  }

  @Override
  public String version() throws IOException {
    return Commands.run(launcher(home), "version").getFirst();
  }

  @Override
  public int nodes() {
    return nodes;
  }

  /** A node beyond the first {@link #nodes} joins as an observer. */
  @Override
  public List<String> command(int node, Path directory) {
    String members =
        IntStream.range(0, nodes)
            .mapToObj(member -> id(member) + "=" + peerAddress(member))
            .collect(Collectors.joining(","));
    List<String> command = new ArrayList<>(List.of(launcher(home), "node", "--id", id(node)));
    command.addAll(List.of("--data", directory.toString()));
    command.addAll(
        node < nodes
            ? List.of("--cluster", members)
            : List.of("--join", "http://127.0.0.1:" + port, "--join-as", "observer"));
    command.addAll(List.of("--client", "127.0.0.1:" + (port + node)));
    command.addAll(List.of("--peer", "127.0.0.1:" + peerPort(node)));
    if (relayed) {
      command.addAll(List.of("--timing", "wan"));
    }
    // All clients have one address.
    command.addAll(List.of("--connections-per-address", "20000"));
    if (certificates != null) {
      command.addAll(List.of("--tls", certificates.ofNode(node).toString()));
    }
    return command;
  }

  @Override
  public int clientPort(int node) {
    return port + node;
  }

  @Override
  public List<Integer> peerPorts() {
    return IntStream.range(0, nodes).mapToObj(this::peerPort).toList();
  }

  @Override
  public LockstepCluster behindRelays() {
    return new LockstepCluster(product, home, port, nodes, certificates, true);
  }

  @Override
  public boolean hasEtcdApi() {
    return true;
  }

  @Override
  public boolean runsOnJvm() {
    return true;
  }

  @Override
  public JavaLibrary.Kind library() {
    return JavaLibrary.Kind.LOCKSTEP;
  }

  private int peerPort(int node) {
    return port + PEER_PORT_OFFSET + node;
  }

  /** The address that the other members dial, and that the node announces. */
  private String peerAddress(int node) {
    return "127.0.0.1:" + (relayed ? Cluster.relayPort(peerPort(node)) : peerPort(node));
  }

  @Override
  public int leasesPerRequest() {
    return LockstepClient.LEASES_PER_REQUEST;
  }

  /** Setting up TLS for each attempt would take a fifth of a core from the starting nodes. */
  @Override
  public Future<?> acceptsClients(Vertx vertx, int node) {
    return certificates == null
        ? Future.succeededFuture()
        : HttpCalls.connect(vertx, port + node, null).onSuccess(HttpCalls::close);
  }

  /** With TLS, a new cluster refuses a certificate without a user. */
  @Override
  public Future<?> admitClients(Vertx vertx, Path directory) {
    if (certificates == null) {
      return Future.succeededFuture();
    }
    return HttpCalls.connect(vertx, directory.resolve("admin.sock"))
        .compose(calls ->
            calls
                .send("PUT", "/v1/users/" + USER, "{\"roles\":[\"root\"]}")
                .onComplete(ignored -> calls.close()));
  }

  /** Opens a connection to a node. Call on the event loop. */
  public Future<HttpCalls> open(Vertx vertx, int node) {
    Path tls = certificates == null ? null : certificates.ofClients();
    return HttpCalls.connect(vertx, port + node, tls);
  }

  @Override
  public Future<ClusterClient> connect(Vertx vertx, int node, int valueBytes) {
    return connect(vertx, node, valueBytes, "");
  }

  /** Connects a client that sends {@code token} with its puts and gets, unless that is empty. */
  public Future<ClusterClient> connect(Vertx vertx, int node, int valueBytes, String token) {
    return open(vertx, node)
        .map(calls ->
            new LockstepClient(calls, valueBytes, System.nanoTime(), ClusterClient.KEYS, token));
  }

  @Override
  public Future<Boolean> isLeader(Vertx vertx, int node) {
    return open(vertx, node)
        .compose(calls ->
            calls
                .send("GET", "/v1/cluster", "")
                .map(state -> state.json().path("leader").asText().equals(id(node)))
                .onComplete(ignored -> calls.close()));
  }
}
