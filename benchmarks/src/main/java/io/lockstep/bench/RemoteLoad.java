package io.lockstep.bench;

import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.load.BlockingWork;
import io.lockstep.bench.load.LoadThreads;
import io.lockstep.bench.load.Measurement;
import io.lockstep.client.Lease;
import io.lockstep.client.Lockstep;
import io.lockstep.client.PutOption;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Measures puts, gets and locks on a cluster that may have other users. Its names are in a new
 * folder, and its keys end with a lease, also if the process is killed.
 */
final class RemoteLoad {
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final String VALUE = "x".repeat(RunningCluster.VALUE_BYTES);
  private static final int CONTENDERS_MAX = 16;

  @FunctionalInterface
  private interface Step {
    void run(Lockstep client, String ownName) throws InterruptedException;
  }

  private record Row(String label, int threads, Step step) {}

  private final List<Lockstep> clients;
  private final String folder;
  private final int seconds;
  private final PrintWriter out;

  RemoteLoad(List<Lockstep> clients, String prefix, int seconds, PrintWriter out) {
    this.clients = clients;
    this.folder = prefix + UUID.randomUUID() + "/";
    this.seconds = seconds;
    this.out = out;
  }

  /** Prints a table. Returns whether each row has had successes and no failure. */
  boolean run(int threads) throws InterruptedException {
    try (Lease lease = clients.getFirst().leases().grant(WAIT)) {
      List<Row> rows = rows(threads, PutOption.lease(lease.id()));
      for (Row row : rows) {
        // A missing permission ends the run here, with its message.
        row.step.run(clients.getFirst(), folder + 0);
      }
      out.println("| | Threads | Per second | Median, ms | p99, ms | Failed |");
      out.println("| --- | ---: | ---: | ---: | ---: | ---: |");
      boolean succeeded = true;
      for (Row row : rows) {
        Measurement result = measure(row);
        succeeded &= result.failures() == 0 && result.perSecond() > 0;
        out.printf(
            Locale.ROOT,
            "| %s | %d | %,.0f | %.2f | %.2f | %d |%n",
            row.label,
            row.threads,
            result.perSecond(),
            result.millis(50),
            result.millis(99),
            result.failures());
        out.flush();
      }
      return succeeded;
    }
  }

  private List<Row> rows(int threads, PutOption lease) {
    Step put = (client, name) -> client.kv().put(name, VALUE, lease);
    Step lock = (client, name) -> client.lock(name).acquire(WAIT).close();
    return List.of(
        new Row("Puts", threads, put),
        new Row("Puts", 1, put),
        new Row("Linearizable gets", threads, RemoteLoad::get),
        new Row("Lock cycles, a lock each", threads, lock),
        new Row(
            "Lock cycles, one lock",
            Math.min(threads, CONTENDERS_MAX),
            (client, _) -> lock.run(client, folder + 0)));
  }

  private static void get(Lockstep client, String name) {
    if (client.kv().get(name).isEmpty()) {
      throw new IllegalStateException("the key " + name + " is gone");
    }
  }

  private Measurement measure(Row row) {
    List<BlockingWork> operations =
        IntStream.range(0, row.threads)
            .<BlockingWork>mapToObj(
                i -> () -> row.step.run(clients.get(i % clients.size()), folder + i))
            .toList();
    try (LoadThreads threads = new LoadThreads(Thread.ofPlatform().factory(), operations)) {
      Measurement _ = threads.run(Duration.ofSeconds(seconds / 2)); // The warm-up.
      return threads.run(Duration.ofSeconds(seconds));
    }
  }
}
