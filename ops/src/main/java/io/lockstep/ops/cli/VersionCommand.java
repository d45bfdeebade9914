package io.lockstep.ops.cli;

import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the version, as {@code --version} does. */
@Command(
    name = "version",
    mixinStandardHelpOptions = true,
    description = "Prints the version and the commit.")
public final class VersionCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    for (String line : new BuildVersion().getVersion()) {
      out.println(line);
    }
    out.flush();
    return 0;
  }
}
