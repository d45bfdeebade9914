package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code lockstep shard} ends the processes of each shard before the shard moves. */
@ExtendWith(LockstepExtension.class)
class ShardWorkerIT {
  /** All processes of a shard inherit a lock on a file, so the kernel detects an overlap. */
  private static final String EXCLUSIVE =
      "exec 8< pipe 9> ../running-$LOCKSTEP_SHARD; flock -n 9 || touch ../overlap; ";

  private static final String PLAIN = "echo started $LOCKSTEP_SHARD; cat <&8";

  /** Starts a child in each place where a child can hide. */
  private static final String CHILDREN =
      "(env -i cat <&8 &); (set -m; env -i cat <&8 &); (setsid cat <&8 &);"
          + " env -i setsid cat <&8 & ";

  private static final String STUBBORN = "trap '' TERM; " + CHILDREN + PLAIN;

  @TempDir private Path folder;
  private String endpoint;
  private String group;

  @BeforeEach
  void connect(LockstepNode node) {
    endpoint = node.endpoint();
    group = "worker/" + folder.getFileName();
  }

  @Test
  void moveEndsOnlyTheProcessesOfThatShardAfterTheirLastWrite() throws Exception {
    String checkpoint =
        """
        trap 'lockstep kv put "$LOCKSTEP_LOCK_NAME" "$LOCKSTEP_SHARD of $LOCKSTEP_SHARD_COUNT" \\
          --if-shard "$LOCKSTEP_LOCK_NAME:$LOCKSTEP_LOCK_TOKEN"; exit' TERM
        """;
    try (Job first = awaitStarts(worker(checkpoint + CHILDREN + PLAIN, "--ttl=1h"), 2);
        Job second = awaitStarts(worker(PLAIN, "--ttl=1h"), 1)) {
      int moved = second.output().contains("started 0") ? 0 : 1;
      assertEquals(moved + " of 2", run("kv", "get", group + "/" + moved).ok());
      run("kv", "get", group + "/" + (1 - moved)).failed(1);

      first.signal("TERM");
      first.assertStatus(143);
      awaitStarts(second, 2);
      run("kv", "get", group + "/" + (1 - moved)).ok();
      assertEquals(2, starts(first));
    }
  }

