package io.lockstep.cli.data;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv undo}. */
@Command(
    description = {
      "Undo the changes of one revision.",
      "The command shows the difference, asks, and changes all keys of the revision at one new"
          + " revision. It changes nothing if one of them is no longer as the revision left it. It"
          + " skips the keys whose earlier lease has ended."
    },
    footer = "Example: lockstep kv undo 41")
public final class UndoCommand extends RevertingCommand {
  @Parameters(
      paramLabel = "REVISION",
      description = "The revision, as 'lockstep changes' lists it.")
  String revision = "";

  @Override
  RevertPreview preview(Times times) {
    if (!revision.strip().matches("[1-9]\\d{0,14}")) {
      throw CommandException.usage(
          "'"
              + revision
              + "' is not a revision: find one with 'lockstep changes', or return to a"
              + " time with 'lockstep kv revert'");
    }
    return RevertPreview.ofRevision(api(), Long.parseLong(revision.strip()), limit, times);
  }

  @Override
  String conflict() {
    return "has changed since revision "
        + revision.strip()
        + ", so nothing was undone: see 'lockstep kv history', or use 'lockstep kv revert'";
  }

  @Override
  String report(Json preview, Json done) {
    return "Undone at revision " + done.number("revision") + ".";
  }
}
