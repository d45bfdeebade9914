package io.lockstep.frontend.server;

import io.lockstep.raft.spi.Heap;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;

/** The heap of this process. Thread-safe. */
public final class JvmHeap {
  public static final Heap INSTANCE =
      new Heap(Runtime.getRuntime().maxMemory(), JvmHeap::isNearlyFull);

  /** Loaded at its first use, so that a start does not wait for it. */
  private static final class OldGeneration {
    static final List<MemoryPoolMXBean> POOLS =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getName().equals("G1 Old Gen"))
            .toList();
  }

  private JvmHeap() {}

  /** G1 keeps a tenth of the heap free as long as it finds enough garbage. */
  static boolean isNearlyFull() {
    Runtime runtime = Runtime.getRuntime();
    long limit = runtime.maxMemory() / 8 * 7;
    return runtime.totalMemory() - runtime.freeMemory() > limit
        && OldGeneration.POOLS.stream().anyMatch(pool -> pool.getUsage().getUsed() > limit);
  }
}
