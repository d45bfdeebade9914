package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Schedule;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs with a schedule, and jobs whose program cannot start. */
@ExtendWith(LockstepExtension.class)
@SuppressWarnings("try") // grants are held for the time of a block
class SchedulesIT {
  private static final String DAILY = " --cron @daily --zone Europe/Berlin";
  private static final String DUE = "2025-07-01T00:00:00+02:00";
  private static final String CATCH_UP = DAILY + " --due 2025-07-01T00:00";
  private static final String NOT_FOUND =
      "lockstep: command './missing' not found: check its name and the PATH\n";

  @TempDir private Path folder;
  private String endpoint;
  private Lockstep lockstep;

  @BeforeEach
  void connect(LockstepNode node, Lockstep client) {
    endpoint = node.endpoint();
    lockstep = client;
  }

  private CliRun run(String arguments) {
    return CliRun.of(endpoint, arguments.split(" "));
  }

  private CliRun launch(String arguments) {
    return CliRun.ofProcess(endpoint, arguments.split(" "));
  }

  private Json job(String name) {
    return run("jobs show " + name + " -o json").json();
  }

  @Test
  void dueTimeRunsOnceUntilItIsReopened() {
    String once = "once cron/once" + CATCH_UP + " --grace 1h -- printenv LOCKSTEP_DUE";

    assertEquals(DUE + "\n", launch(once).ok());
    assertEquals("", launch(once).ok());
    run("jobs reopen cron/once --due 2025-07-01T00:00").ok();
    run("jobs reopen cron/once --period 2025-06-30T22:00:00Z").failed(1);
    assertEquals(DUE + "\n", launch(once).ok());

    String shown = run("jobs show cron/once").ok();
    assertTrue(shown.contains("Schedule: @daily in Europe/Berlin. Grace: 1h. Next due: 2"), shown);
    assertTrue(shown.contains(DUE), shown);
  }

  @Test
  void clusterRefusesAWrongExpressionAndAFutureDueTime() {
    launch("once cron/wrong --cron @sometimes --zone UTC -- false").failed(2);
    launch("lock cron/wrong" + DAILY + " --due 2099-01-01T00:00 -- true").failed(1);
  }

  @Test
  void dueTimePassesThroughALockButNotThroughAnotherJob() throws Exception {
    String script =
        """
        show='echo "$0=$LOCKSTEP_DUE"'
        lockstep lock cron/outer $1 -- bash -ec '
          lockstep lock cron/part -- sh -c "$0" part
          lockstep once cron/inner --period p --every 1d -- sh -c "$0" inner
          lockstep once cron/own --cron @yearly --zone UTC -- sh -c "$0" own' "$show"
        """;

    try (Job job = Job.shell(folder, endpoint, script, CATCH_UP)) {
      String output = job.ok();
      assertTrue(output.contains("part=" + DUE + "\ninner=\nown=2"), output);
      assertTrue(output.endsWith("-01-01T00:00:00Z\n"), output);
    }
    assertEquals(86_400_000, job("cron/inner").number("every_ms"));
  }

  @Test
  void waitingJavaClientLearnsItsDueTimeAndAHolderWithoutScheduleIsManual() throws Exception {
    Instant due = OffsetDateTime.parse(DUE).toInstant();
    var lock = lockstep.lock("cron/wait");
    var job = lock.job(Schedule.cron("@daily", ZoneId.of("Europe/Berlin")).due(due));
    var waiting = new FutureTask<>(() -> job.call(Duration.ofMinutes(2), Grant::due));
    job.run(Duration.ZERO, _ -> {});

    try (Grant manual = lock.acquire(Duration.ZERO)) {
      Thread.startVirtualThread(waiting);
      // After its first poll of 5 s, the client waits with a ticket.
      Job.until(
          "a waiter with a ticket",
          () -> lock.status().queue().stream().anyMatch(w -> w.waitingFor().toSeconds() > 5));
    }

    assertEquals(Optional.of(OffsetDateTime.parse(DUE)), waiting.get());
    assertEquals(
        List.of(false, true, false),
        job("cron/wait").list("runs").stream().map(run -> run.flag("manual")).toList());
  }

  @Test
  void pauseSilencesAFailingJobUntilItIsResumed() {
    launch("lock cron/paused --job -- false").failed(1);

    for (String end : List.of("", " --for 1d", " --until 2099-01-01T00:00Z")) {
      run("jobs pause cron/paused" + end).ok();
      assertTrue(run("jobs show cron/paused").ok().startsWith("State: paused."));
      assertEquals(!end.isEmpty(), job("cron/paused").has("paused_until"));
      run("jobs resume cron/paused").ok();
      assertTrue(job("cron/paused").flag("failing"));
    }
    run("jobs pause cron/unknown").failed(1);
  }

  @ParameterizedTest
  @CsvSource({
    "once, start/once, --period p, ./missing, 127",
    "lock, start/job, --job --wait 1h, /, 126",
    "lock, start/cron, --cron @daily --zone UTC, ./missing, 127"
  })
  void programThatCannotStartIsAFailedRun(
      String kind, String name, String options, String program, int status) {
    // The command gives up the record after a short time, which a busy machine can need.
    Job.until(
        "the failed run",
        () -> {
          String error =
              launch("%s %s %s -- %s".formatted(kind, name, options, program)).failed(status);
          assertEquals(1, error.lines().count(), error);
          return run("jobs show " + name).out().contains("failure: exit status " + status);
        });
    assertTrue(job(name).flag("failing"));
    assertEquals(0, job(name).get("run").number("token"), "the run has taken no grant");
  }

  @Test
  void missingProgramIsReportedWhateverTheClusterSays() throws Exception {
    lockstep.once("start/done", "p").claim().complete();
    try (Grant held = lockstep.lock("start/busy").acquire(Duration.ZERO)) {
      for (String command :
          List.of(
              "once start/done --period p",
              "lock start/busy --job --wait 1d -E 0",
              "lock start/settings --job --endpoints ftp://none",
              "lock start/plain")) {
        assertEquals(NOT_FOUND, launch(command + " -- ./missing").failed(127));
      }
    }
    assertFalse(job("start/done").flag("failing"));
    assertEquals(List.of(), run("locks history start/plain -o json").json().list("changes"));
  }

  @Test
  void missingProgramDoesNotWaitForASilentCluster() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"));
        Job job =
            Job.shell(
                folder,
                "http://127.0.0.1:" + silent.getLocalPort(),
                "exec lockstep once a --period p --timeout 1h -- ./missing")) {
      job.assertStatus(127);
      assertTrue(job.output().endsWith(NOT_FOUND), job.output());
    }
  }

  /** The periods last one second, so the test soon reaches the next one. */
  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @CsvSource({
    "SHELL, STATIC, --every=1s",
    "STATIC, SHELL, --every=1s",
    "SHELL, STATIC, --cron=* * * * * *;--zone=UTC"
  })
  void laterStartFindsTheJobBusyButANamedPeriodRuns(Runner first, Runner later, String options)
      throws Exception {
    String name = "cron/" + folder.getFileName();
    String once = "once;" + name + ";" + options;
    try (Job job = first.job(folder, endpoint, "echo started; cat <&8", once.split(";"))) {
      job.awaitOutput("started");
      Instant next = Instant.now().plusSeconds(2);
      Job.until("the next period", () -> Instant.now().isAfter(next));

      later.run(endpoint, (once + ";--;true").split(";")).failed(75);
      later.run(endpoint, "once", name, "--period=p", "--every=1s", "--", "true").ok();
    }
  }
}
