package io.lockstep.system.clients.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Election;
import io.lockstep.client.Json;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs standalone clusters of Flink with CountingJob of the module {@code clients/flink}. */
@Isolated("Flink fills both processors")
class FlinkIT {
  /** Flink's scripts pass this option. */
  private static final String OPEN_PACKAGE = "--add-opens=java.base/java.util=ALL-UNNAMED";

  private static final String JOB_CLASS = "io.lockstep.flink.CountingJob";
  private static final String TOTALS = "(1000000,500000500000)";
  private static final String TASK_MANAGER =
      "org.apache.flink.runtime.taskexecutor.TaskManagerRunner";
  private static final String CONFIGURATION =
      """
      high-availability.type: io.lockstep.flink.LockstepHaServicesFactory
      high-availability.cluster-id: shop
      high-availability.storageDir: file://HOME/ha
      high-availability.lockstep.endpoints: ENDPOINTS
      high-availability.lockstep.certs: HOME/certs
      high-availability.lockstep.auth-token-file: HOME/token
      execution.target: remote
      execution.checkpointing.interval: 500 ms
      execution.checkpointing.min-pause: 500 ms
      execution.checkpointing.dir: file://HOME/checkpoints
      jobmanager.rpc.address: 127.0.0.1
      jobmanager.bind-host: 127.0.0.1
      jobmanager.rpc.port: 0
      rest.address: 127.0.0.1
      rest.bind-address: 127.0.0.1
      rest.bind-port: 0
      web.refresh-interval: 100 ms
      heartbeat.timeout: 3 min
      pekko.ask.timeout: 2 min
      pekko.lookup.timeout: 2 min
      rest.await-leader-timeout: 2 min
      taskmanager.host: 127.0.0.1
      taskmanager.bind-host: 127.0.0.1
      taskmanager.cpu.cores: 1
      taskmanager.memory.framework.heap.size: 128m
      taskmanager.memory.framework.off-heap.size: 128m
      taskmanager.memory.task.off-heap.size: 0m
      taskmanager.memory.jvm-metaspace.size: 256m
      taskmanager.memory.task.heap.size: 128m
      taskmanager.memory.managed.size: 16m
      taskmanager.memory.network.min: 16m
      taskmanager.memory.network.max: 16m
      taskmanager.memory.jvm-overhead.min: 192m
      taskmanager.memory.jvm-overhead.max: 192m
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path home;

  private Installation flink;
  private String job;

  /** The oldest Flink that the adapter accepts, and the one against which it is compiled. */
  static List<String> versions() {
    return List.of("2.3.0", System.getProperty("flink.version"));
  }

  private void install(String version) throws Exception {
    flink = new Installation("flink", version, home);
    Files.writeString(
        home.resolve("config.yaml"),
        CONFIGURATION.replace("ENDPOINTS", flink.endpoints()).replace("HOME", home.toString()));
  }

  @AfterEach
  void stop() throws IOException {
    if (flink != null) {
      flink.close();
    }
  }

  @ParameterizedTest
  @MethodSource("versions")
  void jobCountsExactlyAcrossAKillAPauseAForcedReleaseAndTheLossOfLockstepsLeader(String version)
      throws Exception {
    install(version);
    Program first = startJobManager();
    start(TASK_MANAGER);
    flink.awaitLeader(first);
    Program second = startJobManager();
    job = submitJob();
    first.awaitWhileAlive("checkpoints", () -> count("completed") >= 3);

    // This comes first: a resumed JobManager can disconnect a TaskManager, which restarts the job.
    killLockstepsLeader(first);

    flink.awaitStandby(second);
    Program third = startJobManager("-Dhigh-availability.lockstep.ttl=3h");
    failOver(first, "KILL", second);
    flink.awaitStandby(third);
    failOver(second, "STOP", third);
    signal(second, "CONT");
    flink.awaitStandby(second);

    // The JobManager writes for its next checkpoint.
    flink.assertDeposedLeaderCannotWrite(third, () -> null);
    flink.awaitLeader(second);

    Files.createFile(home.resolve("finish"));
    second.awaitWhileAlive("end of the job", () -> page("").text("state", "").equals("FINISHED"));
    // A late message of a deposed JobManager can restart the job after it has written its result.
    assertLinesMatch(List.of("(" + Pattern.quote(TOTALS) + ")+"), List.of(result()));
    second.awaitWhileAlive(
        "clean-up", () -> flink.keys("").stream().noneMatch(key -> key.contains(job)));
    third.stop().awaitStatus();
    flink.admin.kv().put(flink.prefix + "left-over", "");
    Http.send("DELETE", URI.create(restAddress().orElseThrow() + "/cluster"), "", Program.BOUND);
    second.awaitStatus();
    assertEquals(List.of(), flink.keys(""));
    assertEquals(Optional.empty(), flink.leader());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void applicationRunsOnceAcrossAKillAndItsLastJobManagerDeletesTheKeys(String version)
      throws Exception {
    install(version);
    Program first = startApplication();
    start(TASK_MANAGER);
    flink.awaitLeader(first);
    Program second = startApplication();
    first.awaitWhileAlive("job", () -> first.output().endsWith("\n"));
    job = first.output().strip();
    first.awaitWhileAlive("checkpoints", () -> count("completed") >= 3);
    assertEquals(
        version, Installation.page(restAddress().orElseThrow() + "/config").text("flink-version"));
    flink.awaitStandby(second);
    Program third = startApplication();

    failOver(first, "KILL", second);
    flink.awaitStandby(third);
    Files.createFile(home.resolve("finish"));

    second.ok();
    third.ok();
    assertEquals(TOTALS, result());
    assertEquals(List.of(), flink.keys(""));
    assertEquals(Optional.empty(), flink.leader());
  }

  private String result() throws IOException {
    return Files.readString(home.resolve("result"));
  }

  /** Runs {@code flink run}, which finds the JobManager through the adapter. */
  private String submitJob() throws IOException, InterruptedException {
    String jar = home.resolve("job.jar").toString();
    String[] contents = {"-cfe", jar, JOB_CLASS, "-C", flink.classes.toString(), "."};
    assertEquals(
        0, ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, contents));
    Program client =
        flink.start(
            List.of("FLINK_CONF_DIR=" + home),
            List.of(
                OPEN_PACKAGE,
                "org.apache.flink.client.cli.CliFrontend",
                "run",
                "-d",
                jar,
                home.toString()));
    return client.ok().lines().toList().getLast();
  }

  private void failOver(Program leader, String signal, Program standby) throws Exception {
    long checkpoint = page("/checkpoints").get("latest").get("completed").number("id");
    long start = System.nanoTime();
    signal(leader, signal);
    flink.awaitLeader(standby);
    flink.printTime("SIG" + signal + ", next JobManager elected", start);
    standby.awaitWhileAlive("checkpoint", () -> count("completed") > 0);
    flink.printTime("SIG" + signal + ", next checkpoint", start);
    assertTrue(page("/checkpoints").get("latest").get("restored").number("id") >= checkpoint);
  }

  private void killLockstepsLeader(Program jobManager) throws Exception {
    Election.Leader leader = flink.leader().orElseThrow();
    long restores = page("/checkpoints").get("counts").number("restored");
    flink.cluster.kill(flink.cluster.leader());
    long start = System.nanoTime();
    long before = page("/checkpoints").get("counts").number("completed");
    jobManager.awaitWhileAlive("checkpoints", () -> count("completed") >= before + 2);
    flink.printTime("Lockstep's leader killed, two more checkpoints", start);

    // These take longer than the ttl, so the leadership needs a renewal from the new leader.
    long enough = before + 2 * Installation.TTL.toSeconds() + 4;
    jobManager.awaitWhileAlive("checkpoints", () -> count("completed") >= enough);
    assertEquals(Optional.of(leader), flink.leader());
    assertEquals(restores, count("restored"), "the job has restarted");
  }

  /** Returns a number of checkpoints since the present JobManager has started the job. */
  private long count(String kind) {
    return page("/checkpoints").get("counts").number(kind, 0);
  }

  private Json page(String path) {
    return restAddress()
        .map(url -> Installation.page(url + "/jobs/" + job + path))
        .orElse(Json.object());
  }

  private Optional<String> restAddress() {
    return flink
        .admin
        .kv()
        .get(flink.prefix + "addresses/rest-server")
        .map(item -> Json.parse(item.text()).text("address"));
  }

  private Program startJobManager(String... options) throws IOException {
    return start("org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint", options);
  }

  private Program startApplication() throws IOException {
    return start(
        "org.apache.flink.container.entrypoint.StandaloneApplicationClusterEntryPoint",
        // As in the manual. Otherwise a standby runs the finished application again.
        "-Dapplication-result-store.delete-on-commit=false",
        "--job-classname",
        JOB_CLASS,
        home.toString());
  }

  private Program start(String main, String... options) throws IOException {
    Stream<String> arguments =
        Stream.of(
            OPEN_PACKAGE,
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dpekko.remote.classic.startup-timeout=180s",
            "-Dpekko.actor.creation-timeout=180s",
            main,
            "--configDir",
            home.toString());
    return flink.start(List.of(), Stream.concat(arguments, Stream.of(options)).toList());
  }

  private static void signal(Program program, String name) throws Exception {
    assertEquals(0, Tools.run("sh", "-c", "kill -" + name + " " + program.pid()));
  }
}
