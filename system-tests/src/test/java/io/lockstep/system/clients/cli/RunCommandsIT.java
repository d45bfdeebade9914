package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.conformance.FaultProxy;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Http;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code lock}, {@code elect}, {@code semaphore} and {@code once}. */
@ExtendWith(LockstepExtension.class)
@SuppressWarnings("try") // grants are held for the time of a block
@ParameterizedClass
@EnumSource(Runner.class)
class RunCommandsIT {
  private static final String BLOCK = "echo started; cat <&8";

  @Parameter private Runner runner;
  @TempDir private Path folder;
  private String endpoint;
  private Lockstep lockstep;

  @BeforeEach
  void connect(LockstepNode node, Lockstep client) {
    endpoint = node.endpoint();
    lockstep = client;
  }

  @InGroup(Group.VERIFY)
  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect --wait=0", "semaphore --limit=1", "once --period=p"})
  void commandGetsNameAndTokenAndExcludesOthers(String kind) throws Exception {
    String script = "echo \"$LOCKSTEP_LOCK_NAME $LOCKSTEP_LOCK_TOKEN\"; " + BLOCK + "; exit 7";
    try (Job job = job(script, kind + " run/each").awaitOutput("started")) {
      assertTrue(job.output().matches("(?s).*run/each [1-9][0-9]*\nstarted\n"), job.output());
      assertTrue(run(kind + " run/each -- false").failed(75).contains("is busy"));
      assertEquals("", run(kind + " run/each --conflict-exit-code=0 -- false").failed(0));
      job.finish();
      job.assertStatus(7);
    }
    run(kind + " run/each -- false").failed(1);
  }

  @Test
  void sharedHoldersAndPermitsAdmitOthers() throws Exception {
    try (Grant reader = lockstep.lock("run/shared").shared().acquire(Duration.ZERO);
        Grant permit = lockstep.semaphore("run/permits", 2).acquire(Duration.ZERO)) {
      run("lock run/shared --shared -- true").ok();
      run("lock run/shared --wait=100ms -- true").failed(75);
      run("semaphore run/permits --limit=2 -- true").ok();
      run("semaphore run/permits --limit=2 --permits=2 -- true").failed(75);
    }
  }

  @Test
  void onlySuccessWithoutSignalCompletesThePeriod() throws Exception {
    String once = "once run/once-" + runner + " --every=36500d";
    run(once + " -- false").failed(1);
    try (Job job = job("trap 'exit 0' TERM; " + BLOCK, once).awaitOutput("started")) {
      job.signal("TERM");
      job.assertStatus(0);
    }
    run(once + " -- touch " + folder.resolve("first")).ok();
    run(once + " -- touch " + folder.resolve("second")).ok();
    assertTrue(Files.exists(folder.resolve("first")));
    assertFalse(Files.exists(folder.resolve("second")));
  }

  @Test
  void argumentsInputAndLocaleReachTheCommandUnchanged() throws Exception {
    String script =
        """
        echo input | LC_ALL=C "$0" lock $'run/\\xc3\\xa4' -- sh -c \
          'cat; echo "$LC_ALL"; printf "%s|" "$LOCKSTEP_LOCK_NAME" "$@" | od -An -tx1 -w99' \
          sh '' '$a *' '\\n' $'\\xff\\n' -- -h @x
        """;
    List<String> command = List.of("bash", "-c", script, runner.path());
    try (Job job = new Job(folder, Map.of("LOCKSTEP_ENDPOINTS", endpoint), command)) {
      job.assertStatus(0);
      String bytes = "72 75 6e 2f c3 a4 7c 7c 24 61 20 2a 7c 5c 6e 7c ff 0a 7c 2d 2d 7c 2d 68 7c";
      assertTrue(job.output().endsWith("input\nC\n " + bytes + " 40 78 7c\n"), job.output());
    }
  }

  @ParameterizedTest
  @CsvSource({"HUP,129", "INT,130", "TERM,143"})
  void signalEndsTheCommandAndItsChildrenBeforeTheRelease(String signal, int status)
      throws Exception {
    String script = "setsid cat <&8 & echo started; exec cat <&8";
    try (Job job = job(script, "lock run/signal").awaitOutput("started")) {
      job.signal(signal);
      job.assertStatus(status);
      assertFalse(job.hasProcesses());
    }
    run("lock run/signal -- true").ok();
  }

  @Test
  void signalWhileWaitingLeavesTheQueue() throws Exception {
    try (Grant holder = lockstep.election("run/queue").campaign(Duration.ZERO);
        Job job = job("echo started", "elect run/queue --ttl=1h")) {
      Job.until("a waiter", () -> send("GET", "/v1/elections?waiting").contains("run/queue"));
      job.awaitOutput("waiting for the leadership of 'run/queue'");
      job.signal("TERM");
      job.assertStatus(143);
      assertFalse(job.output().contains("started"));
    }
    run("elect run/queue --wait=1m -- true").ok();
  }

