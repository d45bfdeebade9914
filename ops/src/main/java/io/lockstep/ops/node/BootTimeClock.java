package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.os.CLibrary;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Linux's {@code CLOCK_BOOTTIME}: a monotonic clock that continues while the machine is suspended.
 * {@link System#nanoTime} stops during that time. With {@code nanoTime}, a node that wakes up would
 * treat its old state as current, and a leader would treat its expired lease as valid.
 */
final class BootTimeClock implements NodeClock {
  private static final Logger LOG = LoggerFactory.getLogger(BootTimeClock.class);
  private static final int CLOCK_BOOTTIME = 7;

  /** Holds the function in a constant, so that the JIT compiler can call it directly. */
  private static final class Function {
    static final MethodHandle CLOCK_GETTIME = link();
  }

  private BootTimeClock() {}

  /** Returns this clock, or {@link System#nanoTime} if it is not available. */
  static NodeClock orNanoTime() {
    try {
      BootTimeClock clock = new BootTimeClock();
      clock.nanoTime();
      return clock;
    } catch (RuntimeException | LinkageError missing) {
      LOG.warn(
          "cannot read CLOCK_BOOTTIME ({}): do not suspend this machine while the node runs",
          ErrorMessage.of(missing));
      return System::nanoTime;
    }
  }

  /** Finds {@code clock_gettime}, which writes two 64-bit numbers: seconds and nanoseconds. */
  private static MethodHandle link() {
    return CLibrary.find(
            "clock_gettime",
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS),
            Linker.Option.critical(true))
        .orElseThrow(() -> new IllegalStateException("there is no clock_gettime"));
  }

  @Override
  public long nanoTime() {
    long[] time = new long[2];
    int result;
    try {
      result =
          (int) Function.CLOCK_GETTIME.invokeExact(CLOCK_BOOTTIME, MemorySegment.ofArray(time));
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot call clock_gettime", unexpected);
    }
    if (result != 0) {
      throw new IllegalStateException("clock_gettime does not support CLOCK_BOOTTIME");
    }
    return TimeUnit.SECONDS.toNanos(time[0]) + time[1];
  }
}
