package io.lockstep.system.faults;

import io.lockstep.raft.sim.check.Violation;
import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.links.HostLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One run of real nodes with one or several faults. Clients send requests while the faults start
 * and end. Afterwards, all responses must be allowed by the contract, and all nodes must have the
 * same state. The run counts only if clients got responses before the first fault, after each, and
 * after the last.
 */
final class FaultRun {
  private static final int ANSWERS_BEFORE_AND_AFTER = 200;
  private static final int ANSWERS_BETWEEN = 50;
  private static final int HOLD_MILLIS_MIN = 1_000;
  private static final int HOLD_MILLIS_MAX = 3_000;
  private static final Path FAILURES = Path.of("target", "faults");

  private final FaultyCluster cluster;
  private final List<FaultKind> kinds;
  private final Duration length;
  private final long seed;
  private final int size;
  private int strikes;

  /**
   * Creates a run.
   *
   * @param cluster a running cluster that was prepared for {@code kinds}
   * @param length how long to keep injecting and healing the faults
   */
  FaultRun(FaultyCluster cluster, List<FaultKind> kinds, Duration length, long seed) {
    this.cluster = cluster;
    this.kinds =
        kinds.stream().sorted(Comparator.comparing(kind -> !kind.changesMembers())).toList();
    this.length = length;
    this.size = cluster.nodes.size();
    this.seed = seed;
  }

  /** Prepares a cluster for the clients of a run, and starts it. */
  static void start(FaultyCluster cluster) throws Exception {
    cluster.prepareEach(TestNodeProcess::withPlainZooKeeper);
    cluster.start();
    if (cluster.links instanceof HostLinks) {
      // The sessions of ZooKeeper's protocol do not log in.
      cluster.local.addUserOfTree("anonymous", null);
    }
  }

  FaultReport run() throws Exception {
    String name = kinds.stream().map(FaultKind::label).collect(Collectors.joining("+"));
    try (FaultClients clients = new FaultClients(cluster::asked, name + "-" + seed, seed);
        TransactionClients lists =
            new TransactionClients(cluster::asked, name + "-" + seed, seed)) {
      History history = clients.history;
      long before = clients.awaitAnswered(ANSWERS_BEFORE_AND_AFTER);
      lists.awaitCommits();
      long from = System.nanoTime();
      do {
        strikeOnce();
        cluster.awaitReady();
        clients.awaitAnswered(ANSWERS_BETWEEN);
      } while (System.nanoTime() - from < length.toNanos());
      long after = clients.awaitAnswered(ANSWERS_BEFORE_AND_AFTER);
      Duration gap = history.longestGap(from, System.nanoTime());
      lists.awaitCommits();
      long transactions = lists.check(history);
      clients.stop();
      return new FaultReport(
          kinds,
          size,
          seed,
          strikes,
          history.begunCount(),
          history.answeredCount(),
          history.unknownCount(),
          transactions,
          gap,
          before,
          after,
          verdict(history));
    }
  }

  private void strikeOnce() throws Exception {
    List<Fault> faults = new ArrayList<>();
    try {
      for (FaultKind kind : kinds) {
        faults.add(kind.strike(cluster));
      }
      strikes++;
      int hold = HOLD_MILLIS_MIN + cluster.random.nextInt(HOLD_MILLIS_MAX - HOLD_MILLIS_MIN);
      Pause.ofMillis(hold);
    } finally {
      for (Fault fault : faults.reversed()) {
        fault.heal();
      }
    }
  }

  private String verdict(History history) throws IOException {
    try {
      LocalCluster.awaitEqualHashes(cluster.asked());
      history.check();
      return FaultReport.HELD;
    } catch (Violation violation) {
      return violation.getMessage() + "; see " + keep(history, violation);
    }
  }

  private Path keep(History history, Violation violation) throws IOException {
    Files.createDirectories(FAILURES);
    Path file =
        FAILURES.resolve(
            kinds.stream().map(FaultKind::label).collect(Collectors.joining("+"))
                + "-"
                + seed
                + ".txt");
    List<String> lines = new ArrayList<>(List.of(violation.toString(), ""));
    history.operations().forEach(operation -> lines.add(operation.toString()));
    lines.add("");
    lines.add(cluster.logs());
    Files.write(file, lines);
    return file.toAbsolutePath();
  }
}
