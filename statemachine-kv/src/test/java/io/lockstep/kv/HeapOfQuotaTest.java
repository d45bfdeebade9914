package io.lockstep.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fills the quota with each of the {@link StateShapes}, and compares the live heap with the charge.
 */
@InGroup(Group.LIMITS)
class HeapOfQuotaTest {
  /** The factor in limits.md. The rest of a heap of twice the quota is for requests. */
  private static final double FACTOR_MAX = 1.5;

  private static final int JOB_BYTES_MAX = 45 << 10;
  private static final int OBJECTS_MAX = 200_000;

  @Test
  @Timeout(900)
  void noKindOfObjectTakesMoreThanTheManualAllows() throws Exception {
    // The layout of objects and regions must be that of a node.
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseG1GC",
                "-XX:G1HeapRegionSize=4m",
                "-XX:+UseCompactObjectHeaders",
                "-XX:MarkSweepDeadRatio=0",
                "-Xms512m",
                "-Xmx512m",
                "-Xmn32m",
                "-cp",
                System.getProperty("java.class.path"),
                HeapOfQuotaTest.class.getName())
            .redirectErrorStream(true)
            .start();
    String table = new String(jvm.getInputStream().readAllBytes(), UTF_8);
    System.out.print(table);
    assertEquals(0, jvm.waitFor(), table);
  }

  /** Measures all shapes, or those whose names match the argument. */
  public static void main(String[] arguments) {
    List<String> tooLarge = new ArrayList<>();
    for (StateShapes.Shape shape : StateShapes.all()) {
      if ((arguments.length == 0 || shape.name().matches(arguments[0]))
          && factorOf(shape) > FACTOR_MAX) {
        tooLarge.add(shape.name());
      }
    }
    assertEquals(List.of(), tooLarge);
    long job = bytesOfLargestJob();
    System.out.println("the largest job: " + job + " bytes");
    assertTrue(job <= JOB_BYTES_MAX);
  }

  /** Jobs count against no quota, so limits.md gives their size. */
  private static long bytesOfLargestJob() {
    int count = 200;
    List<JobTable> kept = new ArrayList<>(List.of(StateShapes.largestJobs(count)));
    assertEquals(count, kept.getFirst().jobs().size());
    long with = liveBytes();
    kept.clear();
    return (with - liveBytes()) / count;
  }

  private static double factorOf(StateShapes.Shape shape) {
    List<KvStateMachine> kept = new ArrayList<>();
    kept.add(filled(shape));
    double charge = (double) kept.getFirst().view().usedBytes();
    kept.add(Chunks.restored(Chunks.of(kept.getFirst().snapshot())));
    assertEquals(kept.getFirst().view().usedBytes(), kept.getLast().view().usedBytes());
    assertSnapshotFitsItsEstimate(shape, kept.getFirst());
    long both = liveBytes();
    kept.removeFirst();
    long one = liveBytes();
    kept.clear();
    double running = (both - one) / charge;
    double restarted = (one - liveBytes()) / charge;
    System.out.printf(
        Locale.ROOT,
        "%-40s %6.1f MiB, times %.2f, after a restart %.2f%n",
        shape.name(),
        charge / (1 << 20),
        running,
        restarted);
    return Math.max(running, restarted);
  }

  /** The log leaves this much space on its disk. */
  private static void assertSnapshotFitsItsEstimate(
      StateShapes.Shape shape, KvStateMachine machine) {
    long bytes = Chunks.of(machine).stream().mapToLong(Bytes::length).sum();
    assertTrue(bytes <= machine.snapshotBytesMax(), shape.name() + ": a snapshot of " + bytes);
  }

  /** Fills half of the quota, overwrites the objects, and then fills the rest. */
  private static KvStateMachine filled(StateShapes.Shape shape) {
    long quota = (long) shape.quotaMebibytes() << 20;
    TestMachine cluster = TestMachine.newest();
    cluster.setLimit(Limit.QUOTA_BYTES, quota);
    int count = 0;
    while (cluster.view().usedBytes() - cluster.view().events().weightBytes() < quota / 2
        && write(cluster, shape, count)) {
      count++;
    }
    for (int i = 0; i < count; i++) {
      write(cluster, shape, i);
    }
    while (write(cluster, shape, count)) {
      count++;
    }
    assertTrue(
        cluster.view().usedBytes() > quota / 2,
        () -> shape.name() + ": " + shape.writer().write(cluster, OBJECTS_MAX));
    return cluster.machine;
  }

  private static boolean write(TestMachine cluster, StateShapes.Shape shape, int number) {
    cluster.leaderWallMillis++;
    return number < OBJECTS_MAX && !(shape.writer().write(cluster, number) instanceof Failure);
  }

  private static long liveBytes() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .map(MemoryPoolMXBean::getCollectionUsage)
        .filter(Objects::nonNull)
        .mapToLong(usage -> usage.getUsed())
        .sum();
  }
}
