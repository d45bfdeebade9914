package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.KeyRequests;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.ChangeListCommand;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockstep kv history}. */
@Command(
    description = {
      "List the changes of a key with their times and authors, the newest first.",
      "If the key is older than the cluster's history, the table ends with the last put"
          + " before the history begins. The table shows only the part of each value that"
          + " differs, and -o json has the whole values."
    })
public final class HistoryCommand extends ChangeListCommand {
  @Mixin final KeyArgument key = new KeyArgument();

  @Mixin final StaleOption consistency = new StaleOption();

  @Override
  protected ApiRequest request() {
    return consistency.addTo(KeyRequests.of(ApiRequest::get, "/v1/changes/", key.single()));
  }

  @Override
  protected Table table(Json response, Times times) {
    Table table = new Table("REVISION", "TIME", "AUTHOR", "EVENT", "PREVIOUS", "VALUE");
    List<Json> changes = response.list("changes");
    changes.forEach(change -> add(table, change.number("revision"), change, times));
    if (since == null && !response.flag("more")) {
      Json put =
          changes.isEmpty()
              ? present(response, times)
              : changes.get(changes.size() - 1).get("previous");
      if (!put.isNull()) {
        add(table, put.number("mod_revision"), put, times);
      }
    }
    return table;
  }

  private static void add(Table table, long revision, Json change, Times times) {
    ValueCells cells = cells(change);
    table.row(
        revision,
        Fields.time(change, "time", times),
        Fields.text(change, "author"),
        change.text("type", "put"),
        cells.previous(),
        cells.value());
  }

  /** A key keeps the time and author of its last put when the history is compacted. */
  private Json present(Json response, Times times) {
    try {
      ApiRequest request = KeyRequests.of(ApiRequest::get, "/v1/kv/", key.single());
      return api().call(consistency.addTo(request)).json();
    } catch (LockstepException e) {
      if (!e.code().equals("key-not-found")) {
        throw e;
      }
      throw CommandException.refused(
          "the key '%s' does not exist and has no changes: %s"
              .formatted(key.bytes(), Fields.historyStart(response, times)));
    }
  }
}
