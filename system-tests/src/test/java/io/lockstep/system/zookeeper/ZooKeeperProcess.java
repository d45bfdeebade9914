package io.lockstep.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.ZooKeeperServerMain;

/** Apache ZooKeeper in a JVM of its own, for the settings that are global to a JVM. */
final class ZooKeeperProcess implements AutoCloseable {
  final int port = LocalCluster.freePorts(1).getFirst();
  private final Program program;

  ZooKeeperProcess(Path folder, String... javaOptions) throws IOException {
    Path config =
        Files.write(
            folder.resolve("zoo.cfg"),
            List.of(
                "dataDir=" + folder.resolve("data"),
                "clientPortAddress=127.0.0.1",
                "clientPort=" + port,
                "admin.enableServer=false",
                "forceSync=no",
                "preAllocSize=1024"));
    List<String> arguments = new ArrayList<>(List.of(javaOptions));
    arguments.addAll(List.of(ZooKeeperServerMain.class.getName(), config.toString()));
    program = java(folder, arguments);
    program.awaitWhileAlive("ZooKeeper serves", this::serves);
  }

  /** Starts a JVM with the class path of the tests. */
  static Program java(Path folder, List<String> arguments) throws IOException {
    return java(folder, System.getProperty("java.class.path"), arguments);
  }

  static Program java(Path folder, String classPath, List<String> arguments) throws IOException {
    List<String> all =
        new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath));
    all.addAll(arguments);
    return new Program(folder, Path.of(System.getProperty("java.home"), "bin", "java"), all);
  }

  private boolean serves() {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(1_000);
      socket.getOutputStream().write("srvr".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8).contains("Mode:");
    } catch (IOException starting) {
      return false;
    }
  }

  String address() {
    return "localhost:" + port;
  }

  @Override
  public void close() {
    program.close();
  }
}
