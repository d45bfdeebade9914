package io.lockstep.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Revert.Action;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import picocli.CommandLine.Option;

/** A command that shows how it would return keys to an earlier state, asks, and does it. */
abstract class RevertingCommand extends ClusterCommand {
  private static final int LIMIT_MAX = 10_000;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask.")
  boolean yes;

  @Option(names = "--dry-run", description = "Only show the difference.")
  boolean dryRun;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description = "Show at most this many keys (default: 100). The command changes all.")
  int limit = 100;

  /** Checks the other options, and reads the preview. */
  abstract RevertPreview preview(Times times) throws IOException;

  /** The rest of the sentence about a key that has changed meanwhile. */
  abstract String conflict();

  /** The last line for people. */
  abstract String report(Json preview, Json done);

  @Override
  protected final int run() throws IOException {
    if (limit < 1 || limit > LIMIT_MAX) {
      throw CommandException.usage("--limit is " + limit + ": give 1 to " + LIMIT_MAX);
    }
    if (output().isJson() && !yes && !dryRun) {
      throw CommandException.usage("with -o json the command cannot ask: add --dry-run or --yes");
    }
    try {
      revert(Times.of(invocation()));
    } catch (LockstepException e) {
      if (!e.code().equals("keys-changed")) {
        throw e;
      }
      String key = e.problem().has("key") ? "'" + e.problem().text("key") + "'" : "a key";
      throw CommandException.refused(key + " " + conflict());
    }
    return ExitStatus.OK;
  }

  private void revert(Times times) throws IOException {
    RevertPreview preview = preview(times);
    long changes =
        preview.count(Action.CREATE) + preview.count(Action.UPDATE) + preview.count(Action.DELETE);
    if (!output().isJson()) {
      new RevertOutput(output(), times).print(preview);
    }
    RevertPreview.Warning warning = changes == 0 ? null : preview.warning();
    if (warning != null) {
      output().flush();
      if (warning.refuses() && !dryRun) {
        throw CommandException.refused("nothing was changed, because " + warning.text());
      }
      output().warn(warning.text());
    }
    if (dryRun || changes == 0) {
      output().result(preview.json(), changes == 0 ? "Nothing to revert." : "Nothing was changed.");
      return;
    }
    if (!yes) {
      confirm(changes);
    }
    Json done = preview.submit().get();
    output().result(done, report(preview.json(), done));
    if (done.number("skipped", 0) > preview.count(Action.SKIP)) {
      String keys = Text.count(done.number("skipped") - preview.count(Action.SKIP), "more key");
      String cause = preview.json().has("steps") ? "a key or its lease changed" : "a lease ended";
      output().warn(cause + " after the preview, so the revert skipped " + keys);
    }
  }

  private void confirm(long changes) throws IOException {
    output().prompt("Revert " + Text.count(changes, "key") + "? [y/N] ");
    String answer = new BufferedReader(new InputStreamReader(invocation().in(), UTF_8)).readLine();
    if (answer == null || !answer.strip().matches("(?i)y|yes")) {
      throw CommandException.refused("nothing was reverted: answer y, or add --yes");
    }
  }
}
