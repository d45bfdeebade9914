package io.lockstep.system.clients.cli;

import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.KeyValues;
import io.lockstep.client.Lockstep;
import io.lockstep.client.PutOption;
import io.lockstep.client.Step;
import io.lockstep.client.Transaction;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.DiskImage;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Runs {@code lockstep kv sync}. {@link NginxIT} adds faults of the cluster. */
@ExtendWith(LockstepExtension.class)
class SyncIT {
  private final String endpoint;
  private final KeyValues kv;
  @TempDir private Path folder;

  SyncIT(LockstepNode node, Lockstep client) {
    this.endpoint = node.endpoint();
    this.kv = client.kv();
  }

  @Test
  void onceWritesAPrivateFileAndRunsTheCommandOnlyForOtherContents() throws IOException {
    String log = "--exec=cd '" + folder + "' && cat conf >> log";
    kv.put("sync/once", "1");
    once("sync/once", log).ok();
    assertEquals(fromString("rw-------"), Files.getPosixFilePermissions(conf()));
    kv.put("sync/once", "1");
    once("sync/once", log).ok();

    Files.setPosixFilePermissions(conf(), fromString("rw-r-----"));
    kv.put("sync/once", "2");
    once("sync/once", "--exec=exit 7").failed(7);
    once("sync/once", log).ok();
    assertEquals("12", read("log"));
    assertEquals(fromString("rw-r-----"), Files.getPosixFilePermissions(conf()));
  }

  @Test
  void fileKeepsItsOwnerAndGroup() throws IOException {
    Tools.requireRoot();
    Files.setAttribute(Files.createFile(conf()), "unix:uid", 4711);
    Files.setAttribute(conf(), "unix:gid", 4712);
    kv.put("sync/owner", "1");
    once("sync/owner").ok();
    assertEquals("1", read("conf"));
    assertEquals(4711, Files.getAttribute(conf(), "unix:uid"));
    assertEquals(4712, Files.getAttribute(conf(), "unix:gid"));
  }

  @Test
  void fileOfAMissingKeyStaysUnlessTheUserAsksForDeletes() throws IOException {
    assertTrue(once("sync/missing").failed(1).contains("does not exist"));
    Files.writeString(conf(), "last");
    CliRun kept = once("sync/missing", "--exec=exit 7");
    kept.ok();
    assertTrue(kept.err().contains("warning: the key 'sync/missing' does not exist"), kept.err());
    assertEquals("last", read("conf"));
    once("sync/missing", "--delete").ok();
    assertFalse(Files.exists(conf()));
  }

  @Test
  void fileOfTheLastKeyGoesUnlessItIsFromAnotherCluster() throws IOException {
    kv.put("sync/empty/a", "last");
    once("sync/empty/").ok();
    kv.delete("sync/empty/a");
    Path cluster = folder.resolve(".conf.lockstep/cluster");
    String id = Files.readString(cluster);
    Files.writeString(cluster, "another");
    once("sync/empty/").ok();
    assertEquals("last", read("conf/a"));

    Files.writeString(cluster, id);
    once("sync/empty/").ok();
    assertEquals(0, count(conf()));
  }

  @Test
  void fileKeepsItsAcl() throws Exception {
    Tools.require("setfacl", "acl");
    kv.put("sync/acl", "secret");
    String script =
        """
        echo old > conf; chmod 600 conf; setfacl -m u:4711:r conf; getfacl conf > before
        lockstep kv sync sync/acl --to conf --once
        getfacl conf | cmp - before && cat conf
        """;
    try (Job job = Job.shell(folder, endpoint, script)) {
      assertTrue(job.ok().endsWith("secret"), job.output());
    }
  }

  /** Root without its capabilities is a user outside the group. */
  @Test
  void filesGetTheGroupOfASetgidDirectoryFromAUserOutsideIt() throws Exception {
    Tools.requireRoot();
    Tools.require("setpriv", "util-linux");
    kv.put("sync/group/sub/deep/a", "1");
    String script =
        """
        mkdir top; chgrp 4712 top; chmod 2750 top
        setpriv --bounding-set=-fsetid,-chown \\
          lockstep kv sync sync/group/ --to top/conf --once --mode 640
        find top/conf -printf '%G %m,'
        """;
    try (Job job = Job.shell(folder, endpoint, script)) {
      assertTrue(job.ok().endsWith("4712 750,4712 750,4712 750,4712 640,"), job.output());
    }
  }

