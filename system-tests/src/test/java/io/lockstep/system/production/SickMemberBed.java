package io.lockstep.system.production;

import io.lockstep.system.harness.DiskImage;
import io.lockstep.system.harness.Http;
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
  private static final int DISK_MEBIBYTES = 4_096;

  enum Role {
    LEADER,
    VOTER,
    OBSERVER
  }

  final TestBed bed;
  final LargeState state;
  final List<TestNodeProcess> healthy;
  private final TestNodeProcess voter;
  private final TestNodeProcess observer;
  private final Map<String, DiskImage> disks = new HashMap<>();
  private final Map<String, Integer> heaps = new HashMap<>();

  SickMemberBed(Path folder) throws Exception {
    TestBed started = null;
    try {
      started = new TestBed(settings(), folder, this::prepare);
      bed = started;
      state = new LargeState(bed);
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

  /** Links without a delay, and the build that the property {@code sick.home} names. */
  static Settings settings() {
    Settings usual = Settings.DEFAULT;
    String home = System.getProperty("sick.home");
    return new Settings(
        usual.bandwidth(),
        Duration.ZERO,
        usual.disk(),
        usual.slowDisk(),
        null,
        home == null ? null : Path.of(home));
  }

  private void prepare(TestNodeProcess node) throws Exception {
    LargeState.setHeap(node, Sickness.DEFAULT_HEAP_MIB);
    if (List.of("n3", "n4").contains(node.id)) {
      disks.put(node.id, DiskImage.behind(node.data, DISK_MEBIBYTES));
    }
  }

  DiskImage disk(TestNodeProcess node) {
    return Objects.requireNonNull(disks.get(node.id));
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
    state.fill(sickness.quotaBytes());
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
      LargeState.setHeap(node, mebibytes);
      node.start().awaitReady(TestBed.BOUND);
    }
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
