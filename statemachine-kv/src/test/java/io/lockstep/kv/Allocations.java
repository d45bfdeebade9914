package io.lockstep.kv;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Measures work as allocated memory, which does not depend on the speed of the machine. */
final class Allocations {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private Allocations() {}

  /** The bytes that this thread allocates while it runs {@code work}. */
  static long of(Runnable work) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    work.run();
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }
}
