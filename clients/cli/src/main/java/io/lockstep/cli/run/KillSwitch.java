package io.lockstep.cli.run;

import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A shell that kills the processes of a {@link JvmGuard} when this JVM dies. It reads their ids
 * from a pipe, which the system closes at the JVM's death. Only one thread may use this class.
 */
final class KillSwitch {
  /** The shell stops each process before it looks for children, so that none can start another. */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM TSTP
      found=
      while read -r line; do found=$line; done
      all=$found
      while [ -n "$found" ]; do
        kill -s STOP $found
        found=$(ps -A -o pid= -o ppid= | while read -r pid parent; do
          case " $all " in (*" $pid "*) ;; (*" $parent "*) printf '%s ' "$pid" ;; esac
        done)
        all="$all $found"
      done
      kill -s KILL $all
      """;

  private final Writer pipe;
  private List<Long> sent = List.of();

  KillSwitch() throws IOException {
    pipe =
        new ProcessBuilder("/bin/sh", "-c", SCRIPT, "lockstep-kill-switch")
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD)
            .start()
            .outputWriter();
  }

  /** Replaces the processes to kill. Returns false if the shell has died. */
  boolean cover(List<Long> pids) {
    if (pids.equals(sent)) {
      return true;
    }
    sent = pids;
    try {
      pipe.write(pids.stream().map(String::valueOf).collect(Collectors.joining(" ", "", "\n")));
      pipe.flush();
      return true;
    } catch (IOException dead) {
      return false;
    }
  }

  /** Makes the shell kill the covered processes, and exit. */
  void trigger() {
    try {
      pipe.close();
    } catch (IOException dead) {
      // The guard has killed the processes itself.
    }
  }
}
