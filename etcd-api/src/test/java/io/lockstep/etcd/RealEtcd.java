package io.lockstep.etcd;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.raft.peer.Ports;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** An etcd with one member, from the operating system's package. */
final class RealEtcd implements AutoCloseable {
  static final Path BINARY = Path.of("/usr/bin/etcd");

  /** Debian 13's etcd, where {@code .ci/install} unpacks it. */
  static final Path BINARY_3_5 = Path.of("/opt/lockstep-tests/etcd-3.5/bin/etcd");

  private final Process process;
  private final int port;

  private RealEtcd(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Whether etcd is installed; its Debian package is etcd-server. */
  static boolean installed() {
    return Files.isExecutable(BINARY);
  }

  static RealEtcd start(Path directory) throws IOException {
    return start(BINARY, directory);
  }

  static RealEtcd start(Path binary, Path directory) throws IOException {
    int client = Ports.free();
    int peer = Ports.free();
    String clientUrl = "http://127.0.0.1:" + client;
    String peerUrl = "http://127.0.0.1:" + peer;
    ProcessBuilder builder =
        new ProcessBuilder(
            binary.toString(),
            "--data-dir",
            directory.resolve("data").toString(),
            "--listen-client-urls",
            clientUrl,
            "--advertise-client-urls",
            clientUrl,
            "--listen-peer-urls",
            peerUrl,
            "--initial-advertise-peer-urls",
            peerUrl,
            "--initial-cluster",
            "default=" + peerUrl);
    builder.redirectErrorStream(true).redirectOutput(directory.resolve("etcd.log").toFile());
    RealEtcd etcd = new RealEtcd(builder.start(), client);
    Waiting.until("etcd serves", etcd::serves);
    return etcd;
  }

  private boolean serves() {
    try {
      return client().post("/v3/kv/range", "{\"key\":\"AA==\"}").status() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  int port() {
    return port;
  }

  RawHttpClient client() {
    return new RawHttpClient(port);
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(5, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
