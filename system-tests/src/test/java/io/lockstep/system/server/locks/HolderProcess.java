package io.lockstep.system.server.locks;

import io.lockstep.system.harness.Tools;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A running {@link HolderMain}, which a test can suspend. */
final class HolderProcess implements AutoCloseable {
  private final Process process;
  private final BufferedReader answers;

  HolderProcess(String acquireUri, String claim) throws IOException, URISyntaxException {
    Path classes =
        Path.of(HolderMain.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx64m",
                "-cp",
                classes.toString(),
                HolderMain.class.getName(),
                acquireUri,
                claim)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    answers = process.inputReader(StandardCharsets.UTF_8);
  }

  /** Sends one command. */
  void tell(String line) throws IOException {
    process.outputWriter(StandardCharsets.UTF_8).write(line + "\n");
    process.outputWriter(StandardCharsets.UTF_8).flush();
  }

  /** Returns the next line of its output. */
  String hear() throws Exception {
    return CompletableFuture.supplyAsync(this::line, task -> Thread.ofVirtual().start(task))
        .get(40, TimeUnit.SECONDS);
  }

  private String line() {
    try {
      return String.valueOf(answers.readLine());
    } catch (IOException ended) {
      return ended.toString();
    }
  }

  String ask(String line) throws Exception {
    tell(line);
    return hear();
  }

  /** Sends the signal STOP or CONT. */
  void signal(String name) throws IOException, InterruptedException {
    Tools.run("kill", "-" + name, Long.toString(process.pid()));
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
