package io.lockstep.ops.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** One node process of {@code up}, with its log and the file that has its process id. */
record TrialNode(int number, Path folder, Process process) {
  private static final int TAIL_BYTES = 64 << 10;

  static TrialNode start(int number, Path folder, UpOptions options, NodeLauncher launcher)
      throws IOException {
    Path log = folder.resolve("n" + number + ".log");
    return new TrialNode(
        number, folder, launcher.start(options.nodeArguments(number, folder), log));
  }

  String name() {
    return "n" + number;
  }

  Path log() {
    return folder.resolve(name() + ".log");
  }

  void writePid() throws IOException {
    Files.writeString(pidFile(), process.pid() + "\n");
  }

  /** Waits for the end of the process, and returns its exit status. */
  int awaitEnd() throws IOException, InterruptedException {
    int status = process.waitFor();
    Files.deleteIfExists(pidFile());
    return status;
  }

  List<String> lastLines() throws IOException {
    try (InputStream in = Files.newInputStream(log())) {
      in.skipNBytes(Math.max(0, Files.size(log()) - TAIL_BYTES));
      List<String> lines = new String(in.readAllBytes(), UTF_8).lines().toList();
      return lines.subList(Math.max(0, lines.size() - 3), lines.size());
    }
  }

  private Path pidFile() {
    return folder.resolve(name() + ".pid");
  }
}
