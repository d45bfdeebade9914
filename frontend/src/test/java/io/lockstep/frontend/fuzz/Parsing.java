package io.lockstep.frontend.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The rules for every parser: it throws only its documented exception, and allocates little. */
public final class Parsing {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final long ALLOCATED_BYTES_BASE = 2 << 20;
  private static final long ALLOCATED_BYTES_PER_INPUT_BYTE = 2 << 10;

  private Parsing() {}

  /**
   * Runs {@code parser}, which may be run twice.
   *
   * @return null if it throws {@code refusal}
   */
  public static <T> @Nullable T attempt(
      byte[] input, Class<? extends Exception> refusal, Callable<T> parser) {
    long limit = ALLOCATED_BYTES_BASE + ALLOCATED_BYTES_PER_INPUT_BYTE * input.length;
    long allocated = 0;
    // The first run may load classes, which allocates too.
    for (int run = 0; run < 2; run++) {
      long before = THREADS.getCurrentThreadAllocatedBytes();
      T value = unlessRefused(refusal, parser);
      allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
      if (allocated <= limit) {
        return value;
      }
    }
    throw new AssertionError("allocated " + allocated + " bytes for an input of " + input.length);
  }

  private static <T> @Nullable T unlessRefused(
      Class<? extends Exception> refusal, Callable<T> parser) {
    try {
      return parser.call();
    } catch (Exception e) {
      if (refusal.isInstance(e)) {
        return null;
      }
      throw e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
    }
  }
}
