package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The command ends before its grant, whichever process of {@code lockstep} fails. */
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

  /** A ttl of one hour shows that the lock is released, and does not expire. */
  @ParameterizedTest
  @CsvSource({"LAUNCHER, 1h, 137", "PARENT, 1h, 76", "GUARD, 1h, 76", "JVM, 4s, 76"})
  void deathOfOneProcessKillsTheCommand(Role role, String ttl, int status) throws Exception {
    String lock = "guard/killed-" + role;
    try (Job job = holder(endpoint, lock, ttl)) {
      job.signal(role, "KILL");
      job.assertStatus(status);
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
  @Test
  void stoppedGuardStillEndsTheCommandWhenTheNetworkFails() throws Exception {
    try (FaultProxy proxy = FaultProxy.start(List.of(URI.create(endpoint)));
        Job job = holder(proxy.endpoints().getFirst().toString(), "guard/stopped", "4s")) {
      job.signal(Role.GUARD, "STOP");
      proxy.silence();
      assertNextHolderFindsNoProcess("guard/stopped", job);
      proxy.heal();
      job.assertStatus(76);
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @EnumSource(names = {"LAUNCHER", "PARENT", "GUARD"})
  void stoppedProcessDoesNotKeepTheLockAfterTheCommand(Role role) throws Exception {
    try (Job job = holder(endpoint, "guard/finished", "1h")) {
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
        Job job = holder(endpoint, "guard/work", "5s");
        Job trace = trace(job.process(Role.GUARD).orElseThrow())) {
      ProcessHandle jvm = job.process(Role.JVM).orElseThrow();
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
    try (Job job = holder(endpoint, "guard/no-fork", "4s", "echo started; cat <&8");
        Job limit = failForks(job.process(Role.GUARD).orElseThrow())) {
      Job.until("a failed fork", () -> Files.readString(limit.file("trace")).contains("EAGAIN"));
      ProcessHandle jvm = job.process(Role.JVM).orElseThrow();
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

  /** The JVM must continue the guard, wait for the end of a grace, and release. */
  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void endingACommandNeedsNoNewThreadProcessOrFile() throws Exception {
    String script = "(trap '' TERM; echo started; cat <&8) & wait";
    try (Job job = holder(endpoint, "guard/exhausted", "1h", script)) {
      ProcessHandle jvm = job.process(Role.JVM).orElseThrow();
      try (Job files = Job.shell(folder, endpoint, "prlimit --nofile=3: --pid " + jvm.pid());
          Job forks = failForks(jvm)) {
        files.ok();
        job.signal(Role.GUARD, "STOP");
        job.signal("TERM");
        job.assertStatus(143);
        assertEquals("started\n", job.output());
        forks.awaitStatus();
      }
      assertNextHolderFindsNoProcess("guard/exhausted", job);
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

  private Job holder(String endpoints, String lock, String ttl) throws Exception {
    return holder(endpoints, lock, ttl, STUBBORN);
  }

  private Job holder(String endpoints, String lock, String ttl, String script) throws Exception {
    return new Job(folder, endpoints, script, "lock", lock, "--ttl", ttl).awaitOutput("started");
  }

  private void assertNextHolderFindsNoProcess(String lock, Job former) {
    List<String> words = new ArrayList<>(List.of("lock", lock, "--wait=2m", "--"));
    words.addAll(former.probe());
    CliRun.ofProcess(endpoint, words.toArray(String[]::new)).ok();
  }
}
