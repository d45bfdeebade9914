package io.lockstep.bench.compare;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Three nodes of ZooKeeper. Its library, which the clients need anyway, contains the server. */
final class ZookeeperCluster implements Cluster {
  private static final int PORT = 9_700;

  static int clientPort(int node) {
    return PORT + node;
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
        .append(PORT + node)
        .append('\n');
    for (int i = 0; i < NODES; i++) {
      configuration
          .append("server.")
          .append(i + 1)
          .append("=127.0.0.1:")
          .append(PORT + 10 + i)
          .append(':')
          .append(PORT + 20 + i)
          .append('\n');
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
        vertx.getOrCreateContext(), "127.0.0.1:" + (PORT + node), valueBytes, System.nanoTime());
  }

  @Override
  public Future<Boolean> isLeader(Vertx vertx, int node) {
    return vertx
        .createNetClient()
        .connect(PORT + node, "127.0.0.1")
        .compose(
            socket -> {
              Promise<Boolean> answered = Promise.promise();
              Buffer text = Buffer.buffer();
              socket.handler(text::appendBuffer);
              socket.closeHandler(
                  closed -> answered.complete(text.toString().contains("Mode: leader")));
              return socket.write("srvr").compose(written -> answered.future());
            });
  }
}
