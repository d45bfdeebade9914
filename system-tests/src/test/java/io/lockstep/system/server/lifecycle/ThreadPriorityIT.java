package io.lockstep.system.server.lifecycle;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.BulkWrites;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Busy processes on the host starve a thread with a low priority, and all that wait for it. */
class ThreadPriorityIT {
  private static final int SNAPSHOT_ENTRIES = 100;

  /** The position of field 19 of proc_pid_stat(5) among the fields after the name. */
  private static final int NICE_FIELD = 16;

  private record Task(String name, int nice) {}

  @Test
  void afterASnapshotOnlyTheCompilersHaveALowerPriority(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      node.argument("--snapshot-entries", Integer.toString(SNAPSHOT_ENTRIES));
      cluster.startAll();
      BulkWrites.write(cluster.nodes, 2 * SNAPSHOT_ENTRIES, /* keys= */ 5, /* valueBytes= */ 16);
      await().atMost(Program.BOUND).until(() -> Figures.of(node, "lockstep_snapshot_index") > 0);

      Path process = Path.of("/proc", Long.toString(node.pid()));
      int usual = read(process).findFirst().orElseThrow().nice();
      List<Task> threads;
      try (Stream<Path> folders = Files.list(process.resolve("task"))) {
        threads = folders.flatMap(ThreadPriorityIT::read).toList();
      }
      List<String> names = threads.stream().map(Task::name).toList();
      assertTrue(names.containsAll(List.of("snapshots", "transfers")), names::toString);
      assertEquals(
          List.of(),
          threads.stream()
              .filter(thread -> thread.nice() > usual && !thread.name().contains("CompilerThre"))
              .toList());
    }
  }

  /** Empty if the thread has ended. */
  private static Stream<Task> read(Path folder) {
    try {
      String stat = Files.readString(folder.resolve("stat"));
      int nameEnd = stat.lastIndexOf(')');
      String nice = List.of(stat.substring(nameEnd + 2).split(" ")).get(NICE_FIELD);
      return Stream.of(
          new Task(stat.substring(stat.indexOf('(') + 1, nameEnd), Integer.parseInt(nice)));
    } catch (IOException ended) {
      return Stream.empty();
    }
  }
}
