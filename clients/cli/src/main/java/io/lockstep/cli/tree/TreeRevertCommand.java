package io.lockstep.cli.tree;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.Color;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Confirmation;
import io.lockstep.cli.common.DigestOption;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.PastPoint;
import io.lockstep.cli.history.ValueDifference;
import io.lockstep.cli.keys.RevertOutput;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep tree revert}. */
@Command(
    description = {
      "Undo the deletions and changes in a subtree since an earlier point.",
      "The command shows the difference, and asks for confirmation. It creates the deleted"
          + " persistent znodes again, and restores data and ACLs. It deletes nothing, and"
          + " skips the znodes that change after the preview. Versions and sequence numbers"
          + " continue above the old ones.",
      "A large subtree takes several revisions. If the command is interrupted, run it again with"
          + " the same revision."
    },
    footer = "Example: lockstep tree revert /hbase --to 15m")
public final class TreeRevertCommand extends ClusterCommand {
  private static final List<String> TOTALS = List.of("created", "updated", "skipped", "hidden");

  @Parameters(paramLabel = "PATH", description = "The top of the subtree. It need not exist now.")
  String path = "";

  @Option(
      names = "--to",
      paramLabel = "WHEN",
      description = "The state to return to: " + PastPoint.FORMS + ".")
  @Nullable String to;

  @Option(
      names = "--from-backup",
      paramLabel = "FILE",
      description =
          "Return to the state in this backup instead. This needs the server's package on this"
              + " machine. Versions and sequence numbers then continue only above those in the"
              + " backup and the present tree.")
  @Nullable Path backup;

  @Option(names = "--all", description = "Allow the path /, which covers every znode.")
  boolean all;

  @Option(
      names = "--only-deleted",
      description = "With --to: bring back deleted znodes, and leave the others as they are.")
  boolean onlyDeleted;

