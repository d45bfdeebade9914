package io.lockstep.cli.run;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A process whose state can be read without opening a file. Only one thread may use it. */
final class WatchedProcess implements AutoCloseable {
  private static final char EXITED = 'X';

  private final long pid;
  private final @Nullable ProcFile stat;

  WatchedProcess(long pid) {
    this.pid = pid;
    this.stat = open(pid);
  }

  private static @Nullable ProcFile open(long pid) {
    try {
      return new ProcFile("/proc/" + pid + "/stat");
    } catch (IOException exited) {
      return null;
    }
  }

  long pid() {
    return pid;
  }

  /** Whether a signal has stopped the process. One that has exited is not stopped. */
  boolean isStopped() {
    return state() == 'T';
  }

  /** Whether the process has neither exited nor been stopped. */
  boolean isActive() {
    return "RSD".indexOf(state()) >= 0;
  }

  /** False on a system without {@code /proc}. */
  boolean isZombie() {
    return state() == 'Z';
  }

  private char state() {
    try {
      String text = stat == null ? "" : stat.read();
      return text.isEmpty() ? EXITED : text.charAt(text.lastIndexOf(')') + 2);
    } catch (IOException exited) {
      return EXITED;
    }
  }

  @Override
  public void close() {
    if (stat != null) {
      stat.close();
    }
  }
}
