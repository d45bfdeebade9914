package io.lockstep.zookeeper.session;

import com.sun.management.UnixOperatingSystemMXBean;
import io.lockstep.raft.node.NodeClock;
import java.lang.management.ManagementFactory;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Describes this process for ZooKeeper's monitors. Thread-safe. */
public final class ProcessFigures {
  /** Counting takes time for each open file, and any client can ask. */
  private static final long COUNT_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeClock clock;
  private final long startNanos;
  private final String buildTime;
  private volatile long countAtNanos;
  private volatile List<String> descriptors = List.of();

  /** {@code buildMillis} counts from 1970. */
  public ProcessFigures(NodeClock clock, long buildMillis) {
    buildTime =
        DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'", Locale.ROOT)
            .format(LocalDateTime.ofEpochSecond(buildMillis / 1_000, 0, ZoneOffset.UTC));
    this.clock = clock;
    startNanos = clock.nanoTime();
    countAtNanos = startNanos;
  }

  String buildTime() {
    return buildTime;
  }

  List<String> lines() {
    long now = clock.nanoTime();
    if (now - countAtNanos >= 0
        && ManagementFactory.getOperatingSystemMXBean()
            instanceof UnixOperatingSystemMXBean system) {
      descriptors =
          List.of(
              "zk_open_file_descriptor_count\t" + system.getOpenFileDescriptorCount(),
              "zk_max_file_descriptor_count\t" + system.getMaxFileDescriptorCount());
      countAtNanos = now + COUNT_PERIOD_NANOS;
    }
    List<String> lines = new ArrayList<>(descriptors);
    lines.add("zk_uptime\t" + TimeUnit.NANOSECONDS.toMillis(now - startNanos));
    return lines;
  }
}
