package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.BulkWrites;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.LogsError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes without free file descriptors, threads or inodes. */
class SystemLimitsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String LARGE = "x".repeat(100_000);
  private static final String NO_DESCRIPTOR = " \\(retrying\\): the limit on open files is reached";
  private static final String NO_THREAD = "the limit on threads is reached";

  /** This many large values fill one segment, but not two. */
  private static final int VALUES = 120;

  @TempDir private Path directory;

  @Test
  void withoutDescriptorsANodeNamesTheLimitAndGoesOnLater() throws Exception {
    Tools.require("prlimit", "util-linux");
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst().argument("--snapshot-entries", "100");
      cluster.startAll();
      Program.until("two segments", () -> Files.exists(node.data.resolve("log/0000000002")));
      long limit = Figures.of(node, "process_files_max_files");
      assertTrue(Figures.of(node, "process_files_open_files") > 10);
      long began = System.nanoTime();
      limitFiles(node, 3);
      write(node, 0, VALUES);
      awaitLog(node, "/log/\\S+" + NO_DESCRIPTOR);
      awaitLog(node, "/snapshots/\\S+" + NO_DESCRIPTOR);
      Figures.scrape(node);
      try (Socket member = new Socket(InetAddress.getLoopbackAddress(), node.peerPort)) {
        String refused = "accept.*Too many open files";
        Program.until("a second attempt to accept", () -> count(node, refused) >= 2);
        limitFiles(node, limit);
        long attempts = count(node, refused);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
        assertTrue(attempts <= 2 * (seconds + 1), attempts + " attempts in " + seconds + " s");
        member.shutdownOutput();
        member.setSoTimeout((int) PATIENCE.toMillis());
        assertEquals(-1, member.getInputStream().read(), "the node accepts, and sees the end");
      }
      write(node, VALUES, 2 * VALUES);
      awaitLog(node, "took a snapshot");
      assertFalse(node.logText().contains("disk is full"), node::logTail);
      assertKeptAfterRestart(cluster, 2 * VALUES);
    }
  }

  /** Chronicle opens several files for a segment. The limit rises until all of them fit. */
  @Test
  void aSegmentThatGetsOnlySomeDescriptorsLeaksNone() throws Exception {
    Tools.require("prlimit", "util-linux");
    try (LocalCluster cluster = LocalCluster.started(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      Program.until("two segments", () -> Files.exists(node.data.resolve("log/0000000002")));
      write(node, 0, 1);
      limitFiles(node, 3);
      write(node, 1, VALUES);
      awaitLog(node, "/log/\\S+" + NO_DESCRIPTOR);
      Path third = node.data.resolve("log/0000000003");
      int limit = 0;
      for (int free = 1; free <= 8; free++) {
        while (Files.exists(Path.of("/proc/" + node.pid() + "/fd/" + limit))) {
          limit++;
        }
        limitFiles(node, ++limit);
        long before = pausesOfCreation(node);
        Program.until(
            "more attempts",
            () -> pausesOfCreation(node) > before + 5 || Files.exists(third) || !node.alive());
      }
      Program.until("the segment", () -> Files.exists(third) || !node.alive());
      assertKeptAfterRestart(cluster, VALUES);
    }
  }

  /** How often the thread that creates a segment has paused; 0 if it has ended. */
  private static long pausesOfCreation(TestNodeProcess node) {
    Pattern pauses = Pattern.compile("(?s)Name:\tbulk\n.*\nvoluntary_ctxt_switches:\t(\\d+).*");
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + node.pid() + "/task"))) {
      for (Path thread : threads.toList()) {
        Matcher status = pauses.matcher(Files.readString(thread.resolve("status")));
        if (status.matches()) {
          return Long.parseLong(status.group(1));
        }
      }
      return 0;
    } catch (IOException ended) {
      return 0;
    }
  }

  @Test
  void eachFileOfVotesSnapshotsAndCompactionIsOpenedAgain() throws Exception {
    Tools.require("strace", "strace");
    Tools.requireRoot();
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      // Chronicle would need several successes in a row.
      cluster.nodes.forEach(
          n -> n.argument("--journal", "file").argument("--snapshot-entries", "100"));
      cluster.startAll();
      TestNodeProcess leader = cluster.leader();
      TestNodeProcess late = cluster.except(leader).getFirst();
      List<TestNodeProcess> others = cluster.except(late);
      late.kill9();
      for (TestNodeProcess node : others) {
        DiskFaults.shortOfDescriptors(node); // strace ends with the node.
      }
      Program.until(
          "the logs are compacted",
          () -> {
            BulkWrites.write(others, VALUES, 10, LARGE.length());
            return others.stream().allMatch(n -> Figures.of(n, "lockstep_raft_first_index") > 50);
          });
      for (TestNodeProcess node : others) {
        node.signal("STOP");
      }
      late.start();
      Program.until("metrics", () -> Http.get(late.uri("/metrics"), PATIENCE).status() == 200);
      DiskFaults.shortOfDescriptors(late);
      for (TestNodeProcess node : others) {
        node.signal("CONT");
      }
      awaitLog(late, "installed a snapshot");
      awaitLog(late, "receiving.new" + NO_DESCRIPTOR);
      cluster.awaitEqualHashes();
      TestNodeProcess last = cluster.leader();
      last.kill9();
      List<TestNodeProcess> left = cluster.except(last);
      Program.until("a new leader", () -> Kv.at(left.getFirst()).put("k", "v").status() / 100 == 2);
      awaitLog(left.getFirst(), "hard-state.new" + NO_DESCRIPTOR);
      LocalCluster.awaitEqualHashes(left);
    }
  }

  @Test
  void atTheLimitOnThreadsANodeServesOnAndAStartNamesTheLimit() throws Exception {
    Path group = newPidsGroup();
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst().argument("--snapshot-entries", "100");
      cluster.startAll();
      Files.writeString(group.resolve("cgroup.procs"), Long.toString(node.pid()));
      Files.writeString(group.resolve("pids.max"), "1");
      write(node, 0, 3 * VALUES);
      for (String path : List.of("/metrics", "/v1/backup", "/v1/usage", "/docs")) {
        assertEquals(200, Http.get(node.uri(path), PATIENCE).status(), path);
      }
      awaitLog(node, NO_THREAD);
      assertKeptAfterRestart(cluster, 3 * VALUES);
      node.kill9();

      // The JVM alone needs fewer threads than this, and a node needs more.
      Files.writeString(group.resolve("pids.max"), "26");
      String said = startIn(group, node);
      assertTrue(said.contains(NO_THREAD) && !said.contains("heap"), said);
    } finally {
      Program.until("the group is empty", () -> group.toFile().delete());
    }
  }

  private static Path newPidsGroup() throws IOException {
    Tools.requireRoot();
    Path version1 = Path.of("/sys/fs/cgroup/pids");
    Path parent = Files.exists(version1) ? version1 : version1.getParent();
    Path group = parent.resolve("lockstep-test-" + ProcessHandle.current().pid());
    if (!group.toFile().mkdir() || !Files.exists(group.resolve("pids.max"))) {
      boolean _ = group.toFile().delete();
      Tools.skip("needs the right to create a cgroup with a limit on PIDs");
    }
    return group;
  }

  private String startIn(Path group, TestNodeProcess node) throws Exception {
    Path output = directory.resolve("limited.log");
    ProcessBuilder builder =
        Launcher.command(
            List.of(
                "node",
                "--id=" + node.id,
                "--data=" + node.data,
                "--cluster=" + node.cluster(),
                "--client=127.0.0.1:" + node.clientPort,
                "--peer=127.0.0.1:" + node.peerPort));
    String enter = "echo $$ > \"$0/cgroup.procs\" && exec \"$@\"";
    builder.command().addAll(0, List.of("sh", "-c", enter, group.toString()));
    builder
        .environment()
        .put("LOCKSTEP_JAVA_OPTS", TestJvmOptions.TEXT + " -XX:ActiveProcessorCount=2");
    Process process = builder.redirectOutput(output.toFile()).start();
    try {
      assertTrue(process.waitFor(PATIENCE), Files.readString(output));
      assertEquals(70, process.exitValue(), Files.readString(output));
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  @LogsError("the disk is full")
  void withoutInodesANodeRefusesGrowthAndNamesThem() throws Exception {
    Tools.require("mount", "mount");
    Tools.requireRoot();
    Path disk = Files.createDirectory(directory.resolve("n1"));
    if (Tools.run("mount", "-t", "tmpfs", "-o", "size=300m,nr_inodes=2", "tmpfs", "" + disk) != 0) {
      Tools.skip("needs the right to mount a tmpfs");
    }
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      assertEquals(71, node.start().awaitExit(PATIENCE), node::logTail);
      assertTrue(node.logTail().contains("'df -i'"), node::logTail);

      assertEquals(0, Tools.run("mount", "-o", "remount,nr_inodes=60", disk.toString()));
      cluster.startAll();
      Program.until("two segments", () -> Files.exists(disk.resolve("log/0000000002")));
      Path ballast = Files.createDirectory(disk.resolve("ballast"));
      int files = 0;
      while (ballast.resolve("" + files).toFile().mkdir()) {
        files++;
      }
      // With one free inode, the directory of a segment fits, and Chronicle fails.
      Files.delete(ballast.resolve("0"));
      int written = 0;
      Http.Answer answer = Kv.at(node).put("big/0", LARGE);
      while (answer.status() == 201) {
        written++;
        answer = Kv.at(node).put("big/" + written, LARGE);
      }
      assertEquals(507, answer.status(), node::logTail);
      awaitLog(node, "the disk is full.*'df -i'");

      assertEquals(0, Tools.run("mount", "-o", "remount,nr_inodes=200", disk.toString()));
      Program.until("room", () -> Kv.at(node).put("again", LARGE).status() == 201);
      assertKeptAfterRestart(cluster, written);
    } finally {
      Tools.run("umount", "-l", disk.toString());
    }
  }

  private static void limitFiles(TestNodeProcess node, long soft) throws Exception {
    assertEquals(0, Tools.run("prlimit", "--pid=" + node.pid(), "--nofile=" + soft + ":"));
  }

  /**
   * Writes one value after the other, so that an open connection is enough. After a commit that has
   * taken half a second, the node may refuse the next write.
   */
  private static void write(TestNodeProcess node, int from, int toExclusive) {
    for (int i = from; i < toExclusive; i++) {
      Http.Answer answer = Http.comeAgain("PUT", node.uri("/v1/kv/big/" + i), LARGE, PATIENCE);
      assertEquals(201, answer.status(), node::logTail);
    }
  }

  private static void assertKeptAfterRestart(LocalCluster cluster, int values) throws Exception {
    TestNodeProcess node = cluster.nodes.getFirst();
    node.kill9();
    cluster.startAll();
    for (int i = 0; i < values; i++) {
      assertEquals(LARGE, Http.get(node.uri("/v1/kv/big/" + i + "?raw"), PATIENCE).body());
    }
  }

  private static void awaitLog(TestNodeProcess node, String regex) {
    Program.until(node.id + " logs " + regex, () -> count(node, regex) > 0 || !node.alive());
    assertTrue(node.alive(), node::logTail);
  }

  private static long count(TestNodeProcess node, String regex) throws IOException {
    return Pattern.compile(regex).matcher(node.logText()).results().count();
  }
}
