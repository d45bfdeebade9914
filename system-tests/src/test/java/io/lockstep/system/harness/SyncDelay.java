package io.lockstep.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Gives the disks of nodes a latency, by a library that their processes load. Unlike strace, it
 * slows no other system call.
 */
public final class SyncDelay {
  private final Path library;
  private final Map<TestNodeProcess, Path> settings = new LinkedHashMap<>();
  private long commonMicros;

  /** Keeps its files in this folder. */
  public SyncDelay(Path folder) throws IOException {
    library = NativeCode.compile("sync-delay", folder, "-shared", "-fPIC");
  }

  /** Call before the start of the node. */
  public void add(TestNodeProcess node) throws IOException {
    Path setting = library.resolveSibling("sync-delay-" + settings.size() + ".micros");
    settings.put(node, setting);
    write(node, commonMicros);
    node.environment("LD_PRELOAD", library.toString())
        .environment("SYNC_DELAY_FILE", setting.toString());
  }

  /** Adds this time to each sync of each node that begins from now on. */
  public void set(Duration delay) throws IOException {
    commonMicros = delay.toNanos() / 1_000;
    for (TestNodeProcess node : settings.keySet()) {
      write(node, commonMicros);
    }
  }

  /** Adds this time to each sync of one node. */
  public void set(TestNodeProcess node, Duration delay) throws IOException {
    write(node, delay.toNanos() / 1_000);
  }

  /** Lets no sync of the node end until the next {@code set}. */
  public void hang(TestNodeProcess node) throws IOException {
    write(node, -1);
  }

  private void write(TestNodeProcess node, long micros) throws IOException {
    Path next = library.resolveSibling("sync-delay.next");
    Files.writeString(next, Long.toString(micros));
    Files.move(next, Objects.requireNonNull(settings.get(node)), StandardCopyOption.ATOMIC_MOVE);
  }
}
