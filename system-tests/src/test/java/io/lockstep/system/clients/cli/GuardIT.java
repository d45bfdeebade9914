package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.conformance.FaultProxy;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.clients.cli.Job.Role;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The command ends before its grant, whichever process of either program fails. */
@ExtendWith(LockstepExtension.class)
class GuardIT {
  private static final String STUBBORN =
      "trap '' TERM; (setsid cat <&8 &); setsid cat <&8 & echo started; cat <&8";
  private static final int BYSTANDERS = 100;

  @TempDir private Path folder;
  private String endpoint;

  @BeforeEach
  void connect(LockstepNode node) {
    endpoint = node.endpoint();
  }

  static Stream<Arguments> processes() {
    return Stream.of(Runner.values())
        .flatMap(runner -> runner.roles().stream().map(role -> Arguments.of(runner, role)));
  }

  /** A ttl of one hour shows that the lock is released, and does not expire. */
  @ParameterizedTest
  @MethodSource("processes")
  void deathOfOneProcessKillsTheCommand(Runner runner, Role role) throws Exception {
    String lock = "guard/killed-" + role;
    try (Job job = holder(runner, endpoint, lock, role == Role.HOLDER ? "4s" : "1h")) {
      job.signal(role, "KILL");
      job.assertStatus(role == Role.LAUNCHER ? 137 : 76);
      assertTrue(role == Role.LAUNCHER || !job.hasProcesses());
      assertNextHolderFindsNoProcess(lock, job);
    }
  }

