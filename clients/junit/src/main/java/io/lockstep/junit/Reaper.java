package io.lockstep.junit;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A shell that kills a node and deletes its folder if this JVM dies without a shutdown hook. It
 * learns that from the end of its input, so it works with every version of the server.
 */
final class Reaper {
  private static final String SCRIPT =
      "trap '' HUP INT TERM; node=$1; while read -r _; do node=; done;"
          + " [ -z \"$node\" ] || kill -9 \"$node\"; rm -rf \"$2\" || { sleep 1; rm -rf \"$2\"; }";

  private final Process shell;

  @SuppressWarnings("FutureReturnValueIgnored") // forgetNode does not throw
  Reaper(Process node, Path folder) throws IOException {
    shell =
        new ProcessBuilder("/bin/sh", "-c", SCRIPT, "reaper", "" + node.pid(), folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    node.onExit().thenRun(this::forgetNode);
  }

  /** After the node's end, another process may get its id. */
  private void forgetNode() {
    try {
      shell.getOutputStream().write('\n');
      shell.getOutputStream().flush();
    } catch (IOException ignored) {
      // The shell has ended.
    }
  }

  void dismiss() {
    shell.destroyForcibly();
  }
}
