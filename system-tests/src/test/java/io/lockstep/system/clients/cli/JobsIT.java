package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.BusyException;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Once;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(LockstepExtension.class)
class JobsIT {
  @TempDir Path folder;
  private String endpoint = "";

  private CliRun run(String arguments) {
    return CliRun.of(endpoint, arguments.split(" "));
  }

  private Job start(String script, String arguments) throws Exception {
    return new Job(folder, endpoint, script, arguments.split(" "));
  }

  private void finish(int status, String script, String arguments) throws Exception {
    try (Job job = start(script, arguments)) {
      job.assertStatus(status);
    }
  }

  private static void assertHas(String pattern, String text) {
    assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
  }

  @Test
  void listTellsFiveJobsApartAfterTheHistoryHasTurnedOverAndARestart() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, folder)) {
      TestNodeProcess node =
          cluster
              .nodes
              .getFirst()
              .argument("--snapshot-entries", "1000")
              .argument("--quota-mib", "16");
      cluster.startAll();
      endpoint = cluster.leader().uri("").toString();
      finish(0, "true", "once good --every 24h --owner db1");
      finish(3, "exit 3", "once broken --every 24h --owner db2");
      finish(0, "true", "lock retired --every 1s --owner db3");
      try (Lockstep client = Lockstep.builder().endpoints(endpoint).owner("db4").build();
          Job _ = start("cat <&8", "lock hung --every 1s --ttl 10m --owner db5")) {
        try (Lockstep dying = Lockstep.builder().endpoints(endpoint).owner("db4").build()) {
          dying.once("dead", "p").ttl(Duration.ofSeconds(3)).claim();
        }
        Program.until(
            "the hung run and the expiry",
            () -> run("jobs").ok().matches("(?s).*expired.*overrunning, late.*retired +late.*"));
        finish(75, "true", "lock hung");

        Program.until(
            "a new history",
            () -> {
              for (int i = 0; i < 20; i++) {
                client
                    .lock(
                        "other".repeat(200),
                        IntStream.range(0, 30)
                            .mapToObj(n -> n + "other".repeat(200))
                            .toArray(String[]::new))
                    .tryAcquire()
                    .orElseThrow()
                    .close();
              }
              return run("locks history hung -o json").json().list("changes").isEmpty();
            });
        node.kill9();
        node.start().awaitReady(Program.BOUND);

        String list = run("jobs").ok();
        assertHas("broken +failing .* none .* db2 +0 +failure: exit status 3", list);
        assertHas("dead +failing .* db4 +0 +expired", list);
        assertHas("good +ok .* db1 +0 +success", list);
        assertHas("hung +overrunning, late .* db5 +1 +running", list);
        assertHas("retired +late .* db3 +0 +success", list);
        assertHas("refused 1 attempt", run("locks show hung").ok());
        assertHas("(?s)Failing: .* broken .*Late: the job retired", run("status").ok());
        assertHas(
            "problems.kind=.lock.*late.* 2.0",
            Http.get(node.uri("/metrics"), Program.BOUND).body());
        run("jobs forget retired").ok();
        assertFalse(run("status").ok().contains("retired"));
      }
    }
  }

  @Test
  void historyNamesTheCauseOfEachStopUpToAPoint(LockstepNode node) throws Exception {
    endpoint = node.endpoint();
    finish(76, "cat <&8", "lock stops --max-hold 1ms");
    finish(76, "cat <&8", "elect stops --check false --check-interval 1ms");
    long revision = run("locks history stops -o json").json().number("revision");
    Instant between = Instant.now();
    finish(0, "true", "lock stops");

    assertHas("stopped: check failed", run("elections history stops").ok());
    assertHas("success\n.*stopped: max-hold", run("locks history stops").ok());
    for (Object until : List.of(revision, between)) {
      assertHas("RESULT\n.*max-hold\n$", run("locks history stops --until " + until).ok());
      run("locks top --since 12h --until " + until).ok();
    }
  }

  @Test
  void waitingJavaReplicaTakesOverOnlyAfterAFailure(LockstepNode node, Lockstep client)
      throws Exception {
    endpoint = node.endpoint();
    Once once = client.once("takeover", "p");
    var waiting = new FutureTask<>(() -> once.run(Program.BOUND, _ -> {}));
    Once.Task failing =
        _ -> {
          Thread.startVirtualThread(waiting);
          assertFalse(once.run(_ -> {}));
          assertThrows(BusyException.class, () -> once.run(Duration.ofMillis(200), _ -> {}));
          throw new ArithmeticException("secret");
        };

    assertThrows(ArithmeticException.class, () -> once.run(failing));

    assertTrue(waiting.get());
    assertFalse(once.run(Program.BOUND, failing));
    assertHas(" 0 +success\n.* 1 +failure: ArithmeticException\n", run("jobs show takeover").ok());
  }
}
