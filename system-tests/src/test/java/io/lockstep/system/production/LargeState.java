package io.lockstep.system.production;

import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Values that fill 68 % of the quota. They have the names {@code stored-0} and so on. */
final class LargeState {
  static final int VALUE_BYTES = 100_000;

  private static final int QUOTA_PERCENT = 68;
  private static final Pattern SNAPSHOT_LINE = Pattern.compile("took a snapshot .* in (\\d+) ms");

  private final TestBed bed;
  private int values;

  LargeState(TestBed bed) {
    this.bed = bed;
  }

  /** Without the optimizing compiler, the checksums of snapshots would take most of the time. */
  static void setHeap(TestNodeProcess node, int mebibytes) {
    node.environment(
        "LOCKSTEP_JAVA_OPTS",
        TestJvmOptions.WITHOUT_ASSERTIONS
            .replaceFirst("-Xmx\\S+ -Xms\\S+", "-Xmx" + mebibytes + "m -Xms256m")
            .replace(" -XX:TieredStopAtLevel=1", ""));
  }

  static boolean isWritingSnapshot(TestNodeProcess node) {
    return Files.exists(node.data.resolve("snapshots/saving.new"));
  }

  /** The log index of the newest complete snapshot; 0 for none. */
  static long newestSnapshot(TestNodeProcess node) throws IOException {
    try (Stream<Path> files = Files.list(node.data.resolve("snapshots"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".snapshot"))
          .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('-'))))
          .max()
          .orElse(0);
    }
  }

  /** The time of each snapshot that the node has taken, in their order. */
  static List<Duration> snapshotTimes(TestNodeProcess node) throws IOException {
    return SNAPSHOT_LINE
        .matcher(node.logText())
        .results()
        .map(line -> Duration.ofMillis(Long.parseLong(line.group(1))))
        .toList();
  }

  int values() {
    return values;
  }

  long bytes() {
    return (long) values * VALUE_BYTES;
  }

  /** Sets the quota and adds values, unless the state is large enough for this quota. */
  void fill(long quotaBytes) {
    long wanted = quotaBytes * QUOTA_PERCENT / 100 / VALUE_BYTES;
    if (values >= wanted) {
      return;
    }
    StoredData.setQuota(bed, quotaBytes);
    HttpStore store = bed.application.http(Endpoint.of(bed.cluster.leader()), TestBed.BOUND);
    byte[] value = Floods.value(VALUE_BYTES);
    int first = values;
    try {
      Parallel.forEach(
          List.of(0, 1, 2, 3),
          writer -> {
            for (int i = first + writer; i < wanted; i += 4) {
              String name = "stored-" + i;
              if (store.put(name, value) != Outcome.DONE) {
                Program.until(name, () -> store.put(name, value) == Outcome.DONE);
              }
            }
          });
    } finally {
      store.close();
    }
    values = (int) wanted;
  }
}
