package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Input;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.PastPoint;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv revert}. */
@Command(
    description = {
      "Return the keys with a prefix to an earlier state.",
      "The command shows the difference, asks for confirmation, and makes all changes at"
          + " one new revision. It changes nothing if a key with the prefix has changed since"
          + " it showed the difference. It skips the keys whose earlier lease has ended."
    },
    footer = "Example: lockstep kv revert app/ --to 15m")
public final class RevertCommand extends RevertingCommand {
  @Parameters(paramLabel = "PREFIX", description = "The prefix.")
  String prefix = "";

  @Option(
      names = "--to",
      paramLabel = "WHEN",
      description = "The state to return to: " + PastPoint.FORMS + ".")
  @Nullable String to;

  @Option(
      names = "--from-backup",
      paramLabel = "FILE",
      description =
          "Return to the state in this backup. This needs the server's package on this machine."
              + " If more than 256 keys or 1 MiB change, the changes take several revisions.")
  @Nullable Path backup;

  @Option(names = "--all", description = "Allow the empty prefix, which covers every key.")
  boolean all;

  @Override
  RevertPreview preview(Times times) throws IOException {
    if (prefix.isEmpty() && !all) {
      throw CommandException.usage("the empty prefix reverts every key: add --all to confirm that");
    }
    if (all && !prefix.isEmpty()) {
      throw CommandException.usage("--all needs the empty prefix: give '' or omit --all");
    }
    Bytes keys = Input.argument(prefix, "give a shorter prefix");
    if (to != null && backup == null) {
      return previewOfHistory(keys, PastPoint.parse("--to", to, times), times);
    }
    if (backup != null && to == null) {
      BackupKeys earlier = BackupKeys.read(backup, prefix);
      KeyScan current = new KeyScan(lockstep().kv(), prefix, Long.MAX_VALUE);
      return new BackupRevert(api(), earlier, current, output()).preview(limit, times);
    }
    throw CommandException.usage("give either --to or --from-backup");
  }

  private RevertPreview previewOfHistory(Bytes keys, PastPoint point, Times times) {
    point.refuseIfMeantAsTime(api());
    try {
      return RevertPreview.ofPrefix(api(), keys, point, limit, times);
    } catch (LockstepException e) {
      if (!e.code().equals("compacted")) {
        throw e;
      }
      throw CommandException.refused(
          ("cannot revert to %s: %s and ends at revision %d. Give a point in between, or a backup"
                  + " with --from-backup")
              .formatted(
                  point.text(),
                  Fields.historyStart(e.problem(), times),
                  e.problem().number("revision")));
    }
  }

  @Override
  String conflict() {
    return "changed after the preview, so nothing was reverted: run the command again";
  }

  @Override
  String report(Json preview, Json done) {
    return "Reverted at revision %d. To undo this, revert to revision %d."
        .formatted(done.number("revision"), preview.number("revision"));
  }
}
