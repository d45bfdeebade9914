package io.lockstep.ops.node;

import java.io.IOException;
import java.io.InputStream;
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

  private HangupSignal() {}

  /** Runs {@code reload} at each SIGHUP, unless this process has a controlling terminal. */
  static void reloadUnlessAtTerminal(Runnable reload) {
    if (hasControllingTerminal()) {
      return;
    }
    try {
      ProcessSignals.handle("HUP", reload);
    } catch (ReflectiveOperationException unavailable) {
      LOG.warn(
          "SIGHUP stops this node, because its JVM cannot handle signals: {}",
          unavailable.toString());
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
