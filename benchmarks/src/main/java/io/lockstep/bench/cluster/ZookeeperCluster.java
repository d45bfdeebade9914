package io.lockstep.bench.cluster;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.JavaLibrary;
import io.lockstep.bench.client.ZookeeperClient;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/** Nodes of ZooKeeper. Its library, which the clients need anyway, contains the server. */
public final class ZookeeperCluster implements Cluster {
  private static final int TLS_PORT_OFFSET = 5;

  private final int port;
  private final int nodes;
  private final boolean relayed;
  private final @Nullable Certificates certificates;

  /** The nodes use the 30 ports from {@code port} on. */
  public ZookeeperCluster(int port, int nodes) {
    this(port, nodes, false, null);
  }

  private ZookeeperCluster(
      int port, int nodes, boolean relayed, @Nullable Certificates certificates) {
    this.port = port;
    this.nodes = nodes;
    this.relayed = relayed;
    this.certificates = certificates;
  }

  /**
   * The same nodes, whose {@link #libraryPorts} demand TLS and a client certificate. The members
   * and the benchmark's probes use no TLS.
   */
  public ZookeeperCluster withTls(Certificates used) {
    return new ZookeeperCluster(port, nodes, relayed, used);
  }

  @Override
  public @Nullable Certificates certificates() {
    return certificates;
  }

  @Override
  public List<Integer> libraryPorts() {
    int offset = certificates == null ? 0 : TLS_PORT_OFFSET;
    return clientPorts().stream().map(plain -> plain + offset).toList();
  }

  /** The port for the followers of a node, and the port for elections. */
  private IntStream peerPorts(int node) {
    return IntStream.of(port + 10 + node, port + 20 + node);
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
    return IntStream.range(0, nodes).flatMap(this::peerPorts).boxed().toList();
  }

  @Override
  public ZookeeperCluster behindRelays() {
    return new ZookeeperCluster(port, nodes, true, certificates);
  }

  @Override
  public boolean hasEtcdApi() {
    return false;
  }

  @Override
  public boolean runsOnJvm() {
    return true;
  }

  @Override
  public JavaLibrary.Kind library() {
    return JavaLibrary.Kind.CURATOR_WITH_SYNC;
  }

  @Override
  public String product() {
    return "ZooKeeper";
  }

  @Override
  public String version() {
    return Version.getVersion();
  }

  @Override
  public List<String> command(int node, Path directory) throws IOException {
    StringBuilder configuration = new StringBuilder(512);
    configuration
        .append("tickTime=2000\ninitLimit=10\nsyncLimit=5\nadmin.enableServer=false\n")
        .append("maxClientCnxns=0\n4lw.commands.whitelist=srvr\ndataDir=")
        .append(directory)
        .append("\nclientPort=")
        .append(port + node)
        .append('\n');
    for (int i = 0; i < nodes; i++) {
      configuration.append("server.").append(i + 1).append("=127.0.0.1");
      // A node listens on the ports of its own line, and dials those of the other lines.
      IntStream ports = relayed && i != node ? peerPorts(i).map(Cluster::relayPort) : peerPorts(i);
      ports.forEach(each -> configuration.append(':').append(each));
      configuration.append('\n');
    }
    if (certificates != null) {
      Path files = certificates.ofNode(node);
      configuration.append(
          """
          secureClientPort=%s
          serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
          ssl.keyStore.location=%s
          ssl.trustStore.location=%s
          ssl.trustStore.type=PEM
          ssl.hostnameVerification=false
          """
              .formatted(
                  libraryPorts().get(node),
                  files.resolve(JavaLibrary.KEY_STORE),
                  files.resolve("ca.crt")));
    }
    Path file = directory.resolve("zoo.cfg");
    Files.writeString(file, configuration);
    Files.writeString(directory.resolve("myid"), Integer.toString(node + 1));
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx1g",
        "-cp",
        System.getProperty("java.class.path"),
        QuorumPeerMain.class.getName(),
        file.toString());
  }

  @Override
  public int leasesPerRequest() {
    return 0;
  }

  @Override
  public Future<ClusterClient> connect(Vertx vertx, int node, int valueBytes) {
    return ZookeeperClient.connect(
        vertx.getOrCreateContext(),
        "127.0.0.1:" + (port + node),
        valueBytes,
        ZookeeperClient.Reads.MAY_BE_STALE);
  }

  @Override
  public Future<Boolean> isLeader(Vertx vertx, int node) {
    return status(vertx, clientPort(node)).map(text -> text.contains("Mode: leader"));
  }

  @Override
  public Future<?> acceptsClients(Vertx vertx, int node) {
    return requireServing(vertx, clientPort(node));
  }

  /** ZooKeeper's client waits for up to a second between attempts, which would count as start. */
  static Future<?> requireServing(Vertx vertx, int port) {
    return status(vertx, port).expecting(text -> text.contains("Mode: "));
  }

  private static Future<String> status(Vertx vertx, int port) {
    return vertx
        .createNetClient()
        .connect(port, "127.0.0.1")
        .compose(socket -> {
          Promise<String> answered = Promise.promise();
          Buffer text = Buffer.buffer();
          socket.exceptionHandler(answered::tryFail);
          socket.handler(text::appendBuffer);
          socket.closeHandler(closed -> answered.tryComplete(text.toString()));
          return socket.write("srvr").compose(written -> answered.future());
        });
  }
}