  @Mixin final Confirmation confirmation = new Confirmation();

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description =
          "Show at most this many znodes (default: 100). The command still changes all of them.")
  int limit = 100;

  @Mixin final DigestOption digest = new DigestOption();

  @Override
  protected int run() throws IOException {
    if ((to == null) == (backup == null)) {
      throw CommandException.usage("give either --to or --from-backup");
    }
    if (onlyDeleted && to == null) {
      throw CommandException.usage("--only-deleted needs --to");
    }
    confirmation.check(output());
    if (path.equals("/") != all) {
      throw CommandException.usage(
          all
              ? "--all needs the path /: give / or omit --all"
              : "the path / reverts every znode: add --all to confirm that");
    }
    Times times = Times.of(invocation());
    TreeApi tree = new TreeApi(api(), output(), digest.credentials());
    BackupNodes saved = backup == null ? null : new BackupNodes(tree, backup, path);
    Json preview =
        saved == null
            ? preview(tree, PastPoint.parse("--to", Objects.requireNonNull(to), times), times)
            : saved.preview(TreeApi.limit(limit));
    if (!output().isJson()) {
      print(preview, times);
      tree.noteHidden(preview, "znode");
    }
    long changes = changed(preview);
    if (changes == 0) {
      output().result(preview, "Nothing to revert.");
    } else if (confirmation.dryRun) {
      output().result(preview, "Nothing was changed.");
    } else {
      confirmation.require(Text.count(changes, "znode"), invocation(), output());
      Json done = saved == null ? apply(tree, preview) : saved.apply(preview);
      String nodes = Text.count(changed(done), "znode");
      output().result(done, "Reverted " + nodes + " at revision " + done.number("revision") + ".");
      if (changed(done) < changes) {
        output().flush();
        String left = Text.count(changes - changed(done), "more znode");
        String cause =
            saved == null
                ? "the tree changed after the preview"
                : "a parent is missing, its ACL forbids children, or the tree has changed";
        output().warn(cause + ", so the revert skipped " + left);
      }
    }
    return ExitStatus.OK;
  }

  private static long changed(Json totals) {
    return totals.number("created", 0) + totals.number("updated", 0);
  }

  private Json preview(TreeApi tree, PastPoint point, Times times) {
    ApiRequest request =
        tree.get("revert", path)
            .query("limit", TreeApi.limit(limit))
            .query("only_deleted", onlyDeleted ? true : null);
    point.refuseIfMeantAsTime(api());
    try {
      return tree.call(point.addTo(request, "to_revision", "to_time"));
    } catch (LockstepException e) {
      if (!e.code().equals("compacted")) {
        throw e;
      }
      throw CommandException.refused(
          "cannot revert to %s: %s. Give a later point, or --from-backup"
              .formatted(point.text(), Fields.historyStart(e.problem(), times)));
    }
  }

  private void print(Json preview, Times times) {
    String time = preview.has("to_time") ? " (" + Fields.time(preview, "to_time", times) + ")" : "";
    output().line("Revert " + path + " to revision " + preview.number("to_revision") + time + ":");
    List<Json> changes = preview.list("changes");
    changes.forEach(change -> print(change, new RevertOutput(output(), times)));
    long unlisted = changed(preview) + preview.number("skipped") - changes.size();
    if (unlisted > 0) {
      output().line("... and " + Text.count(unlisted, "more znode") + " (see --limit)");
    }
    output()
        .line(
            "%s to create, %s to update, %s to skip."
                .formatted(preview.get("created"), preview.get("updated"), preview.get("skipped")));
  }

  private void print(Json change, RevertOutput lines) {
    String heading = change.text("action") + " " + change.text("path");
    if (change.has("reason")) {
      output().line(Color.YELLOW, heading + ": " + reason(change.text("reason")));
      return;
    }
    output().line(Color.BOLD, heading);
    Json current = change.get("current");
    Json target = change.get("target");
    Bytes before = TreeOutput.data(current);
    Bytes after = TreeOutput.data(target);
    if (before.size() > 0) {
      ValueDifference values = ValueDifference.of(before, after);
      lines.print(Color.RED, "-", values.before());
      lines.print(Color.GREEN, "+", values.after());
    } else if (after.size() > 0) {
      lines.print(Color.GREEN, "+", ValueDifference.lines(after));
    }
    if (target.has("acl")) {
      String from = current.has("acl") ? TreeOutput.acl(current) + " -> " : "";
      output().line("  acl: " + from + TreeOutput.acl(target));
    }
  }

  private String reason(String code) {
    return switch (code) {
      case "node-changed" -> "it has changed after the preview";
      case "ephemeral" -> "an ephemeral znode has its path now";
      case "parent-missing" -> "its parent is ephemeral, or does not return";
      case "acl-denied" -> "an ACL forbids the change, so " + digest.advice();
      default -> code;
    };
  }

  /** Applies all steps, and returns their totals with the last revision. */
  private Json apply(TreeApi tree, Json preview) {
    Json totals = Json.object();
    AtomicLong reverted = new AtomicLong();
    Progress progress =
        output().progress(() -> "reverted " + reverted + " of " + changed(preview) + " znodes");
    try (progress) {
      String from = null;
      do {
        Json step = tree.call(step(tree, preview, from));
        TOTALS.forEach(name -> totals.put(name, totals.number(name, 0) + step.number(name)));
        reverted.set(changed(totals.put("revision", step.number("revision"))));
        from = step.has("next") ? step.text("next") : null;
      } while (from != null);
    } catch (LockstepException e) {
      if (reverted.get() > 0) {
        output()
            .warn(
                "reverted only %s: run the command again with --to %s"
                    .formatted(Text.count(reverted.get(), "znode"), preview.get("to_revision")));
      }
      throw e;
    }
    return totals;
  }

  private ApiRequest step(TreeApi tree, Json preview, @Nullable String from) {
    Json body =
        Json.object()
            .put("to_revision", preview.number("to_revision"))
            .put("preview_revision", preview.number("revision"))
            .put("from", from);
    ApiRequest request = tree.request(ApiRequest::post, "revert", path);
    return request
        .query("all", all ? true : null)
        .query("only_deleted", onlyDeleted ? true : null)
        .body(body)
        .retry(Retry.KEYED);
  }
}
