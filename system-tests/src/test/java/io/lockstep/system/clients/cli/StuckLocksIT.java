package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.FencedLock;
import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deadlocks and hung holders, with real clients on three nodes. */
@InGroup(Group.CLIENTS)
@Execution(ExecutionMode.SAME_THREAD) // One test kills the leader.
class StuckLocksIT {
  private static final Duration WAIT = Program.BOUND;
  private static final String PYTHON =
      """
      import lockstep, sys
      name = sys.argv[1]
      with lockstep.connect(owner="python") as ls, ls.lock(name + "b", ttl=120):
          with ls.lock(name + "c", wait=180, ttl=120):
              pass
      """;

  @TempDir static Path folder;
  @AutoClose private static Cluster cluster;
  private static String endpoints;

  @AutoClose
  private final Lockstep client =
      Lockstep.builder().endpoints(endpoints.split(",", -1)).owner("java").build();

  @BeforeAll
  static void start() throws Exception {
    cluster = ClientCluster.start(folder.resolve("nodes"), 3);
    endpoints = cluster.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
  }

  private static String run(String arguments) {
    return CliRun.of(endpoints, arguments.split(" ")).ok();
  }

  private void awaitWaiter(String name) {
    Program.until("a waiter for " + name, () -> client.lock(name).status().queueLength() == 1);
  }

  @Test
  void cycleThroughThreeLanguagesIsShownAndAfterAFailoverBrokenOnRequest() throws Exception {
    Python.interpreter();
    FencedLock outer = client.lock("cycle/a").ttl(WAIT).asLock();
    outer.lock();
    String inner = "'" + Job.LAUNCHER + "' lock cycle/a --wait=3m --ttl=2m -- true";
    try (Job shell = new Job(folder, endpoints, inner, "lock", "cycle/c", "--ttl=2m")) {
      awaitWaiter("cycle/a");
      List<String> command =
          Python.command(List.of("LOCKSTEP_ENDPOINTS=" + endpoints), "-c", PYTHON, "cycle/");
      try (Program python =
          new Program(folder, Path.of(command.getFirst()), command.subList(1, command.size()))) {
        awaitWaiter("cycle/c");
        String cycle =
            "(?s).*java holds cycle/a and waits for cycle/b; python holds cycle/b and waits for"
                + " cycle/c; \\S+ holds cycle/c and waits for cycle/a.*";
        CompletableFuture<Grant> patient =
            client
                .lock("cycle/b")
                .whileHolding(outer.grant().leaseId(), outer.grant().token())
                .ttl(WAIT)
                .acquireAsync(WAIT);
        Program.until("the cycle in the status", () -> run("status").matches(cycle));
        cluster.kill(cluster.leader());
        cluster.leader();
        Program.until("the cycle at the lock", () -> run("locks show cycle/c").matches(cycle));
        assertTrue(patient.cancel(true));
        long start = System.nanoTime();
        LockstepException failure =
            assertThrows(
                LockstepException.class,
                () -> client.lock("cycle/b").failOnDeadlock().acquire(WAIT));
        System.out.println(
            "The wait failed after " + (System.nanoTime() - start) / 1_000_000 + " ms");
        assertEquals("deadlock", failure.code());
        assertTrue(failure.getMessage().matches(cycle), failure.getMessage());
        outer.unlock();
        python.ok();
        shell.assertStatus(0);
      }
    } finally {
      cluster.restartKilled();
    }
    assertTrue(
        run("locks history cycle/ --prefix --since 12h")
            .matches("(?s).*cycle/b +java [^\n]*deadlock.*"));
    assertTrue(run("locks top --prefix cycle/ --limit 1").contains("cycle/a"));
  }

  @Test
  void nestedRunWaitsForItselfButAnotherThreadDoesNot() throws Exception {
    LockBuilder lock = client.lock("nested").failOnDeadlock();
    CompletableFuture<Void> independent =
        lock.call(
            WAIT,
            _ -> {
              CompletableFuture<Void> other = lock.runAsync(WAIT, Grant::check);
              awaitWaiter("nested");
              LockstepException failure =
                  assertThrows(
                      LockstepException.class,
                      () -> client.lock("between").run(WAIT, _ -> lock.run(WAIT, Grant::check)));
              assertEquals("deadlock", failure.code());
              return other;
            });
    independent.get();
  }

  @Test
  void nestedCommandFailsOnRequest() {
    String error =
        CliRun.ofProcess(
                endpoints,
                "semaphore",
                "own",
                "--limit=1",
                "--",
                Job.LAUNCHER,
                "semaphore",
                "own",
                "--limit=1",
                "--wait=3m",
                "--fail-on-deadlock",
                "--",
                "true")
            .failed(75);
    assertTrue(error.contains("holds the semaphore own and waits for the semaphore own"), error);
  }

  @Test
  void taskPastItsLimitIsInterruptedAndKeepsTheLockUntilItEnds() {
    LockBuilder lock = client.lock("hung").ttl(Duration.ofSeconds(9));
    GrantLostException failure =
        assertThrows(
            GrantLostException.class,
            () ->
                lock.maxHold(Duration.ofMillis(100))
                    .run(
                        WAIT,
                        grant -> {
                          CountDownLatch renewed = new CountDownLatch(1);
                          assertThrows(InterruptedException.class, renewed::await);
                          grant.onRenewed(renewed::countDown);
                          renewed.await();
                          assertEquals(Grant.State.IN_DOUBT, grant.state());
                          assertTrue(
                              run("status").contains("Overdue: java has held the lock hung"));
                        }));
    assertTrue(failure.getMessage().contains("maxHold"), failure.getMessage());
    assertNull(failure.getCause());
    assertEquals(List.of(), lock.status().holders());
  }

  @ParameterizedTest
  @CsvSource({
    "lock,trap \"\" TERM",
    "semaphore --limit=1,true",
    "once --period=p,trap \"exit 0\" TERM"
  })
  void commandPastItsLimitIsStoppedAndTheNextOneRuns(String kind, String trap) throws Exception {
    try (Job job =
        new Job(
            folder,
            endpoints,
            trap + "; cat <&8",
            (kind + " late --ttl=1h --max-hold=500ms").split(" "))) {
      job.assertStatus(76);
      assertTrue(job.output().contains("--max-hold of 500ms"), job.output());
      assertFalse(job.hasProcesses());
    }
    CliRun.ofProcess(endpoints, (kind + " late -- false").split(" ")).failed(1);
  }

  @Test
  void leaderResignsOnlyAfterFailuresInARow() throws Exception {
    Path runs = folder.resolve("runs");
    String check = "echo >> '%s'; [ $(wc -l < '%<s') = 2 ]".formatted(runs);
    try (Job leader =
        new Job(
            folder,
            endpoints,
            "cat <&8",
            "elect",
            "checked",
            "--ttl=1h",
            "--check",
            check,
            "--check-interval=1ms",
            "--check-timeout=3m",
            "--check-failures=2")) {
      leader.assertStatus(76);
      assertEquals(4, Files.readAllLines(runs).size());
    }
    client.election("checked").campaign(Duration.ZERO).close();
    assertTrue(run("elections history checked").contains("released"));
  }

  @Test
  void checkThatHangsHasFailed() throws Exception {
    try (Job leader =
        new Job(
            folder,
            endpoints,
            "cat <&8",
            "elect",
            "slow",
            "--check=tail -f /dev/null",
            "--check-interval=1ms",
            "--check-timeout=100ms")) {
      leader.assertStatus(76);
      assertTrue(
          leader.output().contains("took longer than 100ms (failure 3 of 3)"), leader.output());
    }
  }
}
