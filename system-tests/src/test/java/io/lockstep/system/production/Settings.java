package io.lockstep.system.production;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a {@link TestBed}.
 *
 * @param bandwidth the bytes per second in each direction between two members
 * @param delay the time that a packet takes from one member to another
 * @param disk the time that is added to each sync
 * @param slowDisk the same while the disks are slow
 * @param length the length of each disturbance, or null for its own
 * @param home a built checkout or an unpacked archive, or null for the archive of this checkout
 */
record Settings(
    long bandwidth,
    Duration delay,
    Duration disk,
    Duration slowDisk,
    @Nullable Duration length,
    @Nullable Path home) {
  static final Settings DEFAULT =
      new Settings(
          5_000_000,
          Duration.ofMillis(1),
          Duration.ofMillis(2),
          Duration.ofMillis(1_200),
          null,
          null);
}
