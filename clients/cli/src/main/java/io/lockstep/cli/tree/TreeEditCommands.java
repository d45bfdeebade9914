package io.lockstep.cli.tree;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Confirmation;
import io.lockstep.cli.common.DigestOption;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Input;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change the nodes of ZooKeeper's tree. */
public final class TreeEditCommands {
  private static final int DATA_BYTES_MAX = 16 << 20;

  private TreeEditCommands() {}

  /** A command that changes one node. */
  abstract static class OfNode extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "PATH", description = "The path of the znode.")
    String path = "";

    @Mixin final DigestOption digest = new DigestOption();

    final TreeApi tree() throws IOException {
      return new TreeApi(api(), output(), digest.credentials());
    }

    final int send(TreeApi tree, ApiRequest request, String participle) {
      Json done = tree.edit(request.retry(Retry.KEYED));
      output()
          .result(
              done,
              participle
                  + " "
                  + done.text("path", path)
                  + " at revision "
                  + done.number("revision")
                  + ".");
      return ExitStatus.OK;
    }
  }

  /** A command that writes data or an ACL. */
  abstract static class Write extends OfNode {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "DATA",
        description = "The data as text, or - for the standard input.")
    @Nullable String data;

    @Option(
        names = "--file",
        paramLabel = "FILE",
        description = "Read the data from this file, or from the standard input for -.")
    @Nullable String file;

    @Option(
        names = "--acl",
        paramLabel = "ACL",
        description = "The ACL, as in world:anyone:r,sasl:kafka:cdrwa.")
    @Nullable String acl;

    final Json body() throws IOException {
      if (data != null && file != null) {
        throw CommandException.usage("give either DATA or --file");
      }
      Json body = Json.object().put("acl", acl == null ? null : TreeOutput.parseAcl(acl));
      if ("-".equals(data)) {
        body.put("data_base64", Input.read("-", invocation(), DATA_BYTES_MAX));
      } else if (data != null) {
        body.put("data_base64", Input.argument(data, "use --file").toArray());
      } else if (file != null) {
        body.put("data_base64", Input.read(file, invocation(), DATA_BYTES_MAX));
      }
      return body;
    }
  }

  /** {@code tree create}. */
  @Command(
      description = {
        "Create a persistent znode.",
        "Without --acl, its ACL allows everything to everyone."
      },
      footer = "Example: lockstep tree create /app/config/mode fast --parents")
  public static final class Create extends Write {
    @Option(
        names = "--parents",
        description =
            "Also create missing ancestors, with an ACL that allows everything to everyone.")
    boolean parents;

    @Override
    protected int run() throws IOException {
      Json body = body().put("parents", parents);
      TreeApi tree = tree();
      return send(tree, tree.request(ApiRequest::post, "nodes", path).body(body), "Created");
    }
  }

  /** {@code tree set}. */
  @Command(
      description = "Replace the data or the ACL of a znode that is not ephemeral.",
      footer = "Example: lockstep tree set /app/config/mode slow --if-version 0")
  public static final class SetNode extends Write {
    @Option(
        names = "--if-version",
        paramLabel = "VERSION",
        description = "Fail unless the data has this version.")
    @Nullable Integer version;

    @Override
    protected int run() throws IOException {
      Json body = body();
      if (body.fields().isEmpty()) {
        throw CommandException.usage("there is nothing to set: give DATA, --file or --acl");
      }
      TreeApi tree = tree();
      return send(
          tree,
          tree.request(ApiRequest::put, "nodes", path).query("if_version", version).body(body),
          "Set");
    }
  }

  /** {@code tree delete}. */
  @Command(
      description = {
        "Delete a znode, or a subtree after a preview.",
        "The command deletes no ephemeral znode. A large subtree takes several revisions, and"
            + " the deletion stops at a znode that was created or written after the preview. To"
            + " undo a deletion, use 'tree revert'."
      },
      footer = "Example: lockstep tree delete /app/old --recursive")
  public static final class Delete extends OfNode {
    private static final int PATHS_SHOWN = 20;

    @Option(
        names = {"-r", "--recursive"},
        description = "Show the subtree, ask for confirmation, and delete it.")
    boolean recursive;

    @Option(
        names = "--if-version",
        paramLabel = "VERSION",
        description = "Fail unless the data has this version.")
    @Nullable Integer version;

    @Mixin final Confirmation confirmation = new Confirmation();

    @Override
    protected int run() throws IOException {
      if (recursive ? version != null : confirmation.dryRun) {
        throw CommandException.usage("--dry-run needs --recursive, and --if-version excludes it");
      }
      TreeApi tree = tree();
      if (!recursive) {
        return send(
            tree,
            tree.request(ApiRequest::delete, "nodes", path).query("if_version", version),
            "Deleted");
      }
      confirmation.check(output());
      Json preview = tree.edit(tree.get("subtrees", path).query("limit", PATHS_SHOWN));
      show(preview);
      if (confirmation.dryRun) {
        output().result(preview, "Nothing was changed.");
      } else {
        confirmation.require(
            "Delete " + Text.count(preview.number("nodes"), "znode"),
            "deleted",
            invocation(),
            output());
        deleteAll(tree, preview.number("revision"));
      }
      return ExitStatus.OK;
    }

    /** Throws if the deletion could not finish. */
    private void show(Json preview) {
      if (!output().isJson()) {
        preview.list("paths").forEach(one -> output().line("delete " + one.asText()));
        output().line(preview.text("path") + " has " + TreeOutput.size(preview) + ".");
      }
      if (preview.number("ephemeral") > 0) {
        throw CommandException.refused(
            "nothing was deleted, because the subtree has "
                + Text.count(preview.number("ephemeral"), "ephemeral znode")
                + ": stop the clients, or use 'tree remove-session'");
      }
      if (preview.number("denied") > 0) {
        throw new CommandException(
            ExitStatus.NO_PERMISSION,
            "nothing was deleted, because ACLs protect "
                + Text.count(preview.number("denied"), "znode")
                + ": "
                + digest.advice());
      }
    }

    private void deleteAll(TreeApi tree, long seen) {
      long deleted = 0;
      Json step;
      try {
        do {
          step =
              tree.edit(
                  tree.request(ApiRequest::delete, "subtrees", path)
                      .query("preview_revision", seen)
                      .retry(Retry.KEYED));
          deleted += step.number("deleted");
        } while (step.flag("more"));
      } catch (LockstepException | CommandException e) {
        if (deleted > 0) {
          output()
              .warn(
                  "deleted only "
                      + Text.count(deleted, "znode")
                      + ": 'tree revert --to "
                      + seen
                      + "' undoes that");
        }
        throw e;
      }
      output()
          .result(
              step.put("deleted", deleted),
              "Deleted "
                  + Text.count(deleted, "znode")
                  + " at revision "
                  + step.number("revision")
                  + ".");
    }
  }
}
