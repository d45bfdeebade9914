package io.lockstep.cli.admin;

import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.util.Base64;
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
    if (response.number("tree_nodes", 0) > 0) {
      output.line(
          "Tree     "
              + Text.count(response.number("tree_nodes"), "node")
              + ", with "
              + Text.size(response.number("tree_bytes")));
    }
    if (response.has("history")) {
      output.line("History  " + history(response.get("history")));
    }
    if (response.has("used_bytes") || response.has("keys")) {
      output.line("");
    }
    List<Json> prefixes = response.list("prefixes");
    List<Json> users = response.list("users");
    if (!prefixes.isEmpty()) {
      output.print(prefixes(prefixes, response.number("bytes", 0)));
    }
    if (!users.isEmpty()) {
      if (!prefixes.isEmpty()) {
        output.line("");
      }
      output.print(users(users));
    } else if (prefixes.isEmpty()) {
      output.line(ifEmpty);
    }
    printBudgets(output, "prefix", prefixes);
    printBudgets(output, "user", users);
  }

  /** Prints the limits that have no column in the other tables, if they are set or in use. */
  private static void printBudgets(Output output, String kind, List<Json> rows) {
    Table table = new Table(kind.toUpperCase(Locale.ROOT), "LIMIT", "USED");
    boolean hasRows = false;
    for (Json row : rows) {
      for (String limit : List.of("history_bytes", "object_bytes", "open_requests")) {
        long used = row.number(limit, 0);
        Long max = quota(row, limit);
        if (used > 0 || max != null) {
          hasRows = true;
          table.row(
              name(row, kind),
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
  private static Table prefixes(List<Json> rows, long allBytes) {
    Table table =
        allBytes == 0
            ? new Table("PREFIX", "KEYS", "SIZE")
            : new Table("PREFIX", "KEYS", "SIZE", "SHARE");
    for (Json row : rows) {
      long bytes = row.number("bytes", 0);
      String size = share(bytes, quota(row, "bytes"), Text::size);
      if (allBytes == 0) {
        table.row(name(row, "prefix"), count(row, "keys"), size);
      } else {
        // A quota on a shorter prefix also covers keys outside the folder.
        table.row(
            name(row, "prefix"),
            count(row, "keys"),
            size,
            bytes > allBytes ? null : percent(bytes, allBytes));
      }
    }
    return table;
  }

  private static Table users(List<Json> rows) {
    Table table =
        new Table(
            "USER", "LEASES", "LOCKS", "STORED ANSWERS", "WATCHES ON THIS NODE", "RATE LIMIT");
    for (Json row : rows) {
      Long rate = quota(row, "requests_per_second");
      table.row(
          name(row, "user"),
          count(row, "leases"),
          count(row, "locks"),
          count(row, "stored_answers"),
          count(row, "watches"),
          rate == null ? null : rate + "/s");
    }
    return table;
  }

  private static String count(Json row, String limit) {
    return share(row.number(limit, 0), quota(row, limit), Long::toString);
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

  private static @Nullable Long quota(Json row, String limit) {
    Json quota = row.get("quota");
    return quota.has(limit) ? Long.valueOf(quota.number(limit)) : null;
  }

  private static Bytes name(Json row, String field) {
    return row.has(field)
        ? Bytes.of(row.text(field))
        : Bytes.of(Base64.getUrlDecoder().decode(row.text(field + "_b64")));
  }

  private static String history(Json history) {
    StringBuilder text = new StringBuilder(Text.size(history.number("bytes")));
    for (Json share : history.list("locks")) {
      text.append(
          (share.flag("prefix") ? ", %s%% for the %ss '%s*'" : ", %s%% for the %s '%s'")
              .formatted(share.number("percent"), share.text("kind"), share.text("name")));
    }
    return text.toString();
  }
}
