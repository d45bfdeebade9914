package io.lockstep.system.clients.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.lockstep.client.Json;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs a standalone cluster of Spark, with SummingApplication of the module {@code clients/spark}.
 */
@Isolated("Spark fills both processors")
class SparkIT {
  private static final String CONFIGURATION =
      """
      spark.deploy.recoveryMode=CUSTOM
      spark.deploy.recoveryMode.factory=io.lockstep.spark.LockstepRecoveryModeFactory
      spark.deploy.lockstep.endpoints=ENDPOINTS
      spark.deploy.lockstep.clusterId=shop
      spark.deploy.lockstep.certs=HOME/certs
      spark.deploy.lockstep.authTokenFile=HOME/token
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path home;

  private Installation spark;

  private record Master(Program program, int port, int uiPort, int restPort) {
    Json state() {
      return Installation.page("http://127.0.0.1:" + uiPort + "/json/");
    }

    List<String> list(String kind) {
      return state().list(kind).stream()
          .map(item -> item.text("state") + " " + item.text("id"))
          .toList();
    }

    /** Returns the HTTP status. The driver never starts, because no worker has two cores. */
    int submitDriver(String argument) {
      String request =
          """
          {"action": "CreateSubmissionRequest", "clientSparkVersion": "4", "mainClass": "Main",
           "appResource": "file:/main.jar", "appArgs": ["%s"], "environmentVariables": {},
           "sparkProperties": {"spark.app.name": "waiting", "spark.driver.cores": "2",
                               "spark.driver.supervise": "true"}}
          """
              .formatted(argument);
      URI url = URI.create("http://127.0.0.1:" + restPort + "/v1/submissions/create");
      return Http.send("POST", url, request, Program.BOUND).status();
    }
  }

  @BeforeEach
  void install() throws Exception {
    spark = new Installation("spark", System.getProperty("spark.version"), home);
    Files.writeString(
        Files.createDirectory(home.resolve("conf")).resolve("spark-defaults.conf"),
        CONFIGURATION.replace("ENDPOINTS", spark.endpoints()).replace("HOME", home.toString()));
  }

  @AfterEach
  void stop() throws IOException {
    if (spark != null) {
      spark.close();
    }
  }

  @Test
  void applicationKeepsItsExecutorInAFailoverAndADeposedMasterCannotWrite() throws Exception {
    Master first = startMaster(Installation.TTL);
    spark.awaitLeader(first.program);
    Master second = startMaster(Duration.ofHours(3));
    String url = "spark://127.0.0.1:" + first.port + ",127.0.0.1:" + second.port;
    startWorker(url);
    spark.awaitStandby(second.program);
    first.program.awaitWhileAlive("worker", () -> !first.list("workers").isEmpty());
    Program application =
        start(
            "-Dspark.master=" + url,
            "-Dspark.ui.enabled=false",
            "-Dspark.executor.extraClassPath=" + spark.classes,
            "-Dspark.executor.extraJavaOptions=-XX:TieredStopAtLevel=1",
            "io.lockstep.spark.SummingApplication");
    application.awaitWhileAlive("registration", () -> !spark.keys("app_").isEmpty());
    awaitJobs(application);
    assertEquals("STANDBY", second.state().text("status"));
    assertEquals(500, first.submitDriver("x".repeat(600_000)));
    first.program.awaitWhileAlive(
        "reason", () -> first.program.errors().contains("too large for a value in Lockstep"));
    assertEquals(200, first.submitDriver("small"));
    List<String> drivers = first.list("activedrivers");
    List<String> workers = first.list("workers");
    List<String> applications = first.list("activeapps");
    assertLinesMatch(List.of("SUBMITTED driver-.*"), drivers);
    assertLinesMatch(List.of("ALIVE worker-.*"), workers);
    assertLinesMatch(List.of("RUNNING app-.*"), applications);

    long start = System.nanoTime();
    first.program.close();
    awaitJobs(application);
    spark.awaitLeader(second.program);
    spark.printTime("SIGKILL, next master elected", start);
    second.program.awaitWhileAlive(
        "recovery", () -> second.state().text("status", "").equals("ALIVE"));
    spark.printTime("SIGKILL, recovery complete", start);

    assertEquals(workers, second.list("workers"));
    assertEquals(applications, second.list("activeapps"));
    // Spark submits a recovered driver again if no worker runs it.
    assertEquals(
        List.of(drivers.getFirst().replace("SUBMITTED", "RELAUNCHING")),
        second.list("completeddrivers"));
    assertLinesMatch(List.of("SUBMITTED driver-.*"), second.list("activedrivers"));
    awaitJobs(application);
    Files.createFile(home.resolve("finish"));
    assertLinesMatch(List.of("6 from \\d+"), application.ok().lines().distinct().toList());
    second.program.awaitWhileAlive("clean-up", () -> spark.keys("app_").isEmpty());

    spark.assertDeposedLeaderCannotWrite(second.program, () -> startWorker(url));
    assertEquals(0, second.program.awaitStatus());
  }

  private Program startWorker(String url) throws IOException {
    return start(
        "org.apache.spark.deploy.worker.Worker",
        "--cores",
        "1",
        "--memory",
        "1g",
        "--webui-port",
        "0",
        url);
  }

  private static void awaitJobs(Program application) throws IOException {
    long before = application.output().lines().count();
    application.awaitWhileAlive("jobs", () -> application.output().lines().count() >= before + 2);
  }

  private Master startMaster(Duration ttl) throws IOException {
    List<Integer> ports = LocalCluster.freePorts(3);
    Program program =
        start(
            "-Dspark.deploy.lockstep.ttl=" + ttl.toSeconds() + "s",
            "-Dspark.master.rest.port=" + ports.get(2),
            "org.apache.spark.deploy.master.Master",
            "--port",
            ports.get(0).toString(),
            "--webui-port",
            ports.get(1).toString());
    return new Master(program, ports.get(0), ports.get(1), ports.get(2));
  }

  private Program start(String... arguments) throws IOException {
    return spark.start(
        List.of(
            "SPARK_HOME=" + home,
            "SPARK_SCALA_VERSION=2.13",
            "SPARK_LOCAL_IP=127.0.0.1",
            "SPARK_LOCAL_HOSTNAME=127.0.0.1",
            "JDK_JAVA_OPTIONS=--add-opens=java.base/sun.nio.ch=ALL-UNNAMED"
                + " --add-opens=java.base/java.nio=ALL-UNNAMED"),
        List.of(arguments));
  }
}
