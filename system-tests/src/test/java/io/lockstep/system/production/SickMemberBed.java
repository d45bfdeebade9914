package io.lockstep.system.production;

import io.lockstep.system.harness.DiskImage;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A test bed with a large state, two voters that stay healthy, and a voter and an observer that can
 * fall sick. Its links have no limit and no delay.
 */
final class SickMemberBed implements AutoCloseable {
  static final int VALUE_BYTES = 100_000;

  private static final int QUOTA_PERCENT = 68;
  private static final int DISK_MEBIBYTES = 4_096;

  enum Role {
    LEADER,
    VOTER,
    OBSERVER
  }

  final TestBed bed;
  final List<TestNodeProcess> healthy;
  private final TestNodeProcess voter;
  private final TestNodeProcess observer;
  private final Map<String, DiskImage> disks = new HashMap<>();
  private final Map<String, Integer> heaps = new HashMap<>();
  private int values;

  /** See {@link Settings#home}. */
  SickMemberBed(@Nullable Path home, Path folder) throws Exception {
    Settings usual = Settings.DEFAULT;
    Settings settings =
        new Settings(usual.bandwidth(), Duration.ZERO, usual.disk(), usual.slowDisk(), null, home);
    TestBed started = null;
    try {
      started = new TestBed(settings, folder, this::prepare);
      bed = started;
      healthy = List.copyOf(bed.cluster.nodes.subList(0, 2));
      voter = bed.cluster.nodes.getLast();
      observer = bed.cluster.observer("n4");
      bed.links.removeLimits();
      StoredData.clear(bed);
    } catch (Exception | Error failed) {
      close(started);
      throw failed;
    }
  }

  private void prepare(TestNodeProcess node) throws Exception {
    setHeap(node, Sickness.DEFAULT_HEAP_MIB);
    if (List.of("n3", "n4").contains(node.id)) {
      disks.put(node.id, DiskImage.behind(node.data, DISK_MEBIBYTES));
    }
  }

  /** Without the optimizing compiler, the checksums of snapshots would take most of the time. */
  private static void setHeap(TestNodeProcess node, int mebibytes) {
    node.environment(
        "LOCKSTEP_JAVA_OPTS",
        TestJvmOptions.WITHOUT_ASSERTIONS
            .replaceFirst("-Xmx\\S+ -Xms\\S+", "-Xmx" + mebibytes + "m -Xms256m")
            .replace(" -XX:TieredStopAtLevel=1", ""));
  }

  DiskImage disk(TestNodeProcess node) {
    return Objects.requireNonNull(disks.get(node.id));
  }

  /** The number of values, which have the names {@code stored-0} and so on. */
  int values() {
    return values;
  }

  /**
   * Prepares the heaps and the state, and returns the member in this role. Starts each member that
   * has died in an earlier cell.
   */
  TestNodeProcess arrange(Role role, Sickness sickness) throws Exception {
    TestNodeProcess sick = role == Role.OBSERVER ? observer : voter;
    for (TestNodeProcess node : bed.cluster.asked()) {
      runWithHeap(node, node == sick ? sickness.heapMebibytes() : Sickness.DEFAULT_HEAP_MIB);
    }
    bed.cluster.awaitReady();
    fill(sickness.quotaBytes());
    return sick;
  }

  void makeLeader(TestNodeProcess node) throws Exception {
    if (bed.cluster.leader() != node) {
      bed.lockstep("transfer", node.id).ok();
    }
  }

  private void runWithHeap(TestNodeProcess node, int mebibytes) throws Exception {
    if (node.alive() && heaps.getOrDefault(node.id, Sickness.DEFAULT_HEAP_MIB) != mebibytes) {
      node.kill9();
    }
    if (!node.alive()) {
      heaps.put(node.id, mebibytes);
      setHeap(node, mebibytes);
      node.start().awaitReady(TestBed.BOUND);
    }
  }

  private void fill(long quotaBytes) {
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

  /** The cluster as a healthy node sees it. */
  Http.Answer cluster() {
    return Http.get(healthy.getFirst().uri("/v1/cluster"), TestBed.BOUND);
  }

  @Override
  public void close() {
    close(bed);
  }

  private void close(@Nullable TestBed started) {
    try {
      if (started != null) {
        started.close();
      }
    } finally {
      disks.values().forEach(DiskImage::close);
    }
  }
}
