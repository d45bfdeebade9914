package io.lockstep.system.production;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Report;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.production.SickMemberBed.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.awaitility.Awaitility;

/** Makes one member sick beside holders and probes at the healthy nodes, and then repairs it. */
final class SickMemberRun {
  /** Longer than the time after which a holder without renewals is in doubt. */
  private static final Duration LENGTH = Duration.ofSeconds(12);

  private static final Duration PAUSE_MAX = Duration.ofSeconds(3);

  /** A write that is on its way to a leader that loses its links can wait until its deadline. */
  private static final Duration CUT_OFF_PAUSE_MAX = PAUSE_MAX.plus(HttpStore.DEFAULT_DEADLINE);

  /** {@code status} warns of a member whose state is older. */
  private static final long STALENESS_MILLIS_MAX = 5_000;

  private static final long THIN_BYTES_PER_SECOND = 1_000_000;

  private final SickMemberBed members;
  private final TestBed bed;
  private final String name;
  private final Role role;
  private final Sickness sickness;
  private final Report report;

  SickMemberRun(SickMemberBed members, String name, Role role, Sickness sickness) {
    this.members = members;
    this.bed = members.bed;
    this.name = name;
    this.role = role;
    this.sickness = sickness;
    report = new Report(name);
  }

  /** Keeps the logs of the nodes if the run fails. */
  Report run() throws IOException {
    long begin = System.nanoTime();
    try {
      runClients(members.arrange(role, sickness));
      LocalCluster.awaitEqualHashes(bed.cluster.asked());
    } catch (Exception | AssertionError failed) {
      failed.printStackTrace();
      report.check(false, failed.toString());
    }
    for (TestNodeProcess node : bed.cluster.asked()) {
      if (!node.alive()) {
        report.check(false, node.id + " has died:\n" + node.logTail());
      }
    }
    report.note(Duration.ofNanos(System.nanoTime() - begin).toSeconds() + " s in all");
    if (!report.held()) {
      report.note("logs: " + bed.keepLogs(name));
    }
    return report;
  }

  private void runClients(TestNodeProcess sick) throws Exception {
    try (Holders holders = new Holders(bed, name);
        Probes probes = new Probes(bed.application, members.state, report)) {
      for (TestNodeProcess node : members.healthy) {
        for (Protocol protocol : Protocol.values()) {
          holders.add(protocol, Endpoint.of(node));
        }
      }
      probes.start(members.healthy);
      members.makeLeader(role == Role.LEADER ? sick : members.healthy.getFirst());
      long term = members.cluster().number("term");
      long begin = System.nanoTime();
      try {
        disturb(sick, probes);
      } finally {
        bed.disks.set(bed.settings.disk());
        members.disk(sick).free();
        bed.links.removeLimits();
      }
      awaitCatchUp(sick);
      holders.judge(Set.of(), report);
      boolean isCutOff = role == Role.LEADER && sickness == Sickness.THIN_LINK;
      probes.judge(begin, isCutOff ? CUT_OFF_PAUSE_MAX : PAUSE_MAX);
      report.note("new terms: " + (members.cluster().number("term") - term));
    }
  }

  private void disturb(TestNodeProcess sick, Probes probes) throws Exception {
    switch (sickness) {
      case SLOW_DISK -> bed.disks.set(sick, bed.settings.slowDisk());
      case HUNG_DISK -> bed.disks.hang(sick);
      case FULL_DISK -> {
        members.disk(sick).fill();
        Program.until(
            "the end of a log segment", () -> reportOf(sick).path("disk_short").asBoolean());
      }
      case THIN_LINK ->
          bed.links.limitLinksOf(bed.cluster.hosts().host(sick), THIN_BYTES_PER_SECOND);
      case TENTH_OF_A_CORE -> {
        try (CpuLimit limit = new CpuLimit(sick)) {
          limit.awaitEffect();
          passWithWarningIfBehind(sick);
        }
        return;
      }
      case SMALL_HEAP, LARGE_STATE -> {
        overwriteDuringSnapshot(sick, probes);
        return;
      }
      case SMALL_HEAP_AND_HUNG_DISK -> {
        probes.awaitStartOfSnapshot(sick);
        bed.disks.hang(sick);
      }
    }
    long end = System.nanoTime() + LENGTH.toNanos();
    awaitWarning(sick);
    Pause.of(Duration.ofNanos(end - System.nanoTime()));
  }

  /** On a fast machine, a tenth of a core is enough for the writes. */
  private void passWithWarningIfBehind(TestNodeProcess sick) throws Exception {
    Pause.of(LENGTH);
    if (reportOf(sick).path("staleness_ms").asLong() > 2 * STALENESS_MILLIS_MAX) {
      awaitWarning(sick);
    }
  }

  /**
   * Lets clients overwrite the whole state during one snapshot, so that a second state would not
   * fit into the heap. The disk turns slow only when the snapshot begins, so that the member is up
   * to date. A leader's disk stays too fast to cost it the leadership by itself.
   */
  private void overwriteDuringSnapshot(TestNodeProcess sick, Probes probes) throws IOException {
    probes.awaitStartOfSnapshot(sick);
    bed.disks.set(sick, Duration.ofMillis(role == Role.LEADER ? 80 : 300));
    probes.awaitOverwriteDuringSnapshot(sick);
  }

  /** The command line costs much processor time, so it runs only if it has something to show. */
  private void awaitWarning(TestNodeProcess sick) {
    Optional<String> warning =
        Awaitility.await("a warning of status about " + sick.id)
            .atMost(TestBed.BOUND)
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(500))
            .until(
                () -> hasSymptom(sick) ? warningAbout(sick) : Optional.empty(),
                Optional::isPresent);
    report.note("status: " + warning.orElseThrow());
  }

  private boolean hasSymptom(TestNodeProcess sick) {
    JsonNode member = reportOf(sick);
    return member.path("disk_short").asBoolean()
        || member.path("staleness_ms").asLong() > STALENESS_MILLIS_MAX
        || members.cluster().json().path("warnings").toString().contains(" " + sick.id + " ");
  }

  private Optional<String> warningAbout(TestNodeProcess sick) throws Exception {
    String healthy = members.healthy.getFirst().uri("").toString();
    try (Program status = bed.lockstep("status", "--endpoints", healthy)) {
      status.awaitStatus();
      return (status.output() + status.errors())
          .lines()
          .filter(line -> line.matches("(?i).*warning.*\\b" + sick.id + " .*"))
          .findFirst();
    }
  }

  private JsonNode reportOf(TestNodeProcess sick) {
    return members
        .cluster()
        .json()
        .path("members")
        .valueStream()
        .filter(member -> member.path("id").asText().equals(sick.id))
        .findFirst()
        .orElseThrow();
  }

  /** The overwrites go on meanwhile. */
  private void awaitCatchUp(TestNodeProcess sick) {
    long begin = System.nanoTime();
    long committed = members.cluster().number("commit_index");
    Awaitility.await(sick.id + " catches up")
        .atMost(Program.BOUND)
        .pollInterval(Duration.ofMillis(500))
        .failFast(sick.id + " has died", () -> !sick.alive())
        .until(
            () -> reportOf(sick),
            member ->
                member.path("applied_index").asLong() >= committed
                    && member.path("staleness_ms").asLong() < STALENESS_MILLIS_MAX / 2
                    && !member.path("disk_short").asBoolean());
    report.note(
        "%s caught up in %d ms; snapshots given up since its start: %d"
            .formatted(
                sick.id,
                (System.nanoTime() - begin) / 1_000_000,
                Figures.of(sick, "lockstep_snapshot_failed_total")));
  }
}
