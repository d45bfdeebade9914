package io.lockstep.cli.check;

import io.lockstep.cli.check.Outages.Outage;
import io.lockstep.cli.common.Color;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Table;
import io.lockstep.client.Json;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The result of a check.
 *
 * @param end the duration of the run in microseconds
 * @param undecided the number of keys for which the search reached its limit
 * @param violation a history that lacks the property
 * @param property such as "linearizable"
 */
record Report(
    long end,
    Statistics total,
    List<Endpoint> endpoints,
    long undecided,
    @Nullable CheckedHistory violation,
    String property) {

  int status() {
    if (violation != null) {
      return ExitStatus.REFUSED;
    } else if (!hasSuccesses(total)) {
      return ExitStatus.UNREACHABLE;
    }
    return undecided > 0 ? ExitStatus.BUSY : ExitStatus.OK;
  }

  private static boolean hasSuccesses(Statistics statistics) {
    return statistics.readOutages.hasSuccess() && statistics.writeOutages.hasSuccess();
  }

  void print(Output output) {
    if (output.isJson()) {
      output.json(toJson());
    } else {
      printText(output);
    }
    output.flush();
    for (Endpoint endpoint : endpoints) {
      if (!endpoint.statistics.readOutages.hasSuccess()) {
        output.warn(endpoint.url + " answered no read, so the check says nothing about it");
      }
    }
  }

  private void printText(Output output) {
    output.line(status() == ExitStatus.OK ? Color.GREEN : Color.RED, verdict());
    if (violation != null) {
      violation.printViolation(output);
    }
    output.line("");
    output.line("Longest outage of writes: " + describe(total.writeOutages.longest(end)));
    output.line("Longest outage of reads:  " + describe(total.readOutages.longest(end)));
    if (total.failures() > 0) {
      StringJoiner errors = new StringJoiner(", ");
      total.errors.forEach((code, count) -> errors.add(count + " " + code));
      output.line("Errors: " + errors + ". Writes with an unknown outcome: " + total.unknown.get());
    }
    output.line("");
    Table table =
        new Table("ENDPOINT", "READS", "P50/P99/MAX", "WRITES", "P50/P99/MAX", "ERRORS", "OUTAGE");
    endpoints.forEach(endpoint -> addRow(table, endpoint.url, endpoint.statistics));
    if (endpoints.size() > 1) {
      addRow(table, "all", total);
    }
    output.print(table);
  }

  private String verdict() {
    String calls = (total.reads.count() + total.writes.count()) + " calls in " + seconds(end);
    return switch (status()) {
      case ExitStatus.OK -> "The history of " + calls + " is " + property + ".";
      case ExitStatus.REFUSED -> "The history of " + calls + " is NOT " + property + ".";
      case ExitStatus.UNREACHABLE ->
          "The check proves nothing, because no put or no read succeeded. Run 'lockstep status'.";
      default ->
          "The history of %s is undecided: the search reached its limit for %s keys. Lower --rate."
              .formatted(calls, undecided);
    };
  }

  private void addRow(Table table, String name, Statistics statistics) {
    table.row(
        name,
        statistics.reads.count(),
        describe(statistics.reads),
        statistics.writes.count(),
        describe(statistics.writes),
        statistics.failures(),
        seconds(statistics.writeOutages.longest(end).length()));
  }

  private static String describe(Outage outage) {
    return seconds(outage.length()) + ", from " + seconds(outage.start()) + " after the start";
  }

  private static String describe(Latencies latencies) {
    return latencies.count() == 0
        ? ""
        : String.format(
            Locale.ROOT,
            "%.1f/%.1f/%.1fms",
            latencies.percentile(50) / 1e3,
            latencies.percentile(99) / 1e3,
            latencies.percentile(100) / 1e3);
  }

  private static String seconds(long micros) {
    return String.format(Locale.ROOT, "%.2fs", micros / 1e6);
  }

  private Json toJson() {
    String verdict =
        switch (status()) {
          case ExitStatus.OK -> property.replace(' ', '-');
          case ExitStatus.REFUSED -> "not-" + property.replace(' ', '-');
          default -> "undecided";
        };
    Json list = Json.array();
    for (Endpoint endpoint : endpoints) {
      list.add(addFields(Json.object().put("endpoint", endpoint.url), endpoint.statistics));
    }
    return addFields(Json.object().put("verdict", verdict).put("duration_ms", end / 1000), total)
        .put("endpoints", list)
        .put("violation", violation == null ? null : violation.violationToJson());
  }

  private Json addFields(Json object, Statistics statistics) {
    return object
        .put("reads", toJson(statistics.reads, statistics.readOutages))
        .put("writes", toJson(statistics.writes, statistics.writeOutages))
        .put("errors", statistics.errors)
        .put("unknown_outcomes", statistics.unknown.get());
  }

  private Json toJson(Latencies latencies, Outages outages) {
    Outage longest = outages.longest(end);
    return Json.object()
        .put("count", latencies.count())
        .put("p50_ms", latencies.percentile(50) / 1e3)
        .put("p99_ms", latencies.percentile(99) / 1e3)
        .put("max_ms", latencies.percentile(100) / 1e3)
        .put("longest_outage_ms", longest.length() / 1000)
        .put("longest_outage_from_ms", longest.start() / 1000);
  }
}
