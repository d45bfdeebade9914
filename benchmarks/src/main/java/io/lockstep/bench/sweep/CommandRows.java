package io.lockstep.bench.sweep;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.bench.cluster.Checks;
import io.lockstep.bench.cluster.Commands;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.compare.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The rows of the command line. Each command goes to the leader. */
record CommandRows(Setup setup, SweepClusters clusters) implements Sweep.Workloads {
  /** The command of Lockstep or of etcdctl, whichever this side has, with words at its end. */
  static String[] line(
      Side side, RunningCluster running, String ofLockstep, String ofEtcd, String... end)
      throws IOException {
    List<String> line = new ArrayList<>(List.of(side.program("etcdctl")));
    line.addAll(List.of((side.isPeer() ? ofEtcd : ofLockstep).split(" ", -1)));
    line.add("--endpoints=http://127.0.0.1:" + running.cluster.clientPort(running.leader()));
    line.addAll(List.of(end));
    return line.toArray(String[]::new);
  }

  @Override
  public Workload create(Row row, Side side) throws IOException {
    RunningCluster running = clusters.warm(side);
    int size = setup.size(row);
    return Timed.workload(
        row,
        switch (row) {
          case KV_GET -> get(side, running, "x".repeat(size));
          case KV_PUT -> put(side, running, "x".repeat(size));
          case STATUS ->
              printing("127.0.0.1", line(side, running, "status", "endpoint status --cluster"));
          case KV_EXPORT -> export(side, running, size);
          case KV_IMPORT ->
              side.isPeer() ? transactions(running, size) : importFile(side, running, size);
          default -> throw new IllegalArgumentException(row + " is no command");
        });
  }

  private static Timed get(Side side, RunningCluster running, String value) throws IOException {
    Commands.run(line(side, running, "kv put", "put", "command", value));
    return printing(value, line(side, running, "kv get", "get", "command"));
  }

  private static Timed printing(String expected, String[] command) {
    return () ->
        Timed.seconds(() -> {
          if (Commands.run(command).stream().noneMatch(line -> line.contains(expected))) {
            throw new IOException("the command did not print " + expected);
          }
        });
  }

  private static Timed put(Side side, RunningCluster running, String value) {
    int[] keys = {0};
    return () -> {
      String[] put = line(side, running, "kv put", "put", "command/" + keys[0]++, value);
      double seconds = Timed.seconds(() -> Commands.run(put));
      Checks.requireKeys(running, 0, "command/", keys[0]);
      return seconds;
    };
  }

  private Timed export(Side side, RunningCluster running, int keys) throws IOException {
    running.fill(0, keys);
    Checks.requireKeys(running, 0, Checks.FILLED, keys);
    running.awaitIdle();
    Path file = clusters.file(side, "export");
    String[] export =
        line(
            side,
            running,
            "kv export",
            "get --prefix -w json --command-timeout=60s",
            Checks.FILLED);
    return () -> {
      double seconds = Timed.seconds(() -> Commands.runInto(file, export));
      int exported = new ObjectMapper().readTree(file.toFile()).findValues("key").size();
      Checks.require("exported keys", exported, Checks.allKeys(running));
      return seconds;
    };
  }

  private Timed importFile(Side side, RunningCluster running, int keys) throws IOException {
    Path file = clusters.file(side, "export");
    if (!Files.exists(file)) {
      export(side, running, keys).run();
    }
    int[] copies = {0};
    return () -> {
      String prefix = "copy" + copies[0]++ + "/";
      String[] command = line(side, running, "kv import", "", "--prefix", prefix, file.toString());
      double seconds = Timed.seconds(() -> Commands.run(command));
      Checks.requireKeys(running, 0, prefix + Checks.FILLED, keys);
      running.awaitIdle();
      return seconds;
    };
  }

  /** etcdctl has no import, so one client sends the transactions. */
  private static Timed transactions(RunningCluster running, int keys) {
    running.fill(0, keys);
    int[] end = {keys};
    return () -> {
      int first = end[0];
      end[0] += keys;
      try (Clients client =
          running.connect(1, RunningCluster.FILLED_VALUE_BYTES, List.of(running.leader()))) {
        double seconds = Timed.seconds(() -> client.fill(first, end[0]));
        Checks.requireKeys(running, 0, Checks.FILLED, end[0]);
        running.awaitIdle();
        return seconds;
      }
    };
  }
}
