package io.lockstep.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.EtcdClient;
import io.lockstep.bench.client.HttpCalls;
import io.lockstep.bench.client.JavaLibrary;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Nodes of etcd. */
public final class EtcdCluster implements Cluster {
  private static final Pattern BEFORE_3_5 = Pattern.compile("([0-2]|3\\.[0-4])\\..*");

  private final String program;
  private final int port;
  private final int nodes;
  private final boolean relayed;

  /** The nodes use the 20 ports from {@code port} on. */
  public EtcdCluster(String program, int port, int nodes) {
    this(program, port, nodes, false);
  }

  private EtcdCluster(String program, int port, int nodes, boolean relayed) {
    this.program = program;
    this.port = port;
    this.nodes = nodes;
    this.relayed = relayed;
  }

  public static boolean isOlderThan35(String version) {
    return BEFORE_3_5.matcher(version).matches();
  }

  private int peerPort(int node) {
    return port + 10 + node;
  }

  /**
   * The other members send Raft's messages to this URL, and also the requests that they forward.
   */
  public String peerUrl(int node) {
    return "http://127.0.0.1:" + (relayed ? Cluster.relayPort(peerPort(node)) : peerPort(node));
  }

  @Override
  public int nodes() {
    return nodes;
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
  public EtcdCluster behindRelays() {
    return new EtcdCluster(program, port, nodes, true);
  }

  @Override
  public boolean hasEtcdApi() {
    return true;
  }

  @Override
  public boolean runsOnJvm() {
    return false;
  }

  @Override
  public JavaLibrary.Kind library() {
    return JavaLibrary.Kind.JETCD;
  }

  @Override
  public String product() {
    return "etcd";
  }

  @Override
  public String version() throws IOException {
    return Commands.run(program, "--version").getFirst().replace("etcd Version: ", "");
  }

  /** A node beyond the first {@link #nodes} joins. Add it as a member first. */
  @Override
  public List<String> command(int node, Path directory) {
    String client = "http://127.0.0.1:" + clientPort(node);
    return List.of(
        program,
        "--name",
        "n" + (node + 1),
        "--data-dir",
        directory.toString(),
        "--listen-client-urls",
        client,
        "--advertise-client-urls",
        client,
        "--listen-peer-urls",
        "http://127.0.0.1:" + peerPort(node),
        "--initial-advertise-peer-urls",
        peerUrl(node),
        "--initial-cluster-state",
        node < nodes ? "new" : "existing",
        "--initial-cluster",
        IntStream.range(0, Math.max(nodes, node + 1))
            .mapToObj(member -> "n" + (member + 1) + "=" + peerUrl(member))
            .collect(Collectors.joining(",")));
  }

  @Override
  public int leasesPerRequest() {
    return 1;
  }

  @Override
  public Future<ClusterClient> connect(Vertx vertx, int node, int valueBytes) {
    return HttpCalls.connect(vertx, clientPort(node), null)
        .map(calls -> new EtcdClient(calls, valueBytes, System.nanoTime()));
  }

  @Override
  public Future<Boolean> isLeader(Vertx vertx, int node) {
    return HttpCalls.connect(vertx, clientPort(node), null)
        .compose(calls ->
            calls
                .send("POST", "/v3/maintenance/status", "{}")
                .map(status -> {
                  JsonNode member = status.json().path("header").path("member_id");
                  return member.asText().equals(status.json().path("leader").asText());
                })
                .onComplete(ignored -> calls.close()));
  }
}
