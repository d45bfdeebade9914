package io.lockstep.cli.tree;

import io.lockstep.cli.common.DigestOption;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.ChangeListCommand;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep tree history}. */
@Command(
    description = {
      "List who has changed or deleted a znode, and when, the newest first.",
      "The event expire means that the ZooKeeper session of the znode has ended, that a container"
          + " has become empty, or that a TTL has passed."
    },
    footer = "Example: lockstep tree history /hbase --subtree --since 15m")
public final class TreeHistoryCommand extends ChangeListCommand {
  @Parameters(paramLabel = "PATH", description = "The path of the znode. It need not exist now.")
  String path = "";

  @Option(names = "--subtree", description = "Include all znodes below it.")
  boolean subtree;

  @Mixin final DigestOption digest = new DigestOption();

  private List<String> credentials = List.of();

  @Override
  protected int run() throws IOException {
    credentials = digest.credentials();
    return tree().explain(this::list);
  }

  private TreeApi tree() {
    return new TreeApi(api(), output(), credentials);
  }

  @Override
  protected ApiRequest request() {
    return tree().get("changes", path).query("subtree", subtree ? true : null);
  }

  @Override
  protected Table table(Json response, Times times) {
    Table table =
        new Table("REVISION", "TIME", "USER", "SESSION", "ADDRESS", "EVENT", "PATH", "PREVIOUS");
    for (Json change : response.list("changes")) {
      Json previous = change.get("previous");
      table.row(
          change.number("revision"),
          Fields.time(change, "time", times),
          Fields.text(change, "author"),
          Fields.text(change, "session"),
          Fields.text(change, "address"),
          change.text("type"),
          change.text("path"),
          change.text("type").equals("set-acl")
              ? TreeOutput.acl(previous)
              : Fields.preview(TreeOutput.data(previous)));
    }
    return table;
  }

  @Override
  protected void addNotes(Json response) {
    tree().noteHidden(response, "change");
  }
}
