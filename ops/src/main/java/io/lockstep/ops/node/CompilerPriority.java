package io.lockstep.ops.node;

import io.lockstep.raft.os.CLibrary;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lowers the priority of the optimizing JIT compiler, for whose results no thread waits. Java's own
 * thread priorities have no effect on Linux without privileges; lowering the priority with
 * setpriority(2) needs none. On other systems, this class does nothing.
 */
final class CompilerPriority {
  /**
   * Added to the nice value of JIT compiler threads. A node that has just started then serves
   * requests first. With a much higher value, a steady load leaves the compiler too little time.
   */
  private static final int NICENESS = 9;

  /** The thread name of the optimizing compiler, truncated to Linux's limit of 15 characters. */
  private static final String COMPILER = "C2 CompilerThre";

  private static final Path THREADS = Path.of("/proc/self/task");
  private static final int PRIO_PROCESS = 0;
  private static final int CALLING_THREAD = 0;

  private CompilerPriority() {}

  /**
   * Permanently lowers the priority of the optimizing compiler.
   *
   * @return whether this succeeded
   */
  static boolean lower() {
    try (Stream<Path> threads = Files.list(THREADS)) {
      return lower(
          threads
              .filter(CompilerPriority::compiles)
              .map(thread -> Integer.valueOf(thread.getFileName().toString()))
              .toList());
    } catch (IOException notLinux) {
      return false;
    }
  }

  private static boolean compiles(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).strip().equals(COMPILER);
    } catch (IOException ended) {
      return false;
    }
  }

  /** Sets the nice value of {@code threads} to that of the calling thread plus the niceness. */
  private static boolean lower(List<Integer> threads) {
    ValueLayout.OfInt number = ValueLayout.JAVA_INT;
    Optional<MethodHandle> get =
        CLibrary.find("getpriority", FunctionDescriptor.of(number, number, number));
    Optional<MethodHandle> set =
        CLibrary.find("setpriority", FunctionDescriptor.of(number, number, number, number));
    if (get.isEmpty() || set.isEmpty() || threads.isEmpty()) {
      return false;
    }
    try {
      int own = (int) get.get().invokeExact(PRIO_PROCESS, CALLING_THREAD);
      boolean all = true;
      for (int thread : threads) {
        all &= (int) set.get().invokeExact(PRIO_PROCESS, thread, own + NICENESS) == 0;
      }
      return all;
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot call setpriority", unexpected);
    }
  }
}