  @Test
  void foldersInASetgidDirectoryKeepThatBit() throws Exception {
    kv.put("sync/setgid/sub/a", "1");
    String script =
        """
        mkdir top; chmod 2750 top
        lockstep kv sync sync/setgid/ --to top/conf --once --mode 640
        find top/conf -printf '%m,'
        """;
    try (Job job = Job.shell(folder, endpoint, script)) {
      assertTrue(job.ok().endsWith("2750,2750,640,"), job.output());
    }
  }

  @Test
  void mountOfTheFolderGetsEachUpdateAndAMountedFileIsRefused() throws Exception {
    Tools.requireRoot();
    String script =
        """
        exec unshare --mount bash -ec '
        sync() {
          lockstep kv put sync/mount/a "$1"; lockstep kv sync sync/mount/ --to conf --once
        }
        sync 0; mkdir seen; mount --bind conf seen
        for value in 1 2 3; do sync $value; cat seen/a >> values; done
        touch file; mount --bind conf/a file
        lockstep kv put sync/mount/a 4
        lockstep kv sync sync/mount/a --to file --once || cat values'
        """;
    try (Job job = Job.shell(folder, endpoint, script)) {
      assertTrue(job.ok().endsWith("mount its parent directory\n123"), job.output());
    }
  }

  @Test
  void syncGoesOnAfterSighup() throws Exception {
    kv.put("sync/hup", "1");
    try (Job sync = follow("sync/hup", "cat conf >> log")) {
      awaitLog("1");
      sync.signal("HUP");
      kv.put("sync/hup", "2");
      awaitLog("12");
    }
  }

  /** The values would fill the history of the shared node. */
  @Test
  void smallHeapIsNamedAsTheCause() throws Exception {
    String script = "LOCKSTEP_CLI_JAVA_OPTS=-Xmx20m lockstep kv sync heap/ --to conf --once";
    try (LocalCluster cluster = LocalCluster.started(1, folder)) {
      String own = cluster.nodes.getFirst().uri("").toString();
      for (int i = 0; i < 60; i++) {
        CliRun.of(own, "kv", "put", "heap/" + i, "x".repeat(500_000)).ok();
      }
      try (Job job = Job.shell(folder, own, script)) {
        assertNotEquals(0, job.awaitStatus());
        assertTrue(job.output().contains("out of memory"), job.output());
      }
    }
  }

  @Test
  void putWarnsIfItTakesAKeyOffItsLease() {
    kv.put("sync/leased", "1", PutOption.ttl(Duration.ofHours(1)));
    assertTrue(CliRun.of(endpoint, "kv", "put", "sync/leased", "2").err().contains("--keep-lease"));
    assertEquals("", CliRun.of(endpoint, "kv", "put", "sync/leased", "3").err());
  }

  @Test
  void onceLeavesTheFileIfNoNodeResponds() throws IOException {
    Files.writeString(conf(), "last");
    String closed = "http://127.0.0.1:" + Ports.free();
    CliRun.of(closed, "kv", "sync", "a", "--once", "--delete", "--timeout=200ms", "--to=" + conf())
        .failed(69);
    assertEquals("last", read("conf"));
  }

  @Test
  void linkOfTheUserIsNeitherFollowedNorReplaced() throws IOException {
    Files.createSymbolicLink(conf(), Files.writeString(folder.resolve("mine"), "mine"));
    kv.put("sync/link/a", "1");
    assertTrue(once("sync/link/a").failed(2).contains("is a link"));
    assertTrue(once("sync/link/").failed(2).contains("has not made it"));
    assertEquals("mine", read("conf"));
    assertEquals(2, count(folder));
  }

  @Test
  void failedCommandRunsAgainAndATransactionCausesOneRun() throws Exception {
    putAll("sync/follow/", 0, 50, "1\n");
    String command = "test -e ready && cat conf/* | sort -u >> log";
    try (Job sync = follow("sync/follow/", command).awaitOutput("failed with status 1")) {
      assertTrue(once("sync/follow/").failed(75).contains("another 'kv sync'"));
      Files.createFile(folder.resolve("ready"));
      awaitLog("1\n");
      putAll("sync/follow/", 0, 50, "2\n");
      awaitLog("1\n2\n");
      sync.signal("TERM");
      sync.ok();
      assertEquals("1\n2\n", read("log"));
    }
  }

