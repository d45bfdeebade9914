package io.lockstep.cli.tree;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.DigestOption;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.io.IOException;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that show the nodes of ZooKeeper's tree. */
public final class TreeCommands {
  private static final int DEPTH_MAX = 16;

  private TreeCommands() {}

  /** A command that reads a node, the root by default. */
  abstract static class OfNode extends ClusterCommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "PATH",
        description = "The path of the znode (default: /).")
    String path = "/";

    @Mixin final DigestOption digest = new DigestOption();

    abstract void print(TreeApi tree);

    @Override
    protected final int run() throws IOException {
      print(new TreeApi(api(), output(), digest.credentials()));
      return ExitStatus.OK;
    }
  }

  /** {@code tree show}. */
  @Command(
      description = {
        "Show a znode with its Stat, ACL, data and first children.",
        "An ephemeral znode also shows its ZooKeeper session. Data that is not UTF-8 shows in"
            + " hexadecimal, and -o json has it in base64."
      },
      footer = "Example: lockstep tree show /hbase/master")
  public static final class Show extends OfNode {
    @Override
    void print(TreeApi tree) {
      Json node = tree.call(tree.get("nodes", path));
      if (output().isJson()) {
        output().json(node);
      } else {
        new TreeOutput(output(), Times.of(invocation())).node(node);
        if (node.flag("more")) {
          output().line("... 'lockstep tree list' lists all children");
        }
      }
    }
  }

  /** {@code tree list}. */
  @Command(
      description = {
        "List the children of a znode.",
        "The columns NODES and SIZE count a child and all znodes below it."
      },
      footer = "Example: lockstep tree list /hbase/rs")
  public static final class ListChildren extends OfNode {
    @Override
    void print(TreeApi tree) {
      Json node = tree.readAll(() -> tree.get("nodes", path), "children");
      Json list = Json.object().put("path", node.get("path")).put("children", node.get("children"));
      output().result(list, TreeOutput.children(node));
    }
  }

  /** {@code tree sizes}. */
  @Command(
      description = "List the largest subtrees below a znode.",
      footer = "Example: lockstep tree sizes / --depth 3 --by nodes")
  public static final class Sizes extends OfNode {
    enum Measure {
      BYTES,
      NODES
    }

    @Option(
        names = "--by",
        paramLabel = "MEASURE",
        description = "Rank by bytes (default) or by nodes, the number of znodes.")
    Measure by = Measure.BYTES;

    @Option(
        names = "--depth",
        paramLabel = "COUNT",
        description = "Rank this many levels below the znode: 1 (default) to 16.")
    int depth = 1;

    @Option(
        names = "--limit",
        paramLabel = "COUNT",
        description = "List at most this many subtrees (default: 20).")
    int limit = 20;

    @Override
    void print(TreeApi tree) {
      if (depth < 1 || depth > DEPTH_MAX) {
        throw CommandException.usage("--depth is " + depth + ": give 1 to " + DEPTH_MAX);
      }
      ApiRequest request = tree.get("sizes", path).query("by", by.name().toLowerCase(Locale.ROOT));
      Json sizes = tree.call(request.query("depth", depth).query("limit", TreeApi.limit(limit)));
      if (output().isJson()) {
        output().json(sizes);
        return;
      }
      Table table = new Table("SIZE", "NODES", "PATH");
      for (Json one : sizes.list("subtrees")) {
        table.row(Text.size(one.number("bytes")), one.number("nodes"), one.text("path"));
      }
      output().line(sizes.text("path") + " has " + TreeOutput.size(sizes) + ".");
      output().print(table);
      output().flush();
      if (sizes.flag("more")) {
        output().note("listed the largest " + limit + ": a higher --limit lists more");
      }
      tree.noteHidden(sizes, "subtree");
    }
  }
}
