package io.lockstep.bench.compare;

import static java.util.stream.Collectors.joining;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.cluster.NodeProcesses;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop.Plan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Measures nodes that have just been restarted. Each method leaves the nodes stopped. */
final class AfterRestart {
  private static final int PUTS_PER_SECOND = 200;
  private static final int INTERVAL_SECONDS = 5;

  /** The median rate of this many intervals at the end is the full speed. */
  private static final int LAST_INTERVALS = 3;

  private static final double SHARE_OF_FULL_SPEED = 0.9;

  private AfterRestart() {}

  /** Writes the keys of a running cluster. Its puts also warm up the clients. */
  static void prepare(RunningCluster running) {
    try (NodeProcesses _ = running.nodes) {
      running.writeAllKeys();
      running.puts(0, 2);
    }
  }

  /** The median latency of the puts that are due in the first second. */
  static Figure firstSecond(RunningCluster running) throws IOException {
    try (NodeProcesses _ = running.nodes) {
      running.restart();
      try (Clients clients = running.connect(64)) {
        Measurement puts =
            running.measure(new Plan<>(clients.all, ClusterClient::put, PUTS_PER_SECOND, 0, 1));
        if (puts.perSecond() == 0) {
          throw new IOException("no put succeeded");
        }
        return Figure.millis(puts, 50);
      }
    }
  }

  /** Lets 64 clients put for about this time. Returns the seconds until they were at full speed. */
  static Figure timeUntilFullSpeed(RunningCluster running, int seconds) throws IOException {
    try (NodeProcesses _ = running.nodes) {
      running.restart();
      List<Double> rates = new ArrayList<>();
      try (Clients clients = running.connect(64)) {
        while (rates.size() < Math.max(LAST_INTERVALS, seconds / INTERVAL_SECONDS)) {
          rates.add(clients.repeat(ClusterClient::put, 0, INTERVAL_SECONDS).perSecond());
        }
      }
      return timeUntilFullSpeed(rates);
    }
  }

  /** The time before the first interval whose rate is near that of the last ones. */
  static Figure timeUntilFullSpeed(List<Double> rates) throws IOException {
    List<Double> last = rates.subList(rates.size() - LAST_INTERVALS, rates.size());
    double full = last.stream().sorted().toList().get(LAST_INTERVALS / 2);
    if (full == 0) {
      throw new IOException("no put succeeded at the end");
    }
    long slow = rates.stream().takeWhile(rate -> rate < SHARE_OF_FULL_SPEED * full).count();
    String all =
        rates.stream().map(rate -> String.format(Locale.ROOT, "%.0f", rate)).collect(joining(" "));
    return new Figure((double) slow * INTERVAL_SECONDS, "puts per second: " + all);
  }
}
