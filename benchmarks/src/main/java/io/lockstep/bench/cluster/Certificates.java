package io.lockstep.bench.cluster;

import io.lockstep.bench.client.JavaLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The certificates of three nodes and their clients. All products can use them. */
public record Certificates(Path folder) {
  /** Fills an empty folder, with the program of the checkout {@code home}. */
  public static Certificates create(Path home, Path folder) throws IOException {
    Certificates created = new Certificates(folder);
    String launcher = LockstepCluster.launcher(home);
    String ca = folder.resolve("ca").toString();
    Commands.run(launcher, "certs", "ca", "--cluster", "bench", "--dir", ca);
    for (int node = 0; node < Cluster.NODES; node++) {
      String id = LockstepCluster.id(node);
      issue(created.ofNode(node), launcher, "certs", "node", id, "--host=127.0.0.1", "--ca", ca);
    }
    issue(created.ofClients(), launcher, "certs", "user", LockstepCluster.USER, "--ca", ca);
    return created;
  }

  private static void issue(Path out, String... command) throws IOException {
    Commands.run(
        Stream.concat(Stream.of(command), Stream.of("--out=" + out)).toArray(String[]::new));
    Files.writeString(
        out.resolve(JavaLibrary.KEY_STORE),
        Files.readString(out.resolve("tls.key")) + Files.readString(out.resolve("tls.crt")));
  }

  public Path ofNode(int node) {
    return folder.resolve(LockstepCluster.id(node));
  }

  public Path ofClients() {
    return folder.resolve(LockstepCluster.USER);
  }
}
