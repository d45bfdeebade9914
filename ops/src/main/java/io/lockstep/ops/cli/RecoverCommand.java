package io.lockstep.ops.cli;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.Survivor;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Creates the data directory for the first node of a new cluster from the data directory of a
 * surviving member.
 */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    resourceBundle = NewClusterOptions.TEXTS,
    description = {
      "Creates the data directory for the first node of a new cluster from that of a surviving",
      "member, after a majority is permanently lost. All writes that this member had received are",
      "kept, even uncommitted ones; all others are lost, even acknowledged ones. Do not use this",
      "if a majority may still come back. Run it for one member only."
    },
    footer = {"", "Exit status: 0 done; 2 wrong options; 71 a directory cannot be used."})
public final class RecoverCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The data directory of the stopped member.")
  private String survivor = "";

  @Mixin private final NewClusterOptions options = new NewClusterOptions();

  @Override
  public Integer call() throws StartupException {
    NewClusterOptions.Values wanted = options.values();
    Survivor found = Survivor.read(Path.of(survivor), wanted.id(), wanted.journal());
    PrintWriter out = wanted.out();
    out.println(
        survivor
            + " ends with entry "
            + found.last().index()
            + " of term "
            + found.last().term()
            + ". If another surviving member ends with a higher term, or with a later entry of the"
            + " same term, recover from that one");
    out.println(
        "recovered the snapshot up to entry "
            + found.snapshot().index()
            + ", and "
            + found.uncertainEntries()
            + " entries after it, which may include uncommitted ones");
    wanted.create(found.origin()).printNextSteps(out, wanted.directory(), wanted.id());
    return ExitCode.OK.status();
  }
}
