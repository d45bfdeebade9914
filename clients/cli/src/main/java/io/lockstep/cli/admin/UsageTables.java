package io.lockstep.cli.admin;

import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Quotas;
import io.lockstep.client.Quotas.Limit;
import io.lockstep.client.internal.Json;
import io.lockstep.client.internal.KeyJson;
import io.lockstep.client.internal.QuotaClient;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Prints the usage and the quotas of prefixes and users. */
final class UsageTables {
  private UsageTables() {}

  /**
   * Prints a response of the API. The text {@code ifEmpty} replaces the tables if it has no rows.
   */
  static void print(Output output, Json response, String ifEmpty) {
    if (output.isJson()) {
      output.json(response);
      return;
    }
    if (response.has("used_bytes")) {
      long quota = response.number("quota_bytes");
      output.line(
          "Cluster  "
              + share(response.number("used_bytes"), quota == 0 ? null : quota, Text::size));
    }
    if (response.has("keys")) {
      output.line(
          "Keys     " + response.number("keys") + ", with " + Text.size(response.number("bytes")));
    }
    if (response.has("used_bytes") || response.has("keys")) {
      output.line("");
    }
    Quotas.Report report = QuotaClient.report(response);
    if (!report.prefixes().isEmpty()) {
      output.print(prefixes(report.prefixes(), response.number("bytes", 0)));
    }
    if (!report.users().isEmpty()) {
      if (!report.prefixes().isEmpty()) {
        output.line("");
      }
      output.print(users(report.users()));
    } else if (report.prefixes().isEmpty()) {
      output.line(ifEmpty);
    }
    printBudgets(output, "prefix", response.list("prefixes"));
    printBudgets(output, "user", response.list("users"));
  }

  /** Prints the limits that have no column in the other tables, if they are set or in use. */
  private static void printBudgets(Output output, String kind, List<Json> rows) {
    Table table = new Table(kind.toUpperCase(Locale.ROOT), "LIMIT", "USED");
    boolean hasRows = false;
    for (Json row : rows) {
      Json quota = row.get("quota");
      for (String limit : List.of("history_bytes", "object_bytes", "open_requests")) {
        long used = row.number(limit, 0);
        Long max = quota.isObject() && quota.has(limit) ? Long.valueOf(quota.number(limit)) : null;
        if (used > 0 || max != null) {
          hasRows = true;
          table.row(
              KeyJson.name(row, kind),
              limit,
              share(used, max, limit.endsWith("_bytes") ? Text::size : Long::toString));
        }
      }
    }
    if (hasRows) {
      output.line("");
      output.print(table);
    }
  }

  /** Shows each prefix's share of {@code allBytes}, unless that is 0. */
  private static Table prefixes(List<Quotas.Usage> rows, long allBytes) {
    Table table =
        allBytes == 0
            ? new Table("PREFIX", "KEYS", "SIZE")
            : new Table("PREFIX", "KEYS", "SIZE", "SHARE");
    for (Quotas.Usage row : rows) {
      long bytes = row.used().getOrDefault(Limit.BYTES, 0L);
      String size = share(bytes, row.quota().get(Limit.BYTES), Text::size);
      if (allBytes == 0) {
        table.row(row.name(), count(row, Limit.KEYS), size);
      } else {
        // A quota on a shorter prefix also covers keys outside the folder.
        table.row(
            row.name(),
            count(row, Limit.KEYS),
            size,
            bytes > allBytes ? null : percent(bytes, allBytes));
      }
    }
    return table;
  }

  private static Table users(List<Quotas.Usage> rows) {
    Table table =
        new Table(
            "USER", "LEASES", "LOCKS", "STORED ANSWERS", "WATCHES ON THIS NODE", "RATE LIMIT");
    for (Quotas.Usage row : rows) {
      Long rate = row.quota().get(Limit.REQUESTS_PER_SECOND);
      table.row(
          row.name(),
          count(row, Limit.LEASES),
          count(row, Limit.LOCKS),
          count(row, Limit.STORED_ANSWERS),
          count(row, Limit.WATCHES),
          rate == null ? null : rate + "/s");
    }
    return table;
  }

  private static String count(Quotas.Usage row, Limit limit) {
    return share(row.used().getOrDefault(limit, 0L), row.quota().get(limit), Long::toString);
  }

  private static String share(long used, @Nullable Long max, LongFunction<String> format) {
    if (max == null) {
      return format.apply(used);
    }
    return format.apply(used)
        + " of "
        + format.apply(max)
        + (max == 0 ? "" : " (" + percent(used, max) + ")");
  }

  private static String percent(long part, long whole) {
    return 100 * part / whole + "%";
  }
}