  /** After the death of the guard, the JVM must start another one. */
  @ParameterizedTest
  @EnumSource(names = {"LAUNCHER", "GUARD"})
  void commandIsKilledAfterAnUpgradeHasRemovedTheInstallation(Role role) throws Exception {
    // No class cache can be created in that folder, so each class comes from a removed jar.
    String script =
        """
        mkdir -p home/lib; cp -r "$1/bin" home; cp -r "$1/clients/cli/target/lib" home/lib/cli
        LOCKSTEP_CACHE=/dev/null/none exec home/bin/lockstep lock "$2" --ttl 1h -- bash -c "$3"
        """;
    String lock = "guard/removed-" + role;
    String command = "exec 8< pipe 9> running; flock 9; rm -r home; " + STUBBORN;
    try (Job job = Job.shell(folder, endpoint, script, Job.HOME.toString(), lock, command)) {
      job.awaitOutput("started").signal(role, "KILL");
      job.assertStatus(role == Role.GUARD ? 76 : 137);
      assertNextHolderFindsNoProcess(lock, job);
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @MethodSource("processes")
  void stoppedProcessStillEndsTheCommandWhenTheNetworkFails(Runner runner, Role role)
      throws Exception {
    try (FaultProxy proxy = FaultProxy.start(List.of(URI.create(endpoint)));
        Job job = holder(runner, proxy.endpoints().getFirst().toString(), "guard/stopped", "4s")) {
      ProcessHandle stopped = job.process(role).orElseThrow();
      Job.signal(stopped, "STOP");
      proxy.silence();
      assertNextHolderFindsNoProcess("guard/stopped", job);
      proxy.heal();
      Job.signal(stopped, "CONT");
      job.assertStatus(76);
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @CsvSource({
    "SHELL, LAUNCHER",
    "SHELL, PARENT",
    "SHELL, GUARD",
    "STATIC, LAUNCHER",
    "STATIC, HOLDER"
  })
  void stoppedProcessDoesNotKeepTheLockAfterTheCommand(Runner runner, Role role) throws Exception {
    try (Job job = holder(runner, endpoint, "guard/finished", "1h")) {
      job.signal(role, "STOP");
      job.finish();
      assertNextHolderFindsNoProcess("guard/finished", job);
      Job.signal(job.client().toHandle(), "CONT");
      job.assertStatus(0);
    }
  }

  /**
   * The guard reads no process that is older than the command, unless the ids have wrapped around
   * and pass it. Two scans then read its two files.
   */
  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void workOfTheGuardDoesNotGrowWithTheProcessesOfTheHost() throws Exception {
    String sleepers = "for i in $(seq $1); do cat <&8 & done 8< pipe; echo started; wait";
    try (Job others =
            Job.shell(folder, endpoint, sleepers, "" + BYSTANDERS).awaitOutput("started");
        Job job = holder(Runner.SHELL, endpoint, "guard/work", "5s");
        Job trace = trace(job.process(Role.GUARD).orElseThrow())) {
      ProcessHandle jvm = job.process(Role.HOLDER).orElseThrow();
      Job.signal(jvm, "STOP");
      trace.awaitStatus();
      assertFalse(job.hasProcesses());
      Job.signal(jvm, "CONT");
      job.assertStatus(76);

      Set<String> pids =
          others.client().children().map(p -> "" + p.pid()).collect(Collectors.toSet());
      assertEquals(BYSTANDERS, pids.size());
      List<String> read = processesIn(Files.readString(trace.file("trace")));
      assertFalse(read.isEmpty());
      long count = read.stream().filter(pids::contains).count();
      assertTrue(count <= 4 * BYSTANDERS, count + " files of other processes were read");
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void guardThatCannotForkStillEndsTheCommand() throws Exception {
    try (Job job = holder(Runner.SHELL, endpoint, "guard/no-fork", "4s", "echo started; cat <&8");
        Job limit = failForks(job.process(Role.GUARD).orElseThrow())) {
      Job.until("a failed fork", () -> Files.readString(limit.file("trace")).contains("EAGAIN"));
      ProcessHandle jvm = job.process(Role.HOLDER).orElseThrow();
      Job.signal(jvm, "STOP");
      try {
        assertNextHolderFindsNoProcess("guard/no-fork", job);
      } finally {
        limit.signal("TERM");
        limit.awaitStatus();
        Job.signal(jvm, "CONT");
      }
      job.assertStatus(76);
    }
  }

  /** A stopped process must continue. The holder must wait for the end of a grace, and release. */
  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @CsvSource({"SHELL, GUARD", "STATIC, HOLDER"})
  void endingACommandNeedsNoNewThreadProcessOrFile(Runner runner, Role stopped) throws Exception {
    String script = "(trap '' TERM; echo started; cat <&8) & wait";
    try (Job job = holder(runner, endpoint, "guard/exhausted", "1h", script)) {
      ProcessHandle jvm = job.process(Role.HOLDER).orElseThrow();
      try (Job files = Job.shell(folder, endpoint, "prlimit --nofile=3: --pid " + jvm.pid());
          Job forks = failForks(jvm)) {
        files.ok();
        job.signal(stopped, "STOP");
        job.signal("TERM");
        job.assertStatus(143);
        assertEquals("started\n", job.output());
        forks.awaitStatus();
      }
      assertNextHolderFindsNoProcess("guard/exhausted", job);
    }
  }

  /** SIGCONT does not help a holder that hangs in a system call. */
  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @EnumSource
  void commandEndsWhileItsHolderHangs(Runner runner) throws Exception {
    String script = "exec strace -f -e inject=all:delay_enter=600s -o trace -p $1";
    try (Job job = holder(runner, endpoint, "guard/hung", "4s")) {
      String pid = "" + job.process(Role.HOLDER).orElseThrow().pid();
      try (Job _ = Job.shell(folder, endpoint, script, pid).awaitOutput("attached")) {
        assertNextHolderFindsNoProcess("guard/hung", job);
      }
      job.assertStatus(76);
    }
  }

  @ParameterizedTest
  @CsvSource({"LAUNCHER, 137", "HOLDER, 76"})
  void staticProgramFindsTheProcessesWithoutProc(Role role, int status) throws Exception {
    try (Job probe = Job.shell(folder, endpoint, "unshare --mount true")) {
      assumeTrue(probe.awaitStatus() == 0, "needs the permission to create namespaces");
    }
    String script =
        """
        exec unshare --mount sh -c 'mount -t tmpfs none /proc; exec "$@"' sh \
          lockstep lock guard/no-proc --ttl 8s -- bash -c "exec 8< pipe 9> running; flock 9; $1"
        """;
    try (Job job = Runner.STATIC.shell(folder, endpoint, script, STUBBORN).awaitOutput("started")) {
      // Only /proc gives the holder its name.
      ProcessHandle holder = job.client().children().findFirst().orElseThrow();
      Job.signal(role == Role.HOLDER ? holder : job.client().toHandle(), "KILL");
      job.assertStatus(status);
      assertNextHolderFindsNoProcess("guard/no-proc", job);
    }
  }

  /** The wrapper has left the session, and /proc hides it because it is not dumpable. */
  @Test
  void staticProgramKeepsTheLockForTheChildOfAHiddenWrapper() throws Exception {
    try (Job probe = Job.shell(folder, endpoint, "unshare --mount true")) {
      assumeTrue(probe.awaitStatus() == 0, "needs the permission to create namespaces");
    }
    String script =
        """
        exec unshare --mount sh -c 'mount -t proc -o hidepid=2,gid=1 proc /proc; exec "$@"' sh \
          setpriv --bounding-set=-sys_ptrace lockstep lock guard/hidden -- \
          sh -c 'setsid --fork python3 -c "$0"; until [ -e hidden ]; do sleep 0.1; done' "$1"
        """;
    String wrapper =
        """
        import ctypes, subprocess
        PR_SET_DUMPABLE = 4
        ctypes.CDLL(None).prctl(PR_SET_DUMPABLE, 0)
        subprocess.run("touch hidden; sleep 3; touch done", shell=True)
        """;
    try (Job job = Runner.STATIC.shell(folder, endpoint, script, wrapper)) {
      job.assertStatus(0);
      assertTrue(Files.exists(job.file("done")), "the lock has outlasted the child");
    }
  }

  /** A process substitution of the caller is a child of the launcher. */
  @ParameterizedTest
  @EnumSource
  void earlierChildOfTheCallerSurvivesTheDeathOfTheHolder(Runner runner) throws Exception {
    String script =
        """
        exec > >(setsid sh -c 'cat; echo survived')
        exec lockstep lock "$1" -- sh -c 'echo started; cat pipe'
        """;
    try (Job job = runner.shell(folder, endpoint, script, "guard/child-" + runner)) {
      job.awaitOutput("started").signal(Role.HOLDER, "KILL");
      job.assertStatus(76);
      Job.until("the end of the earlier child", () -> job.output().contains("survived"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void workerWithTheIdEndsAlthoughItsParentHasLeft(Runner runner) throws Exception {
    String script =
        """
        env -u LOCKSTEP_RUN setsid --fork bash -c \
          'LOCKSTEP_RUN=$0 sh -c "echo started; exec cat" <&8 & exec 9>&-; wait' "$LOCKSTEP_RUN"
        until grep -q started output; do sleep 0.05; done
        """;
    try (Job job = holder(runner, endpoint, "guard/worker", "1h", script)) {
      job.awaitOutput("keeping the lock").signal("KILL");
      assertNextHolderFindsNoProcess("guard/worker", job);
    }
  }

  /** The warning of the first check and the notice of the wait cannot be written. */
  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void fullPipeForMessagesBlocksNeitherTheStartNorTheGuard() throws Exception {
    String script =
        """
        mkfifo full; exec 7<> full
        dd if=/dev/zero of=full bs=1 oflag=nonblock 2> /dev/null
        exec lockstep elect guard/full --check 'echo checked >> output; false' \
          --check-interval 1ms --check-failures 1000000 \
          -- bash -c "exec 8< pipe 9> running; flock 9; $1" 2>&7 >> output
        """;
    try (Job leader =
            Runner.STATIC
                .job(folder, endpoint, "echo started; sleep 3", "elect", "guard/full")
                .awaitOutput("started");
        Job job = Runner.STATIC.shell(folder, endpoint, script, STUBBORN)) {
      leader.assertStatus(0);
      job.awaitOutput("started").awaitOutput("checked\nchecked").signal(Role.HOLDER, "KILL");
      job.assertStatus(76);
      assertFalse(job.hasProcesses());
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @EnumSource
  void launcherThatContinuesAfterItsDeadlineSparesADaemonThatHasLeft(Runner runner)
      throws Exception {
    String script =
        "echo started; until [ -e go ]; do sleep 0.05; done;"
            + " env -u LOCKSTEP_RUN setsid --fork cat <&8";
    try (Job job = holder(runner, endpoint, "guard/spared", "8s", script)) {
      job.signal("STOP");
      Files.createFile(job.file("go"));
      // The next holder outlasts the deadline.
      runner.run(endpoint, "lock guard/spared --wait=2m -- sleep 8".split(" ")).ok();
      job.signal("CONT");
      job.assertStatus(0);
      assertTrue(job.hasProcesses());
    }
  }

  /** Acts like a limit of processes, which would not apply to root. */
  private Job failForks(ProcessHandle process) throws Exception {
    String script =
        "calls='/^(clone3?|v?fork)$';"
            + " exec strace -f -e trace=$calls -e inject=$calls:error=EAGAIN -o trace -p $1";
    return Job.shell(folder, endpoint, script, "" + process.pid()).awaitOutput("attached");
  }

  private Job trace(ProcessHandle process) throws Exception {
    String script = "exec strace -f -e trace=open,openat -o trace -p $1";
    return Job.shell(folder, endpoint, script, "" + process.pid()).awaitOutput("attached");
  }

  private static List<String> processesIn(String trace) {
    return Pattern.compile("\"/proc/(\\d+)/")
        .matcher(trace)
        .results()
        .map(m -> m.group(1))
        .toList();
  }

  private Job holder(Runner runner, String endpoints, String lock, String ttl) throws Exception {
    return holder(runner, endpoints, lock, ttl, STUBBORN);
  }

  private Job holder(Runner runner, String endpoints, String lock, String ttl, String script)
      throws Exception {
    return runner.job(folder, endpoints, script, "lock", lock, "--ttl", ttl).awaitOutput("started");
  }

  private void assertNextHolderFindsNoProcess(String lock, Job former) {
    List<String> words = new ArrayList<>(List.of("lock", lock, "--wait=2m", "--"));
    words.addAll(former.probe());
    CliRun.ofProcess(endpoint, words.toArray(String[]::new)).ok();
  }
}
