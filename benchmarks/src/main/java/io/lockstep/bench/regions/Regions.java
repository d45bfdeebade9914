package io.lockstep.bench.regions;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Measures one product after the other, with a delay between its members.
 *
 * <p>Each port for members has one relay in front of it, and the members know each other only by
 * the relays. So a connection passes exactly one relay, whichever member opens it. Clients connect
 * directly.
 */
public final class Regions {
  private final Duration roundTrip;
  private final int handOvers;
  private final Path data;
  private final Consumer<String> out;
  private final RoundTripTable table;

  /**
   * Creates the benchmark.
   *
   * @param handOvers the number of hand-overs in a measurement
   * @param data the folder for the data of the nodes
   */
  public Regions(Duration roundTrip, int handOvers, Path data, Consumer<String> out) {
    this.roundTrip = roundTrip;
    this.handOvers = handOvers;
    this.data = data;
    this.out = out;
    this.table = new RoundTripTable(roundTrip);
  }

  /** Prints the table. Returns the exit status: 1 if a product has failed. */
  public int run(List<Cluster> clusters, List<Operation> operations) {
    out.accept("Round trip between members: " + roundTrip.toMillis() + " ms");
    List<String> failures = new ArrayList<>();
    for (Cluster cluster : clusters) {
      List<Operation> rows = operations.stream().filter(row -> row.appliesTo(cluster)).toList();
      try {
        if (!rows.isEmpty()) {
          measure(cluster, rows);
        }
      } catch (IOException | RuntimeException failed) {
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        failures.add("Not measured in full: " + cluster.product() + ": " + cause);
      }
    }
    out.accept("\n" + table.markdown());
    failures.forEach(out);
    return failures.isEmpty() ? 0 : 1;
  }

  private void measure(Cluster cluster, List<Operation> rows) throws IOException {
    try (DelayingRelays relays = new DelayingRelays(roundTrip)) {
      for (int port : cluster.peerPorts()) {
        relays.open(Cluster.relayPort(port), port);
      }
      try (RunningCluster running = RunningCluster.start(cluster.behindRelays(), data)) {
        running.writeAllKeys();
        running.awaitIdle();
        for (Operation row : rows) {
          measure(running, row);
        }
      }
    }
  }

  private void measure(RunningCluster running, Operation row) throws IOException {
    int leader = running.leader();
    int follower = (leader + 1) % running.cluster.nodes();
    Duration atLeader = new OperationTimes(running, leader, handOvers).of(row);
    Duration atFollower = new OperationTimes(running, follower, handOvers).of(row);
    if (running.leader() != leader) {
      throw new IOException("the leader has changed: run the command again on an idle machine");
    }
    String product = running.cluster.product();
    table.add(row, product, atLeader, atFollower);
    out.accept(
        String.format(
            Locale.ROOT,
            "%s; %s: %d / %d ms",
            row.label,
            product,
            atLeader.toMillis(),
            atFollower.toMillis()));
  }
}
