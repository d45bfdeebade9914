package io.lockstep.ops.node;

import io.lockstep.ops.config.OpenFileLimit;
import io.lockstep.ops.metrics.NodeMetrics;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.service.ClientPorts;
import io.lockstep.service.FileShortage;
import io.lockstep.service.HostInfo;
import io.lockstep.service.LevelSupport;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches the free space on the disk of the data directory. It reads on a worker thread, because a
 * disk that hangs must not block an event loop.
 */
final class HostMonitor {
  private static final long PERIOD_MILLIS = 5_000;

  private final Path data;
  private final String zone;
  private volatile long diskFreeBytes = -1;

  private HostMonitor(Path data, String zone) {
    this.zone = zone;
    this.data = data;
  }

  static HostMonitor watch(Vertx vertx, Path data, String zone, NodeMetrics metrics) {
    HostMonitor host = new HostMonitor(data, zone);
    metrics.gauge(
        "lockstep.disk.free.bytes",
        "Free space on the disk of the data directory",
        () -> host,
        HostMonitor::diskFreeBytes);
    host.check();
    vertx.setPeriodic(
        PERIOD_MILLIS,
        id -> PeriodicChecks.unlessClosing(() -> vertx.executeBlocking(host::check, false)));
    return host;
  }

  private HostMonitor check() {
    try {
      diskFreeBytes = Disk.LOCAL.usableBytes(data);
    } catch (IOException unreadable) {
      diskFreeBytes = -1;
    }
    return this;
  }

  /** The free space on the disk of the data directory; negative while it cannot be read. */
  long diskFreeBytes() {
    return diskFreeBytes;
  }

  /** Returns the host information that this node reports to the other members. */
  HostInfo facts(
      Supplier<@Nullable TlsIdentity> tls,
      ClientPorts ports,
      int connections,
      Supplier<LevelSupport> levelSupport) {
    FileShortage files = OpenFileLimit.ofProcess().shortage(connections);
    return new HostInfo(
        Build.version(),
        Build.commit(),
        this::diskFreeBytes,
        tls,
        zone,
        ports,
        files,
        levelSupport);
  }
}
