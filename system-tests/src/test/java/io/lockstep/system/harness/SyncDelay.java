package io.lockstep.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;

/**
 * Gives the disks of nodes a latency, by a library that their processes load. Unlike strace, it
 * slows no other system call.
 */
public final class SyncDelay {
  private final Path library;
  private final Path setting;

  /** Keeps its files in this folder. */
  public SyncDelay(Path folder) throws IOException {
    library = NativeCode.compile("sync-delay", folder, "-shared", "-fPIC");
    setting = library.resolveSibling("sync-delay.micros");
    set(Duration.ZERO);
  }

  /** Call before the start of the node. */
  public void add(TestNodeProcess node) {
    node.environment("LD_PRELOAD", library.toString())
        .environment("SYNC_DELAY_FILE", setting.toString());
  }

  /** Adds this time to each sync that begins from now on. */
  public void set(Duration delay) throws IOException {
    Path next = setting.resolveSibling("sync-delay.next");
    Files.writeString(next, Long.toString(delay.toNanos() / 1_000));
    Files.move(next, setting, StandardCopyOption.ATOMIC_MOVE);
  }
}
