package io.lockstep.bench.compare;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs {@link JraftPuts} in a new process, and gives it its turns. Blocks the calling thread. */
final class JraftProcess implements AutoCloseable {
  static final String PRODUCT = "SOFAJRaft";

  /** The works that are measured, with the number of their clients. */
  static final Map<Work, Integer> CLIENTS = Map.of(Work.PUT, 64, Work.PUT_256, 256);

  private final Path directory;
  private final Process process;
  private final BufferedWriter requests;
  private final BufferedReader output;

  /** Starts the process, with its data in a new folder below {@code data}. */
  JraftProcess(Path data) throws IOException {
    directory = Files.createTempDirectory(data, "bench");
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx2g",
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                JraftPuts.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    requests = process.outputWriter(StandardCharsets.UTF_8);
    output = process.inputReader(StandardCharsets.UTF_8);
  }

  /** Returns null if the work is not measured for this library. */
  @Nullable Workload create(Work work) {
    Integer clients = CLIENTS.get(work);
    return clients == null
        ? null
        : Workload.of(seconds -> puts(clients, seconds), Figure::perSecond, () -> {});
  }

  /** Measures puts in a closed loop. If the process ends, the exception contains its output. */
  Measurement puts(int clients, int seconds) {
    try {
      requests.write(clients + " " + seconds + "\n");
      requests.flush();
      StringBuilder otherLines = new StringBuilder();
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(JraftPuts.RESULT_PREFIX)) {
          return Measurement.fromLine(line.substring(JraftPuts.RESULT_PREFIX.length()));
        }
        otherLines.append('\n').append(line);
      }
      throw new IOException(PRODUCT + " has ended:" + otherLines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the process and deletes its data. */
  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    RunningCluster.delete(directory);
  }
}
