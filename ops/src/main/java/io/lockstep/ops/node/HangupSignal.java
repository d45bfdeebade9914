package io.lockstep.ops.node;

import io.lockstep.raft.os.CLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what SIGHUP does. For a node that was started from a terminal, the signal means that the
 * terminal has closed, and the JVM stops the node. Any other node gets it from a service manager or
 * from logrotate, as a request to reload. Under {@code nohup} the signal stays ignored.
 */
final class HangupSignal {
  private static final Logger LOG = LoggerFactory.getLogger(HangupSignal.class);

  private static final int SIGHUP = 1;

  private HangupSignal() {}

  /** Runs {@code reload} at each SIGHUP, unless this process has a controlling terminal. */
  static void reloadUnlessAtTerminal(Runnable reload) {
    if (hasControllingTerminal()) {
      return;
    }
    try {
      if (!System.getenv().getOrDefault("INVOCATION_ID", "").isEmpty()) {
        stopIgnoring();
      }
      ProcessSignals.handle("HUP", reload);
    } catch (ReflectiveOperationException unavailable) {
      LOG.warn(
          "SIGHUP stops this node, because its JVM cannot handle signals: {}",
          unavailable.toString());
    }
  }

  /**
   * Under systemd the launcher ignores the signal, and the JVM handles no ignored signal. A
   * function without an effect takes its place, because the default would end the process.
   */
  private static void stopIgnoring() throws ReflectiveOperationException {
    try {
      MemorySegment harmless = Linker.nativeLinker().defaultLookup().findOrThrow("getpid");
      CLibrary.find("signal", FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT, ValueLayout.ADDRESS))
          .orElseThrow()
          .invokeExact(SIGHUP, harmless);
    } catch (Throwable e) {
      throw new ReflectiveOperationException(e);
    }
  }

  private static boolean hasControllingTerminal() {
    try (InputStream _ = Files.newInputStream(Path.of("/dev/tty"))) {
      return true;
    } catch (IOException none) {
      return false;
    }
  }
}