  @Test
  void commandThatOutlastsSigtermIsKilledAndRunsAgainAtTheNextStart() throws Exception {
    kv.put("sync/term", "1");
    try (Job sync = follow("sync/term", "echo started; cat \"$PIPE\"; touch late")) {
      sync.awaitOutput("started").signal("TERM");
      assertTrue(sync.ok().contains("at the next start"), sync.output());
    }
    once("sync/term", "--exec=exit 7").failed(7);
    assertFalse(Files.exists(folder.resolve("late")));
  }

  @Test
  @InGroup(Group.FAULTS)
  void fullDiskKeepsTheLastRevisionAndAPowerCutTheNext() throws Exception {
    folder = folder.resolve("small");
    try (DiskImage disk = DiskImage.behind(folder, 16)) {
      putAll("sync/full/", 0, 2, "1\n");
      try (Job sync = follow("sync/full/", "echo ran").awaitOutput("ran")) {
        disk.fill();
        putAll("sync/full/", 0, 2, "2".repeat(400_000));
        sync.awaitOutput("No space left");
        assertEquals("1\n1\n", read("conf/0") + read("conf/1"));
        disk.free();
        Job.until("the second run", () -> sync.output().split("\nran\n", -1).length == 3);
        sync.signal("TERM");
        sync.ok();
      }
      disk.cutPower();
      assertEquals(800_000, (read("conf/0") + read("conf/1")).length());
    }
  }

  @Test
  @InGroup(Group.LIMITS)
  void changeAmongAHundredThousandKeysWritesOneFile(@TempDir(factory = InMemory.class) Path memory)
      throws Exception {
    folder = memory;
    Tools.require("strace", "strace");
    for (int first = 0; first < 100_000; first += 100) {
      putAll("sync/many/", first, first + 100, "");
    }
    try (Job sync = follow("sync/many/", "echo >> log")) {
      await("the first update")
          .atMost(Duration.ofMinutes(15))
          .until(() -> !sync.client().isAlive() || Files.exists(conf()));
      sync.awaitOutput("updated");
      awaitLog("\n");
      assertEquals(100_000, count(conf()));
      String trace = "exec strace -f -y -e trace=%file,%desc,sync -o calls -p $1";
      try (Job strace = Job.shell(folder, endpoint, trace, "" + sync.client().pid())) {
        strace.awaitOutput("attached");
        int changes = 3;
        for (int change = 1; change <= changes; change++) {
          kv.put("sync/many/" + change, "new");
          awaitLog("\n".repeat(change + 1));
          assertEquals("new", read("conf/" + change));
        }
        strace.signal("TERM");
        strace.awaitStatus();
        List<String> calls = Files.readAllLines(strace.file("calls"));
        calls.removeIf(call -> !call.contains(".conf.lockstep"));
        System.out.println(calls.size() / changes + " system calls for each change");
        // Each change writes its file, and a line of the journal.
        assertEquals(2L * changes, calls.stream().filter(call -> call.contains(" write(")).count());
        assertTrue(calls.size() < 100 * changes, () -> calls.size() + " system calls");
      }
    } finally {
      CliRun.of(endpoint, "kv", "delete", "sync/many/", "--prefix").ok();
    }
  }

  /** So many files would keep the disk busy for the nodes of other tests. */
  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
        throws IOException {
      return Files.createTempDirectory(Path.of("/dev/shm"), "sync");
    }
  }

  private void putAll(String prefix, int first, int end, String value) {
    Stream<Step> puts = IntStream.range(first, end).mapToObj(i -> Step.put(prefix + i, value));
    kv.txn(Transaction.of(puts.toArray(Step[]::new)));
  }

  private CliRun once(String name, String... options) {
    Stream<String> words = Stream.of("kv", "sync", name, "--once", "--to=" + conf());
    return CliRun.of(endpoint, Stream.concat(words, Stream.of(options)).toArray(String[]::new));
  }

  /** The command runs in the test's folder. A read of {@code $PIPE} blocks. */
  private Job follow(String name, String command) throws Exception {
    String script =
        "export PIPE=$PWD/pipe; cd \"$1\"; exec lockstep kv sync $2 --to conf --exec \"$3\"";
    Path jobs = Files.isSymbolicLink(folder) ? folder.getParent() : folder;
    return Job.shell(jobs, endpoint, script, folder.toString(), name, command);
  }

  private void awaitLog(String text) {
    Job.until(text, () -> Files.exists(folder.resolve("log")) && read("log").equals(text));
  }

  private Path conf() {
    return folder.resolve("conf");
  }

  private String read(String name) throws IOException {
    return Files.readString(folder.resolve(name));
  }

  private static long count(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.count();
    }
  }
}
