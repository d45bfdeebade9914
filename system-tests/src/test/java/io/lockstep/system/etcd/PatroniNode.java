package io.lockstep.system.etcd;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** A PostgreSQL server with Debian's Patroni. Both run as the user {@code postgres}. */
final class PatroniNode {
  static final String SCOPE = "demo";

  /** How often to ask Patroni for its role. Each request also queries the server. */
  static final Duration LOOK = Duration.ofMillis(200);

  private static final String USER = "postgres";
  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

  final String name;
  final int port;
  private final int restPort;
  private final Path home;
  private final Path data;
  private final Path configuration;
  private final Path log;
  private Process patroni;

  /**
   * Creates the configuration below {@code directory}, which belongs to {@code postgres}.
   *
   * @param etcd how Patroni connects to Lockstep
   */
  PatroniNode(String name, String etcd, Path directory) throws IOException {
    this.name = name;
    this.home = directory;
    List<Integer> ports = LocalCluster.freePorts(2);
    this.port = ports.getFirst();
    this.restPort = ports.getLast();
    this.data = directory.resolve(name);
    this.configuration = directory.resolve(name + ".yml");
    this.log = directory.resolve(name + ".log");
    Files.writeString(configuration, text(PatroniTimes.BOOTSTRAP, etcd));
  }

  /** Skips the test if a required program is missing. */
  static void requireAll() throws IOException {
    Tools.requireRoot();
    Tools.require("setpriv", "util-linux");
    Tools.require("patroni", "patroni");
    Tools.require("psql", "postgresql");
    if (programs().isEmpty()) {
      Tools.skip("needs a server of PostgreSQL (Debian package postgresql)");
    }
  }

  /** Makes the user that runs Patroni the owner of the directory. */
  static Path given(Path directory) throws IOException, InterruptedException {
    Path given = Files.createDirectories(directory.resolve("postgres"));
    Tools.run("chmod", "711", directory.toString());
    Tools.run("chown", USER + ":" + USER, given.toString());
    return given;
  }

  private static Optional<Path> programs() throws IOException {
    if (!Files.isDirectory(VERSIONS)) {
      return Optional.empty();
    }
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("postgres")))
          .max(Path::compareTo);
    }
  }

  private String text(PatroniTimes times, String etcd) throws IOException {
    return """
    scope: %s
    name: %s
    restapi: {listen: '127.0.0.1:%d', connect_address: '127.0.0.1:%d'}
    etcd3: {%s}
    bootstrap:
      dcs:
        ttl: %d
        loop_wait: %d
        retry_timeout: %d
        synchronous_mode: true
        postgresql:
          use_pg_rewind: true
          # A standby asks for its slot before the new primary has it, and else waits for 5 s.
          parameters: {wal_keep_size: 64MB, wal_retrieve_retry_interval: 200ms}
      initdb: [{encoding: UTF8}, data-checksums, no-sync]
      pg_hba:
      - local all all trust
      - host all all 127.0.0.1/32 trust
      - host replication all 127.0.0.1/32 trust
    postgresql:
      listen: 127.0.0.1:%d
      connect_address: 127.0.0.1:%d
      data_dir: %s
      bin_dir: %s
      pgpass: %s
      basebackup: [{checkpoint: fast}, no-sync]
      authentication:
        superuser: {username: postgres, password: p}
        replication: {username: rep, password: r}
      parameters: {unix_socket_directories: '', shared_buffers: 16MB}
    """
        .formatted(
            SCOPE,
            name,
            restPort,
            restPort,
            etcd,
            times.ttl(),
            times.loopWait(),
            times.retryTimeout(),
            port,
            port,
            data,
            programs().orElseThrow(),
            home.resolve(name + ".pgpass"));
  }

  /** Starts Patroni, which starts its server. */
  void start() throws IOException {
    patroni = command("patroni", configuration.toString()).start();
  }

  /** Transfers the primary role. */
  void switchover(PatroniNode to) throws IOException, InterruptedException {
    patronictl("switchover", "--master", name, "--candidate", to.name);
  }

  /** Changes the timing settings of all servers. */
  void configure(PatroniTimes times) throws IOException, InterruptedException {
    patronictl(
        "edit-config",
        "--quiet",
        "--set=ttl=" + times.ttl(),
        "--set=loop_wait=" + times.loopWait(),
        "--set=retry_timeout=" + times.retryTimeout());
  }

  private void patronictl(String action, String... options)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        command("patronictl", "-c", configuration.toString(), action, SCOPE, "--force");
    builder.command().addAll(List.of(options));
    Process tool = builder.start();
    if (!tool.waitFor(60, TimeUnit.SECONDS) || tool.exitValue() != 0) {
      tool.destroyForcibly();
      throw new AssertionError("patronictl " + action + " failed\n" + logTail());
    }
  }

  private ProcessBuilder command(String... program) {
    List<String> words =
        new ArrayList<>(
            List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--init-groups", "--"));
    words.addAll(List.of(program));
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().keySet().retainAll(List.of("PATH", "LANG"));
    builder.environment().put("HOME", home.toString());
    builder.directory(home.toFile());
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    return builder;
  }

  /** Kills Patroni, its server and all their children with {@code kill -9}. */
  void kill9() throws IOException {
    List<ProcessHandle> all = processes();
    all.forEach(ProcessHandle::destroyForcibly);
    Awaitility.await(name + " is dead")
        .atMost(Duration.ofSeconds(10))
        .pollInterval(Duration.ofMillis(10))
        .until(() -> all.stream().noneMatch(ProcessHandle::isAlive));
  }

  private List<ProcessHandle> processes() throws IOException {
    List<ProcessHandle> all = new ArrayList<>();
    Path pidFile = data.resolve("postmaster.pid");
    if (Files.exists(pidFile)) {
      long pid = Long.parseLong(Files.readAllLines(pidFile).getFirst().strip());
      // The pid file outlives its process, and another process may have that pid by now.
      ProcessHandle.of(pid)
          .filter(one -> one.info().command().orElse("").endsWith("/postgres"))
          .ifPresent(server -> {
            all.add(server);
            server.descendants().forEach(all::add);
          });
    }
    if (patroni != null) {
      patroni.toHandle().descendants().forEach(all::add);
      all.add(patroni.toHandle());
    }
    return all;
  }

  /** Waits until Patroni reports this role. */
  void await(String role, Duration atMost) {
    try {
      Awaitility.await(name + " is " + role)
          .atMost(atMost)
          .pollInterval(LOOK)
          .until(() -> is(role));
    } catch (ConditionTimeoutException late) {
      throw new AssertionError(late.getMessage() + "\n" + logTail(), late);
    }
  }

  /** Whether Patroni reports this role: {@code primary} or {@code synchronous}. */
  boolean is(String role) {
    URI uri = URI.create("http://127.0.0.1:" + restPort + "/" + role);
    return Http.get(uri, Duration.ofSeconds(1)).status() == 200;
  }

  String logTail() {
    try {
      List<String> lines =
          Files.readAllLines(log, StandardCharsets.UTF_8).stream()
              .filter(line -> !line.contains("INSERT") && !line.contains("read-only"))
              .toList();
      List<String> last = lines.subList(Math.max(0, lines.size() - 40), lines.size());
      return "--- " + name + "\n" + String.join("\n", last);
    } catch (IOException unreadable) {
      return "(no log: " + unreadable.getMessage() + ")";
    }
  }
}
