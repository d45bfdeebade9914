package io.lockstep.bench;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.cluster.Administrator;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.load.Measurement;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how much throughput TLS and permissions cost. */
@Command(
    name = "overhead",
    mixinStandardHelpOptions = true,
    description =
        "Measures the puts and gets of 64 clients without and with TLS, and without and with"
            + " enforced permissions for 1,000 users, in alternating turns.")
final class OverheadCommand implements Callable<Integer> {
  private static final int CLIENTS = 64;
  private static final int USERS = 1_000;

  /** The features that can be measured. */
  enum Feature {
    TLS,
    PERMISSIONS
  }

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--rounds", converter = Positive.class, description = "rounds (default: 30)")
  private int rounds = 30;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "for each turn (default: 1)")
  private int seconds = 1;

  @Option(names = "--only", split = ",", description = "${COMPLETION-CANDIDATES} (default: all)")
  private List<Feature> only = List.of(Feature.values());

  @Override
  public Integer call() throws IOException {
    options.begin();
    LockstepCluster plain = options.lockstep(Cluster.NODES);
    try (RunningCluster running = RunningCluster.start(plain, options.data())) {
      if (only.contains(Feature.TLS)) {
        measureTls(running);
      }
      if (only.contains(Feature.PERMISSIONS)) {
        measurePermissions(plain, running);
      }
    }
    return 0;
  }

  private void measureTls(RunningCluster plain) throws IOException {
    Path certificates = Files.createTempDirectory(options.data(), "certificates");
    Cluster cluster = options.lockstepWithTls(certificates);
    try (RunningCluster secure = RunningCluster.start(cluster, options.data());
        Clients without = plain.connect(CLIENTS);
        Clients with = secure.connect(CLIENTS)) {
      compare("TLS", () -> without, () -> with);
    } finally {
      RunningCluster.delete(certificates);
    }
  }

  /** The clients belong to different users, and send their tokens in both modes. */
  private void measurePermissions(LockstepCluster cluster, RunningCluster running) {
    Administrator administrator = new Administrator(running);
    List<String> tokens = administrator.createUsers(USERS);
    try (Clients clients =
        running.connect(
            CLIENTS,
            i ->
                cluster.connect(
                    running.vertx,
                    i % cluster.nodes(),
                    RunningCluster.VALUE_BYTES,
                    tokens.get(i * tokens.size() / CLIENTS)))) {
      Function<String, Supplier<Clients>> inMode =
          mode ->
              () -> {
                administrator.setMode(mode);
                return clients;
              };
      compare("enforced permissions", inMode.apply("off"), inMode.apply("enforce"));
    }
  }

  /** Each supplier prepares its turn, and returns the clients for it. */
  private void compare(String feature, Supplier<Clients> without, Supplier<Clients> with) {
    // A node closes a new connection that sends no request within ten seconds.
    with.get().repeat(ClusterClient::put, 0, 1);
    int warmup = Math.max(1, options.warmup() / 6);
    for (int round = 0; round < 3; round++) {
      for (Supplier<Clients> side : List.of(without, with)) {
        side.get().repeat(ClusterClient::put, 0, warmup);
        side.get().repeat(ClusterClient::get, 0, warmup);
      }
    }
    compare("Puts", feature, ClusterClient::put, without, with);
    compare("Gets", feature, ClusterClient::get, without, with);
  }

  private void compare(
      String work,
      String feature,
      Function<ClusterClient, Future<Void>> operation,
      Supplier<Clients> without,
      Supplier<Clients> with) {
    PairedTurns turns = new PairedTurns();
    for (int round = 0; round < rounds; round++) {
      // The order changes, so that a drift or periodic work of the nodes favors neither side.
      boolean withFirst = round % 2 == 1;
      Measurement first = (withFirst ? with : without).get().repeat(operation, 0, seconds);
      Measurement second = (withFirst ? without : with).get().repeat(operation, 0, seconds);
      turns.add(withFirst ? second : first, withFirst ? first : second);
    }
    options.print(work + " with " + feature + ": " + turns.text());
  }
}
