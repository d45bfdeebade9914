package io.lockstep.cli.locks;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.Pages;
import io.lockstep.cli.history.PastPoint;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.util.function.Supplier;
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
      paramLabel = "WHEN",
      description = "Count the waits after " + PastPoint.FORMS + " (default: 1h before the end).")
  @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "WHEN",
      description =
          "Ignore what happened after this point, which has the same forms as --since (default:"
              + " now).")
  @Nullable String until;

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
            .query("since_time", time("--since", since))
            .query("until_time", time("--until", until))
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

  /**
   * The report takes only times, so a revision stands for the time of the next change of a lock.
   */
  private @Nullable Object time(String option, @Nullable String text) {
    PastPoint point = text == null ? null : PastPoint.parse(option, text, Times.of(invocation()));
    if (point == null || !(point.value() instanceof Long)) {
      return point == null ? null : point.value();
    }
    Supplier<ApiRequest> changes =
        () ->
            consistency.addTo(
                ApiRequest.get("/v1/changes/")
                    .query("prefix", true)
                    .query("kind", semaphores ? "semaphore" : "lock"));
    return Pages.firstChangeAfter(api(), changes, point)
        .map(change -> change.text("time"))
        .orElse("1ms");
  }
}
