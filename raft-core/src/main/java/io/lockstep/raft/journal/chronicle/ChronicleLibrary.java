package io.lockstep.raft.journal.chronicle;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.Wires;
import net.openhft.posix.PosixAPI;

/** Chronicle's initialization, which otherwise delays the first segment of a process. */
public final class ChronicleLibrary {
  private ChronicleLibrary() {}

  /**
   * Initializes Chronicle's classes and loads its native code; creates no queue. No other thread
   * may use Chronicle meanwhile: two threads that initialize classes which refer to each other can
   * deadlock.
   */
  public static void initialize() throws IOException {
    try {
      for (Class<?> slow : List.of(SingleChronicleQueueBuilder.class, Wires.class)) {
        MethodHandles.lookup().ensureInitialized(slow);
      }
      var _ = PosixAPI.posix();
    } catch (IllegalAccessException | RuntimeException | LinkageError e) {
      throw new IOException("Chronicle could not initialize itself: " + e, e);
    }
  }
}
