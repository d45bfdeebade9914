package io.lockstep.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Revert.Action;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv revert}. */
@Command(
    description = {
      "Return the keys with a prefix to an earlier state.",
      "The command shows the difference, asks, and makes all changes at one new revision. It"
          + " changes nothing if a key with the prefix has changed meanwhile. It skips the keys"
          + " whose earlier lease has ended."
    },
    footer = "Example: lockstep kv revert app/ --to 15m")
public final class RevertCommand extends ClusterCommand {
  private static final int LIMIT_MAX = 10_000;

  @Parameters(paramLabel = "PREFIX", description = "The prefix.")
  String prefix = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "WHEN",
      description = "The state to return to: " + PastPoint.FORMS + ".")
  String to = "";

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask.")
  boolean yes;

  @Option(names = "--dry-run", description = "Only show the difference.")
  boolean dryRun;

  @Option(names = "--all", description = "Allow the empty prefix, which covers every key.")
  boolean all;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description = "Show at most this many keys (default: 100). The revert covers all.")
  int limit = 100;

  @Override
  protected int run() throws IOException {
    checkOptions();
    Times times = Times.of(invocation());
    PastPoint point = PastPoint.parse("--to", to, times);
    RevertPreview preview = preview(point, times);
    long changes =
        preview.count(Action.CREATE) + preview.count(Action.UPDATE) + preview.count(Action.DELETE);
    if (!output().isJson()) {
      new RevertOutput(output(), times).print(preview, point);
    }
    if (dryRun || changes == 0) {
      output().result(preview.json(), changes == 0 ? "Nothing to revert." : "Nothing was changed.");
      return ExitStatus.OK;
    }
    if (!yes) {
      confirm(changes);
    }
    Json done = submit(preview);
    output()
        .result(
            done,
            "Reverted at revision %d. To undo this, revert to revision %d."
                .formatted(done.number("revision"), preview.json().number("revision")));
    if (done.number("skipped", 0) > preview.count(Action.SKIP)) {
      String keys = Text.count(done.number("skipped") - preview.count(Action.SKIP), "more key");
      output().warn("a lease ended after the preview, so the revert skipped " + keys);
    }
    return ExitStatus.OK;
  }

  private void checkOptions() {
    if (prefix.isEmpty() && !all) {
      throw CommandException.usage("the empty prefix reverts every key: add --all to confirm that");
    }
    if (all && !prefix.isEmpty()) {
      throw CommandException.usage("--all needs the empty prefix: give '' or omit --all");
    }
    if (limit < 1 || limit > LIMIT_MAX) {
      throw CommandException.usage("--limit is " + limit + ": give 1 to " + LIMIT_MAX);
    }
    if (output().isJson() && !yes && !dryRun) {
      throw CommandException.usage("with -o json the command cannot ask: add --dry-run or --yes");
    }
  }

  private RevertPreview preview(PastPoint point, Times times) {
    Bytes keys = Input.argument(prefix, "give a shorter prefix");
    try {
      return RevertPreview.read(api(), keys, point, limit);
    } catch (LockstepException e) {
      if (!e.code().equals("compacted")) {
        throw e;
      }
      throw CommandException.refused(
          ("cannot revert to %s: %s and ends at revision %d. Give a point in between, or take the"
                  + " keys from a backup with 'lockstep backup extract'")
              .formatted(
                  point.text(),
                  Fields.historyStart(e.problem(), times),
                  e.problem().number("revision")));
    }
  }

  private void confirm(long changes) throws IOException {
    output().prompt("Revert " + Text.count(changes, "key") + "? [y/N] ");
    String answer = new BufferedReader(new InputStreamReader(invocation().in(), UTF_8)).readLine();
    if (answer == null || !answer.strip().matches("(?i)y|yes")) {
      throw CommandException.refused("nothing was reverted: answer y, or add --yes");
    }
  }

  private static Json submit(RevertPreview preview) {
    try {
      return preview.submit();
    } catch (LockstepException e) {
      if (!e.code().equals("keys-changed")) {
        throw e;
      }
      String key = e.problem().has("key") ? "'" + e.problem().text("key") + "'" : "a key";
      throw CommandException.refused(
          key + " changed after the preview, so nothing was reverted: run the command again");
    }
  }
}
