package io.lockstep.ops.node;

import io.lockstep.raft.os.CLibrary;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disk of a node. While the process has no free file descriptor, a thread that opens a file
 * waits and tries again. To the rest of the node that is a slow disk: nothing is acknowledged
 * early, and a stalled leader steps down. Writes and forces are never repeated.
 */
final class WaitingDisk implements Disk {
  static final WaitingDisk INSTANCE = new WaitingDisk(100);

  private static final Logger LOG = LoggerFactory.getLogger(WaitingDisk.class);
  private static final int ENFILE = 23;
  private static final int EMFILE = 24;
  private static final int ATTEMPTS_PER_WARNING = 600;

  private final long pauseMillis;

  WaitingDisk(long pauseMillis) {
    this.pauseMillis = pauseMillis;
  }

  @Override
  public <T> T withDescriptors(Path path, Opening<T> action) throws IOException {
    for (long failures = 0; ; failures++) {
      try {
        T opened = action.run();
        if (failures > 0) {
          LOG.info("has opened {} after {} failed attempts", path, failures);
        }
        return opened;
      } catch (IOException e) {
        if (!Disk.mentions(e, errorText(EMFILE)) && !Disk.mentions(e, errorText(ENFILE))) {
          throw e;
        }
      }
      if (failures % ATTEMPTS_PER_WARNING == 0) {
        LOG.warn(
            "cannot open {} (retrying): the limit on open files is reached. Raise 'ulimit -n',"
                + " LimitNOFILE of the systemd unit, the container's nofile limit, or the host's"
                + " fs.file-max",
            path);
      }
      pause(path);
    }
  }

  private void pause(Path path) throws InterruptedIOException {
    try {
      Thread.sleep(pauseMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting to open " + path);
    }
  }

  /** Java reports an error only by the C library's text, which is in the language of the locale. */
  @SuppressWarnings("restricted") // strerror returns a string that ends with a zero byte
  private static String errorText(int number) {
    MethodHandle strerror =
        CLibrary.find("strerror", FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT))
            .orElse(null);
    if (strerror == null) {
      return "Too many open files";
    }
    try {
      return ((MemorySegment) strerror.invokeExact(number))
          .reinterpret(Integer.MAX_VALUE)
          .getString(0);
    } catch (Throwable impossible) {
      throw new IllegalStateException("cannot call strerror", impossible);
    }
  }
}