  @Test
  void lockStaysHeldWhileADaemonOutlivesTheCommand() throws Exception {
    try (Job job = job("(setsid cat <&8 &)", "lock run/daemon")) {
      job.awaitOutput("keeping the lock 'run/daemon'");
      run("lock run/daemon -- true").failed(75);
      job.finish();
      job.assertStatus(0);
    }
    run("lock run/daemon -- true").ok();
  }

  @Test
  void daemonWithoutTheIdOutlivesTheGrant() throws Exception {
    try (Job job = job("env -u LOCKSTEP_RUN setsid --fork cat <&8", "lock run/left")) {
      job.assertStatus(0);
      assertTrue(job.hasProcesses());
    }
  }

  @Test
  void nestedCommandNamesItsOuterGrantSoThatADeadlockIsFound() throws Exception {
    String inner = "'" + runner.path() + "' lock run/cycle --wait=1h --fail-on-deadlock -- true";
    try (Job job = job(inner, "lock run/cycle")) {
      job.assertStatus(75);
      assertTrue(job.output().endsWith("(deadlock)\n"), job.output());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "lock, --job, true, 0, success",
    "lock, --every=1h, false, 1, failure: exit status 1",
    "lock, --job --max-hold=1ms, sleep 600, 76, stopped: max-hold",
    "once, --every=1h, ./missing, 127, failure: exit status 127",
    "once, --cron=@daily --zone=UTC --grace=1h, /, 126, failure: exit status 126",
    "elect, --check=false --check-interval=1ms, sleep 600, 76, stopped: check failed"
  })
  void clusterLearnsTheResult(
      String kind, String options, String words, int status, String result) {
    String name = "run/result-" + runner + status + kind;
    String show = (kind.equals("elect") ? "elections history " : "jobs show ") + name;
    // The record of a program that cannot start has a short timeout, which a busy machine can need.
    Job.until(
        result,
        () -> {
          run(String.join(" ", kind, name, options, "--", words)).failed(status);
          return CliRun.of(endpoint, show.split(" ")).out().contains(result);
        });
  }

  @Test
  void dueTimeRunsOnceAndReachesTheCommand() {
    String once = "once run/due-" + runner + " --cron=@daily --zone=Europe/Berlin";
    String catchUp = once + " --due=2025-07-01T00:00 -- printenv LOCKSTEP_DUE";
    assertEquals("2025-07-01T00:00:00+02:00\n", run(catchUp).ok());
    assertEquals("", run(catchUp).ok());
  }

  @InGroup(Group.VERIFY)
  @Test
  void forcedReleaseKillsTheCommand() throws Exception {
    try (Job job =
        job("trap '' TERM; " + BLOCK, "lock run/force --ttl=6s").awaitOutput("started")) {
      send("DELETE", "/v1/locks/run/force?force&reason=test");
      job.assertStatus(76);
      assertFalse(job.hasProcesses());
    }
  }

  @Test
  void commandGetsSigtermInDoubtAndItsSuccessDoesNotCount() throws Exception {
    String script = "trap 'echo cleaned; exit 0' TERM; " + BLOCK;
    try (FaultProxy proxy = FaultProxy.start(List.of(URI.create(endpoint)));
        Job job =
            runner.job(
                folder,
                proxy.endpoints().getFirst().toString(),
                script,
                "once",
                "run/doubt",
                "--period=p",
                "--ttl=8s")) {
      job.awaitOutput("started");
      proxy.silence();
      job.awaitOutput("cleaned");
      proxy.heal();
      job.assertStatus(76);
    }
    Job.until("a new claim", () -> run("once run/doubt --period=p -- false").status() == 1);
  }

  @Test
  void ownerNamesTheProcessThatTheUserStarted() throws Exception {
    try (Job job = job(BLOCK, "lock run/owner").awaitOutput("started")) {
      String error = run("lock run/owner -- true").failed(75);
      assertTrue(error.contains("held by " + job.client().pid() + "@"), error);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "lock run/bad true, 2, then --",
    "lock run/bad other -- true, 2, one name",
    "lock -- echo x, 2, one name",
    "lock run/bad --, 2, COMMAND",
    "lock run/bad --ttl=1s -- true, 2, 2s to 24h",
    "lock run/bad -E 256 -- true, 2, 0 to 255",
    "once run/bad -- true, 2, --every",
    "lock run/bad -- ./no-such-program, 127, not found",
    "lock run/bad -- /, 126, not an executable"
  })
  void wrongArgumentsGiveOneLine(String arguments, int status, String remedy) {
    String error = run(arguments).failed(status);
    assertTrue(error.contains(remedy), error);
    assertEquals(1, error.lines().count(), error);
  }

  private Job job(String script, String arguments) throws Exception {
    return runner.job(folder, endpoint, script, arguments.split(" "));
  }

  private CliRun run(String arguments) {
    return runner.run(endpoint, arguments.split(" "));
  }

  private String send(String method, String target) {
    Http.Answer response =
        Http.send(
            method,
            URI.create(endpoint + target),
            "",
            Duration.ofMinutes(2),
            "Idempotency-Key",
            UUID.randomUUID().toString());
    assertEquals(200, response.status(), response.body());
    return response.body();
  }
}
