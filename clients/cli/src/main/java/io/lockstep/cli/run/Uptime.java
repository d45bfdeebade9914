package io.lockstep.cli.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The clock of the guard: the time since the boot, which also counts a suspension. */
final class Uptime implements AutoCloseable {
  private static final String FILE = "/proc/uptime";

  /** The position of the start time among the fields of {@code stat} that follow the name. */
  private static final int START_FIELD = 19;

  /** Null if systemd's {@code ProcSubset=pid} hides it. */
  private final @Nullable ProcFile file;

  Uptime() throws IOException {
    file = Files.exists(Path.of(FILE)) ? new ProcFile(FILE) : null;
  }

  long millis() throws IOException {
    if (file == null) {
      return CompletableFuture.supplyAsync(Uptime::startOfThread, task -> new Thread(task).start())
          .join();
    }
    String text = file.read();
    return Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", "")) * 10;
  }

  private static long startOfThread() {
    try (ProcFile stat = new ProcFile("/proc/thread-self/stat")) {
      return Long.parseLong(stat.read().replaceFirst(".*\\) ", "").split(" ", -1)[START_FIELD])
          * 10;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}
