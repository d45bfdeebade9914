package io.lockstep.cli.shards;

import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.KeyRequests;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.ChangeListCommand;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.util.BitSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code lockstep shards history}. */
@Command(
    description = "List the changes of a group with their times and authors, the newest first.",
    footer = "Example: lockstep shards history orders --since 15m")
public final class ShardHistoryCommand extends ChangeListCommand {
  @Parameters(paramLabel = "GROUP", description = "The name of the group.")
  String group = "";

  @Mixin final StaleOption consistency = new StaleOption();

  @Override
  protected ApiRequest request() {
    return consistency.addTo(
        KeyRequests.of(ApiRequest::get, "/v1/changes/", Bytes.of(group)).query("kind", "shard"));
  }

  @Override
  protected Table table(Json response, Times times) {
    Table table = new Table("REVISION", "TIME", "AUTHOR", "EVENT", "COUNT", "WORKER", "SHARDS");
    for (Json change : response.list("changes")) {
      BitSet shards = new BitSet();
      change.list("shards").forEach(shard -> shards.set(Integer.parseInt(shard.asText())));
      table.row(
          change.number("revision"),
          Fields.time(change, "time", times),
          Fields.text(change, "author"),
          change.text("type"),
          Fields.text(change, "count"),
          Fields.text(change, "worker"),
          Text.ranges(shards));
    }
    return table;
  }
}
