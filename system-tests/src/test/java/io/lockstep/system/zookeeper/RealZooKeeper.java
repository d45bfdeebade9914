package io.lockstep.system.zookeeper;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.server.ContainerManager;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** Apache ZooKeeper in this JVM: one server on loopback, which also accepts nodes with a TTL. */
public final class RealZooKeeper implements AutoCloseable {
  /** ZooKeeper's default, which allows session timeouts from 4 to 40 s. */
  private static final int TICK_MILLIS = 2_000;

  private static final int UNLIMITED_CONNECTIONS = 0;

  static {
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    System.setProperty("zookeeper.forceSync", "no");
    System.setProperty("zookeeper.preAllocSize", "1024");
  }

  private final FileTxnSnapLog files;
  private final Server server;
  private final ServerCnxnFactory connections;

  /** Gives access to the first request processor, which is protected. */
  private static final class Server extends ZooKeeperServer {
    Server(FileTxnSnapLog files) {
      super(files, TICK_MILLIS, "");
    }

    void deleteDueNodes() throws InterruptedException {
      ContainerManager containers =
          new ContainerManager(getZKDatabase(), firstProcessor, TICK_MILLIS, Integer.MAX_VALUE);
      try {
        containers.checkContainers();
      } finally {
        containers.stop();
      }
    }
  }

  private RealZooKeeper(File data) throws IOException {
    files = new FileTxnSnapLog(data, data);
    server = new Server(files);
    connections =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), UNLIMITED_CONNECTIONS);
  }

  /** Returns when the server accepts sessions. It keeps its data in {@code directory}. */
  public static RealZooKeeper start(Path directory) throws IOException, InterruptedException {
    RealZooKeeper real = new RealZooKeeper(Files.createDirectories(directory).toFile());
    real.connections.startup(real.server);
    return real;
  }

  public int port() {
    return connections.getLocalPort();
  }

  public String connectString() {
    return "127.0.0.1:" + port();
  }

  /**
   * Begins to delete the empty containers and the nodes whose TTL has passed. The server does this
   * only when a test calls this method.
   */
  public void deleteDueNodes() throws InterruptedException {
    server.deleteDueNodes();
  }

  @Override
  public void close() throws IOException {
    connections.shutdown();
    files.close();
  }
}
