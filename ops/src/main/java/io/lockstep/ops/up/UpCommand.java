package io.lockstep.ops.up;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.node.FileModes;
import io.lockstep.ops.node.ProcessSignals;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs {@code lockstep up}. It loads no library, because the nodes wait for its start. */
public final class UpCommand {
  private static final int HUNG_UP = 129;

  private final NodeLauncher launcher;
  private final PrintStream out;
  private final PrintStream err;

  UpCommand(NodeLauncher launcher, PrintStream out, PrintStream err) {
    this.launcher = launcher;
    this.out = out;
    this.err = err;
  }

  /** Returns nothing if neither {@code bin/lockstep} nor the runnable jar started this process. */
  public static Optional<UpCommand> ofProcess() {
    return NodeLauncher.ofProcess().map(found -> new UpCommand(found, System.out, System.err));
  }

  /** Returns the exit status. */
  public int run(List<String> arguments) {
    try {
      Optional<UpOptions> options =
          UpOptions.parse(arguments, System.getProperty("lockstep.up.data", "lockstep-data"));
      if (options.isEmpty()) {
        out.print(UpOptions.USAGE);
        return 0;
      }
      int status = launcher.prepare();
      return status == 0 ? runCluster(options.get()) : status;
    } catch (IllegalArgumentException wrong) {
      err.println(UpOptions.USAGE + "lockstep: " + wrong.getMessage());
      return ExitCode.USAGE.status();
    } catch (IOException | ReflectiveOperationException failed) {
      err.println("lockstep: cannot run the nodes: " + ErrorMessage.of(failed));
      return 1;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 1;
    }
  }

  private int runCluster(UpOptions options)
      throws IOException, InterruptedException, ReflectiveOperationException {
    // After the class cache was prepared, which all users share.
    FileModes.restrictNewFiles();
    Path folder = createFolder(options.data());
    LongSupplier seconds = () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
    TrialCluster cluster = new TrialCluster(options, launcher, out, err, seconds);
    ProcessSignals.handle("INT", () -> cluster.stop(0));
    ProcessSignals.handle("TERM", () -> cluster.stop(0));
    ProcessSignals.handle("HUP", () -> cluster.stop(HUNG_UP));
    return cluster.run(folder);
  }

  /** Creates the folder, and spells its path as the user's shell does. */
  private static Path createFolder(String name) throws IOException {
    Path folder = Files.createDirectories(Path.of(name).toAbsolutePath());
    try {
      Path spelled =
          Path.of(System.getenv().getOrDefault("PWD", ""))
              .resolve(name)
              .toAbsolutePath()
              .normalize();
      return Files.isSameFile(spelled, folder) ? spelled : folder;
    } catch (IOException | InvalidPathException wrongVariable) {
      return folder;
    }
  }
}
