package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the random programs of several clients concurrently on one cluster. */
public final class ProgramBatch {
  private static final int CONCURRENT_PROGRAMS_MAX = 24;
  private static final long START_INTERVAL_MS = 400;
  private static final long START_DELAY_MAX_MS = 4_000;

  private record Entry(Suite.Client client, DriverProcess driver, long seed) {}

  private final Cluster cluster;
  private final Semaphore turn = new Semaphore(1);
  private final AtomicInteger blocks = new AtomicInteger();
  private final AtomicInteger batches = new AtomicInteger();
  private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();
  private final Map<String, Optional<String>> failures = new ConcurrentHashMap<>();

  ProgramBatch(Cluster cluster) {
    this.cluster = cluster;
  }

  public static String name(String prefix, long seed) {
    return prefix + "program-" + seed;
  }

  /** Returns the name of each program with its failure, if it has one. */
  Map<String, Optional<String>> run(Map<Suite.Client, DriverProcess> drivers)
      throws IOException, InterruptedException {
    drivers.entrySet().stream()
        .flatMap(d -> d.getKey().seeds().stream().map(s -> new Entry(d.getKey(), d.getValue(), s)))
        .sorted(Comparator.comparingLong(Entry::seed))
        .forEach(waiting::add);
    try (Pauses pauses = Pauses.start(this::writeThroughEachNode)) {
      Concurrently.run(Collections.nCopies(CONCURRENT_PROGRAMS_MAX, () -> work(pauses)));
    }
    drivers.forEach(this::checkWays);
    // Few blocks mean that the machine was too busy for the programs to check much.
    System.out.printf(
        "The random programs ran %s guarded blocks, and sent %s batches%n", blocks, batches);
    return failures;
  }

  /** The everyday programs must use each public way to get a grant. */
  private void checkWays(Suite.Client client, DriverProcess driver) {
    if (client.seeds().isEmpty() || !driver.ping().path("ways").asBoolean()) {
      return;
    }
    ObjectNode question = DrivenClient.command("unused_ways");
    RandomProgram.EVERYDAY_SEEDS.stream()
        .flatMap(seed -> RandomProgram.of(seed).parts().stream())
        .forEach(part -> question.withArrayProperty("tasks").addAll(part.tasks()));
    JsonNode answer = DriverProcess.await(driver.send(question));
    boolean allUsed = answer.path("unused").isEmpty() && !answer.path("used").isEmpty();
    failures.put(
        client.prefix() + "ways",
        allUsed ? Optional.empty() : Optional.of("no program uses some ways: " + answer));
  }

  private void writeThroughEachNode() throws IOException, InterruptedException {
    for (int node = 0; node < cluster.endpoints().size(); node++) {
      int through = node;
      Await.until(
          "a write", () -> cluster.send(through, "PUT", "/v1/kv/probe", "").statusCode() < 300);
    }
  }

  /** Starts fewer programs on a busy machine, where their calls would only time out. */
  private void awaitTurn(Pauses pauses) throws InterruptedException {
    turn.acquire();
    try {
      long end = BootClock.millis() + START_DELAY_MAX_MS;
      long now;
      do {
        Thread.sleep(START_INTERVAL_MS);
        now = BootClock.millis();
      } while (now < end && pauses.overlap(new Span(now - START_INTERVAL_MS, now)));
    } finally {
      turn.release();
    }
  }

  private void work(Pauses pauses) throws IOException, InterruptedException {
    for (Entry entry; (entry = waiting.poll()) != null; ) {
      awaitTurn(pauses);
      // Signals go to the main thread, so such programs cannot share a process.
      JsonNode features = entry.driver.ping();
      if (features.path("signals").asBoolean() || features.path("own_process").asBoolean()) {
        try (DriverProcess own = DriverProcess.start(entry.client.driver())) {
          perform(entry, own, pauses);
        }
      } else {
        perform(entry, entry.driver, pauses);
      }
    }
  }

  private void perform(Entry entry, DriverProcess driver, Pauses pauses)
      throws IOException, InterruptedException {
    String name = name(entry.client.prefix(), entry.seed);
    RandomProgram program = Parts.of(entry.driver.ping()).program(entry.seed);
    try (ProgramRun run = new ProgramRun(name, program, cluster, driver)) {
      failures.put(name, run.run(pauses));
      blocks.addAndGet(run.blocks());
      batches.addAndGet(run.batches());
    }
  }
}
