package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.FaultProxy;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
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

/**
 * The children of real programs do not work beside the next holder, except daemons of a lock or a
 * job.
 */
@InGroup(Group.CLIENT_FAULTS)
@ExtendWith(LockstepExtension.class)
@ParameterizedClass
@EnumSource(Runner.class)
class ChildrenIT {
  /** PostgreSQL refuses to run as root. */
  private static final String POSTGRES =
      """
      set -e
      bin=$(printf '%s\\n' /usr/lib/postgresql/*/bin | tail -n 1) user=(setpriv)
      ((EUID != 0)) || user+=(--reuid nobody --regid nogroup --clear-groups)
      chmod 777 .
      "${user[@]}" "$bin/initdb" --no-sync --locale C -A trust -U test data
      exec lockstep elect "$1" -- "${user[@]}" "$bin/postgres" -D data -h 127.0.0.1 -p "$2" -k ''
      """;

  private static final String NGINX =
      """
      echo 'pid nginx.pid; error_log stderr; events {}' > nginx.conf
      exec lockstep $2 "$1" -- /usr/sbin/nginx -e stderr -p "$PWD" -c nginx.conf -g "$3"
      """;

  private final List<ProcessHandle> toKill = new ArrayList<>();
  @Parameter private Runner runner;
  @TempDir private Path folder;
  private String endpoint;
  private String name;

