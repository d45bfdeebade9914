package io.lockstep.system.production;

import io.lockstep.system.faults.FaultClients;
import io.lockstep.system.faults.Pace;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs one disturbance beside holders of each protocol and the clients of the fault suite. */
final class DisturbanceRun {
  private static final Pace PACE = new Pace(Duration.ofMillis(400), Duration.ofSeconds(5));
  private static final int ANSWERS_BEFORE_AND_AFTER = 20;
  private static final AtomicInteger RUNS = new AtomicInteger();

  private final TestBed bed;
  private final Disturbance disturbance;
  private final Report report;
  private List<String> operations = List.of();

  DisturbanceRun(TestBed bed, Disturbance disturbance) {
    this.bed = bed;
    this.disturbance = disturbance;
    report = new Report(disturbance.toString());
  }

  /** Keeps the logs of the nodes and the history of the clients if the run fails. */
  Report run() throws IOException {
    try {
      StoredData.clear(bed);
      disturbance.prepare(bed);
      runClients();
      bed.cluster.local.awaitEqualHashes();
    } catch (Exception | AssertionError failed) {
      fail(failed);
    }
    if (!report.held()) {
      Path kept = bed.keepLogs(disturbance.toString());
      Files.write(kept.resolve("history.txt"), operations);
      Files.writeString(kept.resolve("report.txt"), report + "\n");
      report.note("logs: " + kept);
    }
    return report;
  }

  private void runClients() throws Exception {
    int number = RUNS.incrementAndGet();
    String name = disturbance + "-" + number;
    try (FaultClients clients = new FaultClients(bed.cluster::asked, name, PACE, number);
        Holders holders = new Holders(bed, name)) {
      holders.add(Protocol.HTTP, 9);
      holders.add(Protocol.GRPC, 6);
      holders.add(Protocol.ZOOKEEPER, 21);
      clients.awaitAnswered(ANSWERS_BEFORE_AND_AFTER);
      disturb(holders);
      holders.judge(disturbance.allowedHarm(), report);
      clients.awaitAnswered(ANSWERS_BEFORE_AND_AFTER);
      clients.stop();
      operations = clients.history.operations().stream().map(Object::toString).toList();
      clients.history.check();
      report.note(
          "safety: the contract allows the history of " + operations.size() + " operations");
    }
  }

  private void disturb(Holders holders) throws IOException {
    Duration length = Objects.requireNonNullElse(bed.settings.length(), disturbance.length());
    long termBefore = term();
    Instant begin = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    try {
      disturbance.run(new Scene(bed, holders, length, report));
    } catch (Exception | AssertionError failed) {
      fail(failed);
    }
    long seconds = Duration.between(begin, Instant.now()).toSeconds();
    bed.repair();
    report.note("%d s from %s, new terms: %d".formatted(seconds, begin, term() - termBefore));
  }

  private long term() {
    return Figures.of(bed.cluster.leader(), "lockstep_raft_term");
  }

  private void fail(Throwable failed) {
    failed.printStackTrace();
    report.check(false, failed.toString());
  }
}
