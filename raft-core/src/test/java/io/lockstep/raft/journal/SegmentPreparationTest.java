package io.lockstep.raft.journal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.storage.FailingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nothing commits while the log waits for its next segment, so that wait must take few forces. */
class SegmentPreparationTest {
  private static final int SEGMENT_MIB = 16;

  /** The force in progress, two of Chronicle's files, its first page, and two directories. */
  private static final int AWAITED_FORCES_MAX = 6;

  @TempDir private Path directory;
  private final FailingDisk disk = FailingDisk.withoutForces();
  private final AtomicInteger forces = new AtomicInteger();

  @ParameterizedTest
  @EnumSource
  void segmentInTheBackgroundIsForcedInSteps(DirectoryDisk.Kind kind) throws IOException {
    disk.onForce = forces::incrementAndGet;
    try (SegmentStore store = new DirectoryDisk(directory, kind, disk).open()) {
      SegmentPreparation next = new SegmentPreparation(store, 1, SEGMENT_MIB << 20);
      next.run();
      close(next.finish());
    }
    assertTrue(forces.get() > AWAITED_FORCES_MAX, forces + " forces");
  }

  @ParameterizedTest
  @EnumSource
  void stepsEndOnceTheLogWaits(DirectoryDisk.Kind kind) throws Exception {
    try (SegmentStore store = new DirectoryDisk(directory, kind, disk).open()) {
      SegmentPreparation next = new SegmentPreparation(store, 1, SEGMENT_MIB << 20);
      FutureTask<SegmentPreparation.Result> finished = new FutureTask<>(next::finish);
      disk.onForce =
          () -> {
            if (forces.incrementAndGet() == 1) {
              Thread log = Thread.ofPlatform().start(finished);
              await().until(() -> log.getState() == Thread.State.WAITING);
            }
          };
      next.run();
      close(finished.get());
    }
    assertTrue(forces.get() <= AWAITED_FORCES_MAX, forces + " forces");
  }

  private static void close(SegmentPreparation.Result result) throws IOException {
    assertInstanceOf(SegmentPreparation.Result.Ready.class, result).segment().close();
  }
}
