package io.lockstep.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three members has a wrong wall clock for some seconds, and no client notices it. */
class WrongClockIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir static Path directory;
  private static FaultyCluster cluster;
  private static Path administrator;

  private interface Work {
    void run() throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    cluster = FaultyCluster.of(3, directory, 1);
    ClockFaults.prepare(cluster);
    cluster.start();
    administer("user", "put", "app", "--roles=root");
    administrator = directory.resolve("administrator.token");
    administer("token", "create", "app", "--out=" + administrator);
    administer("auth", "mode", "enforce");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void followerThatIsAheadEndsNoTokenAndNoLock() throws Exception {
    TestNodeProcess leader = leader();
    TestNodeProcess follower = cluster.local.except(leader).getFirst();
    Path token = issue("1h");
    List<String> lock =
        List.of(
            "lock",
            "job",
            "--endpoints=" + leader.uri(""),
            "--auth-token-file=" + token,
            "--",
            "sh",
            "-c",
            "echo started; cat");
    Process holder = Launcher.command(lock).start();
    try (BufferedReader output = holder.inputReader(UTF_8)) {
      assertEquals("started", output.readLine());
      withClock(follower, Duration.ofHours(2), () -> assertAccepted(token));
      assertAccepted(token);
      holder.getOutputStream().close();
      assertEquals(0, holder.waitFor(), output.lines().toList().toString());
    } finally {
      holder.destroy();
    }
  }

  @Test
  void leaderThatIsBehindIssuesATokenThatWorksEverywhere() throws Exception {
    Path token = directory.resolve("new.token");
    withClock(
        leader(),
        Duration.ofHours(-2),
        () -> {
          administer("token", "create", "app", "--ttl=1h", "--out=" + token);
          assertAccepted(token);
        });
    assertAccepted(token);
  }

  @Test
  void leaderThatIsFarBehindEndsNoUnusedToken() throws Exception {
    Path unused = issue("30d");
    withClock(leader(), Duration.ofDays(-40), () -> assertAccepted(administrator));
    assertAccepted(administrator);
    assertAccepted(unused);
  }

  @Test
  void leaderThatIsADayAheadLetsNoPeriodRunTwice() throws Exception {
    Path runs = directory.resolve("runs");
    Work once =
        () ->
            Launcher.run(
                0,
                "once",
                "report",
                "--every=1d",
                "--conflict-exit-code=0",
                "--endpoints=" + leader().uri(""),
                "--auth-token-file=" + administrator,
                "--",
                "sh",
                "-c",
                "echo ran >> " + runs);
    LocalDate firstDay = LocalDate.now(ZoneOffset.UTC);
    once.run();
    withClock(leader(), Duration.ofDays(1), once);
    once.run();
    long days = 1 + ChronoUnit.DAYS.between(firstDay, LocalDate.now(ZoneOffset.UTC));
    int count = Files.readAllLines(runs).size();
    assertTrue(count >= 1 && count <= days, count + " runs on " + days + " days");
  }

  /** Does the work while the clock is wrong, and checks that the cluster names the member. */
  private static void withClock(TestNodeProcess node, Duration skew, Work work) throws Exception {
    String warning =
        "The clock of %s is %dh %s the cluster's clock"
            .formatted(node.id, skew.abs().toHours(), skew.isPositive() ? "ahead of" : "behind");
    ClockFaults.set(node, "%+d".formatted(skew.toSeconds()));
    try {
      for (TestNodeProcess asked : cluster.nodes) {
        Awaitility.await(warning).atMost(PATIENCE).until(() -> status(asked).contains(warning));
        Awaitility.await("a line in the log")
            .atMost(PATIENCE)
            .until(() -> asked.logText().contains(warning));
      }
      double seconds = Figures.atSocket(node).value("lockstep_clock_skew_seconds");
      assertEquals((double) skew.toSeconds(), seconds, 60);
      work.run();
    } finally {
      ClockFaults.set(node, "+0");
      for (TestNodeProcess asked : cluster.nodes) {
        Awaitility.await("the clock is right")
            .atMost(PATIENCE)
            .until(() -> !status(asked).contains("The clock of"));
      }
    }
  }

  /** Writes and reads at each node. The history must have the true time. */
  private static void assertAccepted(Path token) throws Exception {
    String[] header = {"Authorization", "Bearer " + Files.readString(token).strip()};
    for (TestNodeProcess node : cluster.nodes) {
      Http.Answer before = Http.send("GET", node.uri("/v1/users/app"), "", PATIENCE, header);
      assertEquals(200, before.status(), before::toString);
      Http.Answer put = Http.send("PUT", node.uri("/v1/kv/color"), "blue", PATIENCE, header);
      assertTrue(put.status() == 200 || put.status() == 201, put::toString);
      String time = cli(node, "kv", "get", "color", "-o", "json").json().text("time");
      Duration off = Duration.between(Instant.parse(time), Instant.now()).abs();
      assertTrue(off.compareTo(Duration.ofMinutes(10)) < 0, time);
    }
  }

  private static TestNodeProcess leader() {
    String id = cli(cluster.nodes.getFirst(), "status", "-o", "json").json().text("leader");
    return cluster.nodes.stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
  }

  private static String status(TestNodeProcess node) {
    CliRun run = cli(node, "status");
    return (run.out() + run.err()).replaceAll("\\s+", " ");
  }

  private static Path issue(String ttl) {
    Path file = directory.resolve(ttl + ".token");
    administer("token", "create", "app", "--ttl=" + ttl, "--out=" + file);
    return file;
  }

  private static void administer(String... arguments) {
    cli(cluster.nodes.getFirst(), arguments).ok();
  }

  private static CliRun cli(TestNodeProcess node, String... arguments) {
    String[] all = Arrays.copyOf(arguments, arguments.length + 1);
    all[arguments.length] = "--socket=" + node.data.resolve("admin.sock");
    return CliRun.of(node.uri("").toString(), all);
  }
}