  @BeforeEach
  void connect(LockstepNode node) throws IOException {
    endpoint = node.endpoint();
    name = "children/" + folder.getFileName();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @AfterEach
  void killProcessesThatAreLeft() {
    for (ProcessHandle process : toKill) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** A login shell has a new session and a new environment. */
  @ParameterizedTest
  @ValueSource(strings = {"su", "runuser"})
  void scriptOfALoginShellEndsBeforeTheRelease(String program) throws Exception {
    Tools.requireRoot();
    Tools.require(program, "util-linux");
    String script =
        """
        chmod 777 .
        echo "cd $PWD; exec 8< pipe 9> running; flock 9; cat <&8 & echo started; wait" > work
        PATH=$PATH:/usr/sbin exec lockstep lock "$1" -- "$2" -l nobody -s /bin/sh -c "sh $PWD/work"
        """;
    try (Job job = runner.shell(folder, endpoint, script, name, program).awaitOutput("started")) {
      assertTrue(job.hasProcesses());
      job.signal("TERM");
      job.assertStatus(143);
      assertFalse(job.hasProcesses());
    }
  }

  /** A backend has a session of its own, and overwrites its environment with its title. */
  @Test
  void busyBackendEndsBeforeTheReleaseAfterTheDeathOfPostgres() throws Exception {
    Tools.require("psql", "postgresql");
    String port = LocalCluster.freePorts(1).getFirst().toString();
    String query =
        """
        exec psql -X -h 127.0.0.1 -p "$1" -U test postgres -c "DO 'BEGIN
          RAISE NOTICE ''backend % works'', pg_backend_pid(); LOOP END LOOP; END'"
        """;
    try (Job job = runner.shell(folder, endpoint, POSTGRES, name, port).awaitOutput("to accept");
        Job client = Job.shell(folder, endpoint, query, port).awaitOutput("works")) {
      ProcessHandle backend = process(client.output().replaceAll("\\D", ""));
      ProcessHandle server = backend.parent().orElseThrow();
      awaitScan(job);
      server.destroyForcibly();

      job.assertStatus(137);
      assertFalse(works(backend));
    }
  }

  /** The server leaves the session and its parent, and overwrites its environment. */
  @Test
  void nginxAsADaemonKeepsTheLeadership() throws Exception {
    try (Job job = nginx("elect", "daemon on;")) {
      ProcessHandle server = nginxOf(job);
      job.awaitOutput("keeping the leadership");
      runner.run(endpoint, "elect", name, "--wait=0", "--", "true").failed(75);
      assertTrue(works(server));
      job.signal("TERM");
      job.assertStatus(143);
      assertFalse(works(server));
    }
  }

  @Test
  void nginxAsADaemonEndsIfAProcessOfTheWrapperIsKilled() throws Exception {
    try (Job job = nginx("elect", "daemon on;")) {
      ProcessHandle server = nginxOf(job);
      job.awaitOutput("keeping the leadership");
      Job.Role role = runner == Runner.SHELL ? Job.Role.GUARD : Job.Role.HOLDER;
      job.process(role).orElseThrow().destroyForcibly();
      job.assertStatus(76);
      assertFalse(works(server));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "once --period=p"})
  void nginxAsADaemonLeavesALockAndAJob(String verb) throws Exception {
    try (Job job = nginx(verb, "daemon on;")) {
      ProcessHandle server = nginxOf(job);
      job.ok();
      assertTrue(works(server));
    }
  }

  /** The helper has its own session, and under elect no id. Only SIGKILL ends it. */
  @ParameterizedTest
  @CsvSource({"elect, -i, KILL, 137", "elect, -i, TERM, 143", "lock, '', TERM, 143"})
  void orphanEndsAfterTheCommandHasDiedOfASignal(
      String verb, String environment, String signal, int status) throws Exception {
    String script =
        """
        echo 'trap "echo terminated" TERM; echo started; until /bin/cat <&8; do :; done' > helper
        exec lockstep "$2" "$1" -- bash -c 'exec 8< pipe 9> running; flock 9
          env $1 setsid /bin/sh helper &
          until [ -e go ]; do sleep 0.05; done; kill "-$0" $$' "$3" "$4"
        """;
    try (Job job =
        runner
            .shell(folder, endpoint, script, name, verb, signal, environment)
            .awaitOutput("started")) {
      Files.createFile(job.file("go"));
      job.assertStatus(status);
      assertTrue(job.output().contains("terminated"), job.output());
      assertFalse(job.hasProcesses());
      runner.run(endpoint, verb, name, "--wait=0", "--", "true").ok();
    }
  }

  @Test
  void nginxInTheForegroundKeepsTheLeadership() throws Exception {
    try (Job job = nginx("elect", "daemon off;")) {
      ProcessHandle server = nginxOf(job);
      runner.run(endpoint, "elect", name, "--wait=0", "--", "true").failed(75);
      job.signal("TERM");
      job.ok();
      assertFalse(works(server));
    }
  }

  /** SIGTERM comes after 12 to 18 s of the outage, and 5.5 s before SIGKILL. */
  @ParameterizedTest
  @ValueSource(strings = {"lock --max-hold=32s", "elect --check-interval=1s --check=./check"})
  void commandThatHangsAfterAnOutageIsStillEnded(String arguments) throws Exception {
    String script =
        """
        echo '[ ! -e sick ]' > check; chmod +x check
        exec lockstep $2 "$1" --ttl 24s -- bash -c 'exec 8< pipe 9> running; flock 9
          trap "trap \\"\\" TERM; echo hangs; cat <&8" TERM; echo started; cat <&8'
        """;
    try (FaultProxy proxy = FaultProxy.start(List.of(URI.create(endpoint)));
        Job job =
            runner.shell(
                folder, proxy.endpoints().getFirst().toString(), script, name, arguments)) {
      job.awaitOutput("started");
      proxy.silence();
      job.awaitOutput("hangs");
      proxy.heal();
      Files.createFile(job.file("sick"));
      job.assertStatus(76);
      assertTrue(job.output().contains("could not renew"), job.output());
      assertFalse(job.hasProcesses());
    }
  }

  /** Many servers fail their check while they shut down, and abort at a second SIGTERM. */
  @Test
  void failedCheckLeavesTheGraceOfAnOutageWhole() throws Exception {
    String script =
        """
        exec lockstep elect "$1" --ttl 24s --check-interval=100ms --check='[ ! -e sick ]' \\
          -- bash -c 'exec 8< pipe; trap "[ ! -e sick ] || echo aborts; : > sick" TERM
          echo started; while :; do cat <&8; done'
        """;
    try (FaultProxy proxy = FaultProxy.start(List.of(URI.create(endpoint)));
        Job job = runner.shell(folder, proxy.endpoints().getFirst().toString(), script, name)) {
      job.awaitOutput("started");
      proxy.silence();
      job.assertStatus(76);
      assertTrue(Files.exists(job.file("sick")));
      assertFalse(job.output().contains("aborts"), job.output());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "130", "137", "143"})
  void detachedChildLeavesAfterAnyExitStatus(String status) throws Exception {
    String script =
        """
        exec lockstep lock "$1" -- bash -c 'exec 8< pipe 9> running; flock 9
          env -u LOCKSTEP_RUN setsid cat <&8 & echo started
          until [ -e go ]; do sleep 0.05; done; exit "$0"' "$2"
        """;
    try (Job job = runner.shell(folder, endpoint, script, name, status).awaitOutput("started")) {
      awaitScan(job);
      Files.createFile(job.file("go"));
      job.assertStatus(Integer.parseInt(status));
      assertTrue(job.hasProcesses());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill -TERM $LAUNCHER", "kill -KILL $$"})
  void daemonThatWasStartedOnPurposeLeavesAlsoAfterASignal(String signal) throws Exception {
    String script =
        """
        LAUNCHER=$$ exec lockstep lock "$1" -- bash -c 'exec 8< pipe 9> running; flock 9
          env -u LOCKSTEP_RUN setsid --fork cat <&8; echo started
          until [ -e go ]; do sleep 0.05; done; eval "$0"; cat <&8' "$2"
        """;
    try (Job job = runner.shell(folder, endpoint, script, name, signal).awaitOutput("started")) {
      awaitScan(job);
      Files.createFile(job.file("go"));
      job.assertStatus(signal.contains("TERM") ? 143 : 137);
      assertTrue(job.hasProcesses());
    }
  }

  /**
   * The daemon hides its environment, as nginx does, and the command dies right after its start.
   */
  @Test
  void newDaemonLeavesAfterTheDeathOfTheCommand() throws Exception {
    String script =
        """
        exec lockstep lock "$1" -- bash -c 'exec 8< pipe 9> running; flock 9
          env -u LOCKSTEP_RUN setsid --fork env -i /bin/sh -c ": > runs; exec /bin/cat" <&8
          until [ -e runs ]; do sleep 0.01; done; kill -KILL $$'
        """;
    try (Job job = runner.shell(folder, endpoint, script, name)) {
      job.assertStatus(137);
      assertTrue(job.hasProcesses());
    }
  }

  /** The guard of {@code lockstep} reaps a subshell after each scan, which adds its page faults. */
  private void awaitScan(Job job) throws Exception {
    if (runner == Runner.SHELL) {
      Path stat = Path.of("/proc/" + job.process(Job.Role.GUARD).orElseThrow().pid(), "stat");
      for (int scan = 0; scan < 3; scan++) { // The first two may have begun earlier.
        String before = faultsOfChildren(stat);
        Job.until("a scan", () -> !faultsOfChildren(stat).equals(before));
      }
    }
  }

  private static String faultsOfChildren(Path stat) throws IOException {
    return Files.readString(stat).split(" ", -1)[10];
  }

  private Job nginx(String verb, String directive) throws Exception {
    Tools.require("nginx", "nginx-light");
    return runner.shell(folder, endpoint, NGINX, name, verb, directive);
  }

  private ProcessHandle nginxOf(Job job) throws IOException {
    Path file = job.file("nginx.pid");
    Job.until("nginx", () -> Files.exists(file) && Files.size(file) > 0);
    return process(Files.readString(file).strip());
  }

  private ProcessHandle process(String pid) {
    toKill.add(ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
    return toKill.getLast();
  }

  /** Java takes a zombie for alive, but finds no program for it. */
  private static boolean works(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }
}
