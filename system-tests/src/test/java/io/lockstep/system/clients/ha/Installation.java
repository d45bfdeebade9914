package io.lockstep.system.clients.ha;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.client.AccessControl;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Consistency;
import io.lockstep.client.Election;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lockstep;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.ManualRoles;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/**
 * Flink or Spark with the adapter's jar, its processes, and three nodes with TLS. The system has a
 * token with only the permissions that the manual names.
 */
final class Installation implements AutoCloseable {
  static final Duration TTL = Duration.ofSeconds(15);
  private static final Path TOP = Path.of(System.getProperty("lockstep.home")).toAbsolutePath();

  final Cluster cluster;
  final Lockstep admin;
  final String prefix;

  /** The folder with the classes of the job. */
  final Path classes;

  private final String system;
  private final Path home;
  private final Path java = Program.java17();
  private final List<Program> programs = new ArrayList<>();

  Installation(String system, String version, Path home) throws IOException, InterruptedException {
    this.system = system;
    this.home = home;
    prefix = system + "/shop/";
    classes = TOP.resolve("clients/" + system + "/target/test-classes");
    linkJars(version);
    cluster = ClientCluster.startClosed(home, 3);
    admin =
        Lockstep.builder()
            .environment(Map.of())
            .endpoints(endpoints())
            .certificates(home.resolve("n1"))
            .timeout(Program.BOUND)
            .withoutLogging()
            .build();
    createUser();
  }

  private void linkJars(String version) throws IOException, InterruptedException {
    List<String> maven =
        List.of(
            System.getProperty("lockstep.mavenHome") + "/bin/mvn",
            "-B",
            "-q",
            "--file=" + TOP.resolve("system-tests/src/test/resources/" + system + "/pom.xml"),
            "-Dmaven.repo.local=" + System.getProperty("lockstep.mavenRepository"),
            "-Dsystem.version=" + version,
            "-Dmdep.outputFile=" + home.resolve("classpath"),
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath");
    assertEquals(
        0,
        new ProcessBuilder(maven)
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("maven.log").toFile())
            .start()
            .waitFor(),
        Files.readString(home.resolve("maven.log")));
    String name = "lockstep-" + system + "-" + System.getProperty("lockstep.version") + ".jar";
    Path jars = Files.createDirectory(home.resolve("jars"));
    Files.copy(classes.resolveSibling(name), jars.resolve(name));
    for (String jar : Files.readString(home.resolve("classpath")).split(":", -1)) {
      Files.createSymbolicLink(jars.resolve(Path.of(jar).getFileName()), Path.of(jar));
    }
  }

  /** Writes the file {@code token} and the folder {@code certs}. */
  private void createUser() throws IOException, InterruptedException {
    ManualRoles.create("run-" + system + ".md", home, home.resolve("nodes/n1"));
    AccessControl access = admin.admin().access();
    access.putUser("alice", List.of("root"));
    Files.writeString(home.resolve("token"), access.newToken(system).issue().secret());
    Files.copy(
        home.resolve("n1/ca.crt"), Files.createDirectory(home.resolve("certs")).resolve("ca.crt"));
  }

  String endpoints() {
    return cluster.endpoints().stream().map(URI::toString).collect(joining(","));
  }

  /** Starts a JVM with only these environment variables. */
  Program start(List<String> variables, List<String> arguments) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("-i", "PATH=/usr/bin:/bin", "JAVA_HOME=" + java));
    command.addAll(variables);
    command.addAll(List.of(java + "/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(
        List.of("-Xmx600m", "-Djava.io.tmpdir=" + home, "-cp", home + "/jars/*:" + classes));
    command.addAll(arguments);
    programs.add(new Program(home, Path.of("/usr/bin/env"), command));
    return programs.getLast();
  }

  Optional<Election.Leader> leader() {
    return admin.election(prefix + "leader").leader();
  }

  void awaitLeader(Program program) {
    program.awaitWhileAlive(
        "election",
        () -> leader().filter(each -> each.owner().startsWith(program.pid() + "@")).isPresent());
  }

  void awaitStandby(Program program) {
    program.awaitWhileAlive("waiting candidate", () -> waitingCandidates() == 1);
  }

  /**
   * Takes the leadership from a process, and checks that Lockstep refuses its next write. The
   * process needs a ttl of hours, so that no renewal warns it. The test leads meanwhile, so that no
   * standby changes a key.
   */
  void assertDeposedLeaderCannotWrite(Program leader, Callable<?> causeWrite) throws Exception {
    awaitLeader(leader);
    assertFalse(leader.errors().contains("stale-token"));
    long standbys = waitingCandidates();
    Election election = admin.election(prefix + "leader").priority(1).ttl(Duration.ofHours(1));
    FutureTask<Leadership> campaign = new FutureTask<>(() -> election.campaign(Program.BOUND));
    Thread.startVirtualThread(campaign);
    leader.awaitWhileAlive("successor", () -> waitingCandidates() > standbys);

    admin
        .http()
        .call(
            ApiRequest.delete("/v1/elections/" + prefix + "leader")
                .query("force", true)
                .query("reason", "test"));

    try (Leadership successor = campaign.get()) {
      causeWrite.call();
      leader.awaitWhileAlive("refused write", () -> leader.errors().contains("stale-token"));
      Program.until(
          "the process exits or campaigns again",
          () -> !leader.isAlive() || waitingCandidates() > standbys);
      // A token is the revision of its grant.
      List<KeyValue> atElection = durableKeys(Consistency.atRevision(successor.token()));
      assertFalse(atElection.isEmpty());
      assertEquals(atElection, durableKeys(Consistency.linearizable()));
    }
  }

  /** Omits the keys that end with a leader's lease. */
  private List<KeyValue> durableKeys(Consistency consistency) {
    return admin.kv().withConsistency(consistency).list(prefix).stream()
        .filter(item -> item.lease().isEmpty())
        .toList();
  }

  private long waitingCandidates() {
    return admin.admin().elections(prefix).mapToLong(each -> each.candidates()).sum();
  }

  List<String> keys(String part) {
    return admin.kv().list(prefix + part).stream().map(item -> item.key().text()).toList();
  }

  /** Returns a page of the system's own API, or an empty object while there is none. */
  static Json page(String url) {
    Http.Answer answer = Http.get(URI.create(url), Duration.ofSeconds(30));
    return answer.status() == 200 && answer.body().startsWith("{")
        ? Json.parse(answer.body())
        : Json.object();
  }

  void printTime(String event, long startNanos) {
    System.out.printf(
        "%s, ttl %d s: %s after %.1f s%n",
        system, TTL.toSeconds(), event, (System.nanoTime() - startNanos) / 1e9);
  }

  @Override
  public void close() throws IOException {
    for (Program program : programs.reversed()) {
      List<ProcessHandle> children =
          ProcessHandle.of(program.pid()).filter(_ -> program.isAlive()).stream()
              .flatMap(ProcessHandle::descendants)
              .toList();
      program.close();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    admin.close();
    cluster.close();
    Folders.delete(home.resolve("jars")); // JUnit warns about each link that it deletes
  }
}
