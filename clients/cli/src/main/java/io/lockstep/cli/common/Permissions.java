package io.lockstep.cli.common;

import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Converts permissions between the command line and the HTTP API. */
public final class Permissions {
  /** The kinds of objects that an application names, for which the kind {@code app} stands. */
  private static final List<String> OF_APPLICATION =
      List.of(
          "key",
          "lock",
          "semaphore",
          "election",
          "sequence",
          "worker",
          "fence",
          "latch",
          "once",
          "shard");

  private Permissions() {}

  /**
   * Parses {@code KIND:VERBS[:NAME]}. The kind {@code app} gives a permission for each kind that
   * applications use, and with {@code write} also for leases. The cluster checks kinds and verbs.
   */
  public static List<Json> parse(String text) {
    Json given = parseOne(text);
    if (!given.text("on").equals("app")) {
      return List.of(given);
    }
    List<Json> permissions = new ArrayList<>();
    OF_APPLICATION.forEach(kind -> permissions.add(parseOne(text).put("on", kind)));
    if (given.list("may").stream().anyMatch(verb -> verb.asText().equals("write"))) {
      permissions.add(parseOne("lease:write"));
    }
    return List.copyOf(permissions);
  }

  private static Json parseOne(String text) {
    String[] parts = text.split(":", 3);
    if (parts.length < 2) {
      throw CommandException.usage(
          "the permission '"
              + text
              + "' is not KIND:VERBS[:NAME]: write it as in key:read,write:app/*");
    }
    Json permission =
        Json.object()
            .put("on", parts[0].strip().toLowerCase(Locale.ROOT))
            .put("may", List.of(parts[1].strip().toLowerCase(Locale.ROOT).split("\\s*,\\s*", -1)));
    String name = parts.length == 2 ? "*" : parts[2];
    if (name.isEmpty()) { // usually an unset variable of the shell
      throw CommandException.usage(
          "the permission '" + text + "' has an empty name: give a name, or * for all names");
    }
    if (name.equals("*")) {
      return permission;
    }
    return name.endsWith("*")
        ? permission.put("prefix", name.substring(0, name.length() - 1))
        : permission.put("name", name);
  }

  /** Describes the names for which a permission is valid, such as {@code prefix app/}. */
  public static String names(Json permission) {
    List<String> bounds = new ArrayList<>();
    permission
        .fields()
        .forEach((field, value) -> {
          if (!field.equals("on") && !field.equals("may")) {
            bounds.add(field + " " + value.asText());
          }
        });
    return bounds.isEmpty() ? "all names" : String.join(" ", bounds);
  }
}
