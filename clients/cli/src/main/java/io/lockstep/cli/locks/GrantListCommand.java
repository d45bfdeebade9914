package io.lockstep.cli.locks;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists locks, elections or semaphores: one row for each holder, the oldest grant first. */
abstract class GrantListCommand extends AdminCommand {
  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "List only the names that start with this text.")
  @Nullable String prefix;

  @Option(
      names = "--held-over",
      paramLabel = "DURATION",
      description = "List only the names that a client has held for at least this long.")
  @Nullable Duration heldOver;

  @Option(names = "--waiting", description = "List only the names for which a client waits.")
  boolean waiting;

  @Mixin final StaleOption consistency = new StaleOption();

  private final String path;
  private final String detailHeading;

  /** An item of the list with one of its holders, or with {@link Json#NULL} if it has none. */
  private record Row(Json item, Json holder) {}

  GrantListCommand(String path, String detailHeading) {
    this.path = path;
    this.detailHeading = detailHeading;
  }

  /** The cell of the column that only this kind has. */
  abstract String detail(Json item, Json holder);

  @Override
  @SuppressWarnings("try") // The progress report only needs to be closed.
  protected final int run() {
    List<Json> items;
    try (Progress progress = output().progress(() -> "reading the list")) {
      items = getAll(this::request, "items");
    }
    items.sort(Comparator.comparingLong(GrantListCommand::longestHeld).reversed());
    if (output().isJson()) {
      output().json(Json.object().put("items", items));
    } else {
      output().print(table(rows(items)));
    }
    return ExitStatus.OK;
  }

  private ApiRequest request() {
    ApiRequest request = consistency.addTo(ApiRequest.get(path)).query("prefix", prefix);
    return request.query("held_over", heldOver).query("waiting", waiting ? true : null);
  }

  private static long longestHeld(Json item) {
    return item.list("holders").stream().mapToLong(GrantListCommand::held).max().orElse(-1);
  }

  private static long held(Json holder) {
    return holder.number("held_ms", -1);
  }

  private List<Row> rows(List<Json> items) {
    List<Row> rows = new ArrayList<>();
    for (Json item : items) {
      List<Json> holders = item.list("holders");
      if (holders.isEmpty()) {
        rows.add(new Row(item, Json.NULL));
      }
      holders.forEach(holder -> rows.add(new Row(item, holder)));
      long count = item.number("holder_count", 0);
      if (count > holders.size()) {
        String shown = " holders, and the table shows the " + holders.size() + " oldest";
        output().warn("'" + item.text("name") + "' has " + count + shown);
      }
    }
    rows.sort(Comparator.comparingLong((Row row) -> held(row.holder())).reversed());
    return rows;
  }

  private Table table(List<Row> rows) {
    Table table =
        new Table("NAME", "HELD", "EXPIRES", "OWNER", "USER", "TOKEN", "WAITERS", detailHeading);
    for (Row row : rows) {
      Json holder = row.holder();
      table.row(
          row.item().text("name"),
          holder.isNull() ? row.item().text("state") : Fields.duration(holder, "held_ms"),
          Fields.duration(holder, "expires_in_ms"),
          Fields.text(holder, "owner"),
          Fields.text(holder, "user"),
          Fields.text(holder, "token"),
          row.item().number("waiters"),
          detail(row.item(), holder));
    }
    return table;
  }
}
