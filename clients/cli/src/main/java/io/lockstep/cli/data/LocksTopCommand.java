package io.lockstep.cli.data;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep locks top}. */
@Command(
    description = "List the locks that have cost the most waiting time.",
    footer = "Example: lockstep locks top --since 12h --prefix orders/")
public final class LocksTopCommand extends ClusterCommand {
  @Option(
      names = "--since",
      paramLabel = "DURATION",
      description = "Count the waits of this last period (default 1h).")
  Duration since = Duration.ofHours(1);

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "List only the names that start with this text.")
  @Nullable String prefix;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description = "List at most this many names, up to 100 (default 20).")
  int limit = 20;

  @Option(names = "--semaphores", description = "List semaphores instead.")
  boolean semaphores;

  @Mixin final StaleOption consistency = new StaleOption();

  @Override
  protected int run() {
    ApiRequest request =
        ApiRequest.get("/v1/lock-reports/top")
            .query("kind", semaphores ? "semaphore" : "lock")
            .query("since_time", since)
            .query("prefix", prefix)
            .query("limit", limit);
    Json report = api().call(consistency.addTo(request)).json();
    Table table = new Table("NAME", "WAITED", "LONGEST", "WAITS", "FAILED", "WAITING");
    for (Json item : report.list("items")) {
      table.row(
          Fields.bytes(item, "name").toString(),
          Fields.duration(item, "waited_ms"),
          Fields.duration(item, "longest_wait_ms"),
          item.number("waits"),
          item.number("failed"),
          item.number("waiting"));
    }
    output().result(report, table);
    output().flush();
    if (!report.flag("complete")) {
      output()
          .note(
              Fields.historyStart(report, Times.of(invocation()))
                  + ", and earlier waits are unknown");
    }
    if (!report.flag("exact")) {
      output().note("very many names had waits, so the sums may be too low: give a --prefix");
    }
    return ExitStatus.OK;
  }
}
