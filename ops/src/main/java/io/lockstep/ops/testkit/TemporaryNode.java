package io.lockstep.ops.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Chooses free ports and a temporary folder, for a test kit that gives its node no options. */
public final class TemporaryNode {
  private TemporaryNode() {}

  /** Returns the arguments of such a node. The end of the process deletes its data. */
  public static String[] arguments() {
    try {
      Path folder = Files.createTempDirectory("lockstep-node");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(folder.toFile())));
      return arguments(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The node stops meanwhile, so files can vanish. */
  private static void delete(File file) {
    Stream.ofNullable(file.listFiles()).flatMap(Stream::of).forEach(TemporaryNode::delete);
    file.delete();
  }

  private static String[] arguments(Path folder) throws IOException {
    InetAddress host = InetAddress.ofLiteral("127.0.0.1");
    try (var client = new ServerSocket(0, 1, host);
        var peer = new ServerSocket(0, 1, host);
        var zooKeeper = new ServerSocket(0, 1, host)) {
      return new String[] {
        "node",
        "--id=n1",
        "--data=" + folder.resolve("data"),
        "--client=127.0.0.1:" + client.getLocalPort(),
        "--peer=127.0.0.1:" + peer.getLocalPort(),
        "--cluster=n1=127.0.0.1:" + peer.getLocalPort(),
        "--zookeeper=127.0.0.1:" + zooKeeper.getLocalPort()
      };
    }
  }
}
