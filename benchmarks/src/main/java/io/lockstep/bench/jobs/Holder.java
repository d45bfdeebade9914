package io.lockstep.bench.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** A wrapper whose command sleeps. Its costs are those of all its processes but the command. */
final class Holder implements AutoCloseable {
  private final Process wrapper;
  private final ProcessHandle command;

  /** Returns when the command has begun. */
  Holder(Wrapper program, String job) throws IOException {
    wrapper =
        new ProcessBuilder(program.command(job, "sh", "-c", "echo $$; exec sleep 86400"))
            .redirectErrorStream(true)
            .start();
    String line = wrapper.inputReader(UTF_8).readLine();
    if (line == null || !line.matches("[0-9]+")) {
      wrapper.destroy();
      throw new IOException(program.title() + " has not run its command: " + line);
    }
    command = ProcessHandle.of(Long.parseLong(line)).orElseThrow();
  }

  /**
   * The processes that last. A short one counts with its processor time when its parent has waited
   * for it.
   */
  List<ProcessHandle> lastingProcesses(Runnable pause) {
    List<ProcessHandle> before =
        Stream.concat(Stream.of(wrapper.toHandle()), wrapper.descendants()).toList();
    pause.run();
    return before.stream()
        .filter(process -> process.isAlive() && !process.equals(command))
        .toList();
  }

  /** Throws if the wrapper has given up its lock. */
  void requireHolding() throws IOException {
    if (!wrapper.isAlive() || !command.isAlive()) {
      throw new IOException("a holder has ended early");
    }
  }

  @Override
  public void close() {
    command.destroy();
    wrapper.onExit().join();
  }
}
