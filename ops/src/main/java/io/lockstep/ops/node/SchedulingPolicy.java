package io.lockstep.ops.node;

import io.lockstep.raft.os.CLibrary;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The scheduling policies of Linux threads, see sched(7). A thread with the policy {@link #IDLE}
 * runs only when no other thread wants to. A thread can always switch to {@code IDLE}, but it can
 * switch back to {@link #USUAL} only with privileges or a sufficient RLIMIT_NICE, see setrlimit(2).
 */
final class SchedulingPolicy {
  /** SCHED_OTHER, the default. */
  static final int USUAL = 0;

  /** SCHED_IDLE. */
  static final int IDLE = 5;

  private final MethodHandle getter;
  private final MethodHandle setter;

  private SchedulingPolicy(MethodHandle getter, MethodHandle setter) {
    this.getter = getter;
    this.setter = setter;
  }

  /** Null if this system has no scheduling policies. */
  static @Nullable SchedulingPolicy find() {
    ValueLayout.OfInt number = ValueLayout.JAVA_INT;
    Optional<MethodHandle> get =
        CLibrary.find("sched_getscheduler", FunctionDescriptor.of(number, number));
    Optional<MethodHandle> set =
        CLibrary.find(
            "sched_setscheduler",
            FunctionDescriptor.of(number, number, number, ValueLayout.ADDRESS));
    return get.isEmpty() || set.isEmpty() ? null : new SchedulingPolicy(get.get(), set.get());
  }

  /**
   * The policy of a thread; negative if there is no such thread.
   *
   * @param thread the kernel's id of the thread; 0 for the calling thread
   */
  int of(int thread) {
    try {
      return (int) getter.invokeExact(thread);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call sched_getscheduler", e);
    }
  }

  /** Sets the policy of a thread. Returns whether this succeeded. */
  boolean set(int thread, int policy) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment noPriority = arena.allocate(ValueLayout.JAVA_INT);
      return (int) setter.invokeExact(thread, policy, noPriority) == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call sched_setscheduler", e);
    }
  }
}
