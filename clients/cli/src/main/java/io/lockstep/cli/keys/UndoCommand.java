package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv undo}. */
@Command(
    description = {
      "Undo the changes of one revision.",
      "The command shows the difference, asks for confirmation, and restores all keys that"
          + " the revision changed, at one new revision. It changes nothing if one of these"
          + " keys is no longer as the revision left it. It skips the keys whose earlier"
          + " lease has ended.",
      "An undo of more than 10,000 keys or 16 MiB takes several steps, each with its own"
          + " revision. An undo in steps skips the keys that have changed since the revision."
          + " If it is interrupted, run it again."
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
    long number = Long.parseLong(revision.strip());
    try {
      return RevertPreview.ofRevision(api(), number, limit, times);
    } catch (LockstepException e) {
      // After an interrupted undo, the first keys of a large revision have changed.
      boolean mayBeLarge = e.code().equals("revert-too-large") || e.code().equals("keys-changed");
      RevertPreview inSteps =
          mayBeLarge ? new UndoInSteps(api(), number, output()).preview(limit, times) : null;
      if (inSteps == null) {
        throw e;
      }
      return inSteps;
    }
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
