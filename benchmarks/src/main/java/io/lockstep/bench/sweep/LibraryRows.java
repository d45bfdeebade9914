package io.lockstep.bench.sweep;

import io.lockstep.bench.cluster.Checks;
import io.lockstep.bench.cluster.Commands;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.compare.JavaLibraries;
import io.lockstep.bench.compare.LibraryProcess;
import io.lockstep.bench.compare.Workload;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows of the client libraries. Each side has a process for each language, which serves all
 * rows, so that they share its warm-up.
 */
final class LibraryRows implements Sweep.Workloads, AutoCloseable {
  private static final int PUBLISHERS = 50;

  private final Setup setup;
  private final SweepClusters clusters;
  private final Map<String, LibraryProcess> processes = new HashMap<>();

  /** For each product, the revision of the first change that the watches read. */
  private final Map<String, Long> firstChanges = new HashMap<>();

  LibraryRows(Setup setup, SweepClusters clusters) {
    this.setup = setup;
    this.clusters = clusters;
  }

  @Override
  public Workload create(Row row, Side side) throws IOException {
    RunningCluster running = clusters.warm(side);
    int size = setup.size(row);
    String work =
        switch (row) {
          case JAVA_LOCKS -> "lock " + size + " " + size;
          case JAVA_ONE_LOCK, JAVA_LOCK_1, ASYNCIO_LOCK, NODE_LOCK -> "lock " + size + " 1";
          case ASYNCIO_GET, NODE_GET -> "get " + size;
          case ASYNCIO_PUT, NODE_PUT -> "put " + size;
          case JAVA_WATCH, PYTHON_WATCH, ASYNCIO_WATCH, NODE_WATCH ->
              "watch " + firstChange(running, size) + " " + size;
          default -> throw new IllegalArgumentException(row + " has no library");
        };
    LibraryProcess process = process(row, side, running);
    return new Workload(seconds -> process.turn(work, seconds), () -> {})
        .inBulksOf(row.size == Size.EVENTS ? size : 1);
  }

  private long firstChange(RunningCluster running, int changes) {
    if (firstChanges.isEmpty()) {
      endProcesses(); // Their leases could end between two changes, and take a revision.
    }
    return firstChanges.computeIfAbsent(running.cluster.product(), _ -> publish(running, changes));
  }

  /** Writes the watched key, once in each revision. Returns the first of these revisions. */
  private long publish(RunningCluster running, int changes) {
    String value = "x".repeat(setup.sizes().of(Size.VALUE_BYTES));
    long before = Checks.revision(running);
    try (Clients clients = running.connect(PUBLISHERS)) {
      for (int written = 0; written < changes; written += PUBLISHERS) {
        running.await(
            () -> Future.all(clients.all.stream().map(one -> one.publish(value)).toList()));
      }
    }
    Checks.require("new revisions", Checks.revision(running) - before, changes);
    return before + 1;
  }

  private LibraryProcess process(Row row, Side side, RunningCluster running) throws IOException {
    String library = row.language();
    if (side.isPeer() && row.peer == Row.Peer.BARE) {
      library = "bare-" + library;
    } else if (library.equals("java")) {
      library = running.cluster.library().name();
    }
    String name = side.column() + " " + library;
    LibraryProcess process = processes.get(name);
    if (process == null || !process.isAlive()) {
      List<Integer> leaderFirst = Workload.inTurn(running.cluster.clientPorts(), running.leader());
      process = new LibraryProcess(program(row.language(), side), library, running, leaderFirst);
      processes.put(name, process);
    }
    return process;
  }

  private List<String> program(String language, Side side) throws IOException {
    return switch (language) {
      case "java" -> JavaLibraries.program(side.isPeer() ? null : side.home(), null);
      case "node" -> node(side);
      default -> setup.python().program(side.home());
    };
  }

  /** Compiles the checkout's client, without a change in that checkout. */
  private List<String> node(Side side) throws IOException {
    Path compiled = clusters.file(side, "node");
    if (!side.isPeer()) {
      Commands.run(
          setup.tools().resolve(".ci/npm").toString(),
          "run",
          "build",
          "--",
          "--project",
          side.home().resolve("clients/node").toString(),
          "--outDir",
          compiled.toString(),
          "--noCheck",
          "--typeRoots",
          "node_modules/@types");
    }
    Path script = setup.tools().resolve("benchmarks/src/main/node/libraries.mjs");
    return List.of("node", script.toString(), compiled.resolve("src/index.js").toString());
  }

  @Override
  public void close() {
    endProcesses();
  }

  /** A later row starts new ones. */
  void endProcesses() {
    processes.values().forEach(LibraryProcess::close);
    processes.clear();
  }
}
