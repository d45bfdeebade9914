package io.lockstep.cli.keys;

import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.KeyRequests;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.ChangeListCommand;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep changes}. */
@Command(
    description = {
      "List the recent changes of keys with their times and authors, the newest first.",
      "The list has only the keys that you may read. The table shows the part of each value that"
          + " differs, and -o json has the whole values."
    },
    footer = "Example: lockstep changes --prefix app/ --since 15m")
public final class ChangesCommand extends ChangeListCommand {
  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "List only the keys that start with this text.")
  String prefix = "";

  @Mixin final StaleOption consistency = new StaleOption();

  @Override
  protected ApiRequest request() {
    return consistency.addTo(
        KeyRequests.of(ApiRequest::get, "/v1/changes/", Bytes.of(prefix)).query("prefix", true));
  }

  @Override
  protected Table table(Json response, Times times) {
    Table table = new Table("REVISION", "TIME", "AUTHOR", "EVENT", "KEY", "PREVIOUS", "VALUE");
    for (Json change : response.list("changes")) {
      ValueCells cells = cells(change);
      table.row(
          change.number("revision"),
          Fields.time(change, "time", times),
          Fields.text(change, "author"),
          change.text("type"),
          Fields.bytes(change, "key"),
          cells.previous(),
          cells.value());
    }
    return table;
  }
}
