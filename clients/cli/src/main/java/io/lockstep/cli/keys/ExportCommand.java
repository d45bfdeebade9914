package io.lockstep.cli.keys;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Invocation;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.PrivateFile;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv export}. */
@Command(
    description = "Write the keys with a prefix as JSON for 'kv import', all at one revision.",
    footer = "Example: lockstep kv export app/ --file app.json")
public final class ExportCommand extends ClusterCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "The prefix (default: all keys).")
  String prefix = "";

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "Write this file with mode 600, in place of the standard output. The file"
              + " appears only when it is complete.",
      converter = CallerBytes.Any.class)
  String file = "-";

  @Mixin final ReadOptions state = new ReadOptions();

  @Override
  protected int run() throws IOException {
    if (file.equals("-")) {
      export(output());
      return ExitStatus.OK;
    }
    KeyScan scan;
    try (PrivateFile target = PrivateFile.create(CallerBytes.path(file))) {
      Invocation caller = invocation();
      scan =
          export(
              new Output(
                  new Invocation(
                      caller.environment(),
                      caller.in(),
                      target.stream(),
                      caller.err(),
                      false,
                      false),
                  true));
      target.commit();
    }
    output()
        .result(
            Json.object().put("exported", scan.count()).put("revision", scan.revision()),
            "Exported "
                + Text.count(scan.count(), "key")
                + " at revision "
                + scan.revision()
                + ".");
    return ExitStatus.OK;
  }

  @SuppressWarnings("try") // The progress report only needs to be closed.
  private KeyScan export(Output target) {
    KeyScan scan =
        new KeyScan(state.keys(lockstep(), invocation(), output()), prefix, Long.MAX_VALUE);
    // On a terminal the keys show the progress, and a report would overwrite them.
    try (Progress progress = target.isTerminal() ? null : output().progress(scan::progress)) {
      KeyOutput.writeAll(scan, KeyOutput::json, target::line);
      target.flush();
    }
    return scan;
  }
}
