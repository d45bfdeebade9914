package io.lockstep.raft.journal.chronicle;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.Wires;
import net.openhft.posix.PosixAPI;

/** Chronicle's initialization, which otherwise delays the first segment of a process. */
public final class ChronicleLibrary {
  private static final int JAVA_WITH_ALL_CLEANERS = 25;

  private ChronicleLibrary() {}

  /**
   * Initializes Chronicle's classes and loads its native code; creates no queue. No other thread
   * may use Chronicle meanwhile: two threads that initialize classes which refer to each other can
   * deadlock.
   */
  public static void initialize() throws IOException {
    if (Runtime.version().feature() > JAVA_WITH_ALL_CLEANERS) {
      UnusedCleaner.silence();
    }
    try {
      for (Class<?> slow : List.of(SingleChronicleQueueBuilder.class, Wires.class)) {
        MethodHandles.lookup().ensureInitialized(slow);
      }
      var _ = PosixAPI.posix();
    } catch (IllegalAccessException | RuntimeException | LinkageError e) {
      throw new IOException("Chronicle could not initialize itself: " + e, e);
    }
  }

  /**
   * Chronicle loads two cleaners of buffers, and uses the one on {@code Unsafe}. The other one
   * warns if the JDK lacks its internal class. This class delays the cost of the JDK's logging
   * until then.
   */
  private static final class UnusedCleaner {
    /** The JDK forgets the level of a logger without a reference. */
    private static final Logger LOGGER =
        Logger.getLogger(
            "net.openhft.chronicle.core.internal.cleaner.ReflectionBasedByteBufferCleanerService");

    static void silence() {
      LOGGER.setLevel(Level.SEVERE);
    }
  }
}
