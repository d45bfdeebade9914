package io.lockstep.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The end of a command's parent does not hide the exit status that the parent has written. */
@Timeout(120)
class ScriptLauncherTest {
  private final List<Event> events = new ArrayList<>();

  @Test
  void cancellationFollowsAnUnreadExitStatus() throws Exception {
    Process pipe = new ProcessBuilder("cat").start();
    try {
      Path exitPipe = Path.of("/proc/" + pipe.pid() + "/fd/0");
      Files.writeString(exitPipe, "exit 7 4\n");
      launcherWith(exitPipe).cancelAfterReports(7, events::add);
    } finally {
      pipe.getOutputStream().close();
    }
    ScriptLauncher.relay(pipe.getInputStream(), events::add);

    assertEquals(
        List.of(new Event.Exited(7, 4), new Event.Cancelled(7), new Event.LauncherDied()), events);
  }

  @Test
  void cancellationArrivesIfThePipeCannotBeOpened(@TempDir Path folder) {
    launcherWith(folder.resolve("missing")).cancelAfterReports(7, events::add);

    assertEquals(List.of(new Event.Cancelled(7)), events);
  }

  private static ScriptLauncher launcherWith(Path exitPipe) {
    return ScriptLauncher.parse("0 0 0 0 " + exitPipe + " 0 0");
  }
}
