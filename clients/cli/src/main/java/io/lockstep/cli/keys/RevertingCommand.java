package io.lockstep.cli.keys;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Confirmation;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Revert.Action;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that shows how it would return keys to an earlier state, asks, and does it. */
abstract class RevertingCommand extends ClusterCommand {
  private static final int LIMIT_MAX = 10_000;

  @Mixin final Confirmation confirmation = new Confirmation();

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description =
          "Show at most this many keys (default: 100). The command still changes all of them.")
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
    confirmation.check(output());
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
      if (warning.refuses() && !confirmation.dryRun) {
        throw CommandException.refused("nothing was changed, because " + warning.text());
      }
      output().warn(warning.text());
    }
    if (confirmation.dryRun || changes == 0) {
      output().result(preview.json(), changes == 0 ? "Nothing to revert." : "Nothing was changed.");
      return;
    }
    confirmation.require(Text.count(changes, "key"), invocation(), output());
    Json done = preview.submit().get();
    output().result(done, report(preview.json(), done));
    if (done.number("skipped", 0) > preview.count(Action.SKIP)) {
      String keys = Text.count(done.number("skipped") - preview.count(Action.SKIP), "more key");
      String cause = preview.json().has("steps") ? "a key or its lease changed" : "a lease ended";
      output().warn(cause + " after the preview, so the revert skipped " + keys);
    }
  }
}