  /** Each command locks a file for each of its items, so the kernel detects a second owner. */
  @Test
  void resizeGivesNoItemTwoOwners() throws Exception {
    String script =
        """
        for ((hash = 0; hash < 6; hash++)); do
          ((hash % LOCKSTEP_SHARD_COUNT == LOCKSTEP_SHARD)) || continue
          exec {item}> ../item-$hash
          flock -n $item || touch ../overlap
        done
        echo started $LOCKSTEP_SHARD of $LOCKSTEP_SHARD_COUNT; cat <&8
        """;
    try (Job first = awaitStarts(worker(script, "--ttl=1h", "--max=1"), 1);
        Job second = awaitStarts(worker(script, "--ttl=1h"), 1)) {
      run("shards", "resize", group, "3").ok();

      awaitStarts(second, 2);
      awaitStarts(first, 2);
      awaitStarts(second, 3);
      String output = first.output() + second.output();
      assertEquals(
          List.of("started 0 of 3", "started 1 of 3", "started 2 of 3"),
          output.lines().filter(line -> line.matches("started . of 3")).sorted().toList());
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void childrenThatOutliveTheCommandAreKilledBeforeTheMove() throws Exception {
    String script = "trap '' TERM; " + CHILDREN + "trap - TERM; " + PLAIN;
    try (Job first = awaitStarts(worker(script, "--ttl=1h"), 2);
        Job second = worker(PLAIN, "--ttl=1h")) {
      awaitStarts(second, 1);
      assertEquals(2, starts(first));
    }
  }

  /** The daemon has neither the session nor the environment nor a parent. */
  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void daemonStaysWithItsShard() throws Exception {
    String daemon = "env -i setsid --fork /bin/cat <&8; echo started $LOCKSTEP_SHARD";
    try (Job first = awaitStarts(worker(daemon, "--ttl=1h"), 2)) {
      first.awaitOutput("waiting until its processes end");
      try (Job second = worker(PLAIN, "--ttl=1h")) {
        awaitStarts(second, 1);
        assertEquals(2, starts(first));
      }
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void commandThatHasDiedOfASignalStartsAgainAfterItsOrphansHaveEnded() throws Exception {
    String dies = "[ -e died$LOCKSTEP_SHARD ] || { touch died$LOCKSTEP_SHARD; kill -TERM $$; }; ";
    try (Job worker = worker(CHILDREN + dies + PLAIN, "--ttl=1h")) {
      awaitStarts(worker, 2);
      assertTrue(worker.output().contains("exited with status 143"), worker.output());
    }
  }

  /** A ttl of one hour shows that the worker leaves, and its lease does not expire. */
  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @CsvSource({"LAUNCHER, 1h, 137", "PARENT, 1h, 76", "GUARD, 1h, 76", "HOLDER, 4s, 76"})
  void deathOfOneProcessKillsAllCommands(Role role, String ttl, int status) throws Exception {
    try (Job first = awaitStarts(worker(STUBBORN, "--ttl=" + ttl), 2);
        Job second = successor()) {
      first.signal(role, "KILL");
      first.assertStatus(status);
      awaitStarts(second, 2);
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @ParameterizedTest
  @EnumSource(names = {"LAUNCHER", "HOLDER"})
  void pausedWorkerLosesItsCommandsAndJoinsAgain(Role role) throws Exception {
    try (Job first = awaitStarts(worker(STUBBORN, "--ttl=4s"), 2);
        Job second = successor()) {
      first.signal(role, "STOP");
      try {
        awaitStarts(second, 2);
      } finally {
        first.signal(role, "CONT");
      }
      awaitStarts(first, 3);
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void stoppedGuardStillEndsTheCommandsWhenTheNetworkFails() throws Exception {
    try (FaultProxy proxy = FaultProxy.start(List.of(URI.create(endpoint)));
        Job first =
            awaitStarts(
                worker(STUBBORN, "--ttl=4s", "--endpoints=" + proxy.endpoints().getFirst()), 2);
        Job second = successor()) {
      first.signal(Role.GUARD, "STOP");
      proxy.silence();
      awaitStarts(second, 2);
      proxy.heal();
      awaitStarts(first, 3).awaitOutput("joining again");
    }
  }

  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void commandThatIgnoresTheMoveKeepsItsShardUntilTheWorkerIsRemoved() throws Exception {
    try (Job first = awaitStarts(worker(STUBBORN, "--ttl=5s", "--worker=slow"), 2);
        Job second = successor()) {
      Job.until("an overdue shard", () -> run("shards", group).ok().contains("overdue: "));
      first.awaitOutput("still runs 5s after SIGTERM").awaitOutput("remove " + group + " slow'");
      assertEquals(0, starts(second));
      run("shards", "remove", group, "slow").ok();
      awaitStarts(second, 2);
      first.awaitOutput("worker-removed").assertStatus(1);
      assertTrue(first.output().contains("an operator has removed this worker"), first.output());
      assertFalse(first.output().contains("the network"), first.output());
    }
  }

  @Test
  void revokedLeaseKillsTheCommandsBeforeTheyStartAgain() throws Exception {
    try (Job job = awaitStarts(worker(STUBBORN, "--ttl=1h"), 2)) {
      run("lease", "revoke", status().list("workers").getFirst().text("lease")).ok();
      awaitStarts(job, 4);
    }
  }

  @Test
  void commandThatExitsStartsAgainAndLeavesTheOthersAlone() throws Exception {
    String script =
        """
        mkdir failed-once 2> /dev/null && exit 3
        mkdir lacked-a-program 2> /dev/null && exit 127
        mkdir lost-its-parent 2> /dev/null && kill -KILL $PPID && exit
        mkdir stopped-its-parent 2> /dev/null && kill -STOP $PPID && exit 4
        """;
    try (Job job =
        awaitStarts(
            worker("if ((LOCKSTEP_SHARD)); then " + script + "fi; " + PLAIN, "--ttl=1h"), 2)) {
      job.awaitOutput("/1' exited with status 3, and will start again")
          .awaitOutput("status 4")
          .awaitOutput("started 1");
      assertEquals(2, starts(job));
    }
  }

  @Test
  void commandGetsTheCallersEnvironmentDescriptorsAndSignals() throws Exception {
    String script =
        """
        export JAVA_TOOL_OPTIONS=-Xwrong number=$'\\xff' status=1; exec 5< /dev/null; trap '' HUP
        show='{ env | grep -av "^_=\\|^LOCKSTEP_[LRS]" | sort; ls /proc/self/fd
          grep SigIgn /proc/self/status; echo "$1"; } > $0; exit 127'
        sh -c "$show" direct $'\\xfe *'
        lockstep shard "$1" --count 1 -- sh -c "$show" sharded $'\\xfe *'
        # The guard finds daemons by one more descriptor.
        diff -a direct sharded | grep -a '^[<>]' > differences
        [[ $(< differences) =~ ^'> '[12][0-9]$ ]] || { cat differences >&2; exit 1; }
        """;
    try (Job job = Job.shell(folder, endpoint, script, group)) {
      job.ok();
    }
  }

  @Test
  void programThatCannotStartEndsTheWorker() throws Exception {
    CliRun.ofProcess(endpoint, "shard", group, "--count=2", "--", "./missing").failed(127);
    run("shards", group).failed(1);

    Path script = Files.writeString(folder.resolve("script"), "#!/missing/interpreter\n");
    assertTrue(script.toFile().setExecutable(true));
    CliRun.ofProcess(endpoint, "shard", group, "--count=2", "--", script.toString()).failed(127);
    assertEquals(0, status().number("worker_count"));

    String error = CliRun.ofProcess(endpoint, "shard", group, "--count=3", "--", "true").failed(1);
    assertTrue(error.matches("(?s).*2 shards, not 3: leave out --count.*count-differs.*"), error);
    error = CliRun.ofProcess(endpoint, "shard", group + "/other", "--", "true").failed(1);
    assertTrue(error.contains("give --count to create it"), error);
  }

  @Test
  void optionsAndSignalsReachTheGroupAndTheCommand() throws Exception {
    String script =
        "trap 'echo reloaded' USR1; echo started; until read -t 0.1 -u 8; (($? == 1)); do :; done";
    try (Job job =
        awaitStarts(worker(script, "--worker=w", "--weight=3", "--max=1", "--grace=1h"), 1)) {
      job.signal("USR1");
      job.awaitOutput("reloaded").signal("INT");
      job.assertStatus(130);
    }
    Json worker = status().list("workers").getFirst();
    assertEquals(3, worker.number("weight"));
    assertEquals(1, worker.number("reserved"));
  }

  @Test
  void initialDelayReachesTheGroup() throws Exception {
    try (Job job = worker(PLAIN, "--ttl=1h", "--initial-delay=10m")) {
      job.awaitOutput("joined");
      assertTrue(status().has("starts_in_ms"));
    }
  }

  private Job worker(String script, String... options) throws Exception {
    List<String> words = new ArrayList<>(List.of("shard", group, "--count=2"));
    words.addAll(List.of(options));
    words.addAll(List.of("--", "bash", "-c", EXCLUSIVE + script));
    return Job.shell(folder, endpoint, "exec lockstep \"$@\"", words.toArray(String[]::new));
  }

  /** A second worker that has joined, and so takes each shard as soon as it is free. */
  private Job successor() throws Exception {
    Job job = worker(PLAIN, "--ttl=1h");
    Job.until("a second worker", () -> status().number("worker_count") == 2);
    return job;
  }

  private Job awaitStarts(Job job, int count) throws Exception {
    Job.until(count + " starts", () -> !job.client().isAlive() || starts(job) >= count);
    assertTrue(starts(job) >= count, job.output());
    assertFalse(Files.exists(folder.resolve("overlap")), "a shard had two commands");
    return job;
  }

  private static long starts(Job job) throws Exception {
    return job.output().lines().filter(line -> line.startsWith("started")).count();
  }

  private Json status() {
    return run("shards", group, "-o", "json").json();
  }

  private CliRun run(String... arguments) {
    return CliRun.of(endpoint, arguments);
  }
}
