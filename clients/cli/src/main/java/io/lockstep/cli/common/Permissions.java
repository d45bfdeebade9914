package io.lockstep.cli.common;

import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Converts permissions between the command line and the HTTP API. */
public final class Permissions {
  private Permissions() {}

  /** Parses {@code KIND:VERBS[:NAME]}. The cluster checks the kind and the verbs. */
  public static Json parse(String text) {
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
