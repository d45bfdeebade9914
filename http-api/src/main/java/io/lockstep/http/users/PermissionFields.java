package io.lockstep.http.users;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the permissions of roles from JSON. */
final class PermissionFields {
  private static final String BASE64 = "_b64";

  /** A zero byte after the longest name gives the next possible name. */
  private static final int BOUND_BYTES_MAX = Limits.NAME_BYTES_MAX + 1;

  private PermissionFields() {}

  /** Reads one permission: {@code {"on":"key","prefix":"app/","may":["read","write"]}}. */
  static Permission read(JsonBody json) {
    String on = json.text("on");
    ObjectKind kind = on == null ? null : ObjectKind.ofText(on);
    if (kind == null) {
      throw json.refuse("on", "must be one of " + texts(ObjectKind.values()));
    }
    KeyRange names = names(json);
    if (!kind.isNamed() && !names.equals(Permission.ALL_NAMES)) {
      throw json.refuse("on", "is " + on + ", which has no names: omit name, prefix, from and to");
    }
    if (kind.isNamed()) {
      refuseNullThatWidens(json, names);
    }
    if (kind == ObjectKind.TREE) {
      requirePaths(json, names);
    }
    Set<Verb> verbs = verbs(json);
    json.finish();
    return new Permission(
        kind,
        names,
        verbs.contains(Verb.READ),
        verbs.contains(Verb.WRITE),
        verbs.contains(Verb.ADMIN));
  }

  private static KeyRange names(JsonBody json) {
    Bytes name = bound(json, "name");
    Bytes prefix = bound(json, "prefix");
    Bytes from = bound(json, "from");
    Bytes to = bound(json, "to");
    int given = (name == null ? 0 : 1) + (prefix == null ? 0 : 1) + (from == null ? 0 : 1);
    if (given > 1 || to != null && from == null) {
      throw json.refuse(
          "name", "is one of three alternatives: send name, prefix, or from (optionally with to)");
    }
    if (name != null) {
      return KeyRange.of(name);
    }
    if (prefix != null) {
      return KeyRange.prefix(prefix);
    }
    return from == null ? Permission.ALL_NAMES : new KeyRange(from, to);
  }

  /** A prefix must end with a slash, so that a permission for /app does not cover /app2. */
  private static void requirePaths(JsonBody json, KeyRange names) {
    if (has(json, "from")) {
      throw json.refuse("from", "is not possible for the tree: send name or prefix");
    }
    String text = names.from().utf8();
    if (has(json, "name") && !ZnodePaths.isValid(text)) {
      throw json.refuse("name", "must be the path of a node, such as /app/config");
    }
    if (has(json, "prefix") && !text.isEmpty() && !isSubtree(text)) {
      throw json.refuse(
          "prefix",
          "must be a path with a final slash, such as /app/ for the node /app and all below it");
    }
  }

  private static boolean isSubtree(String prefix) {
    return prefix.endsWith("/") && ZnodePaths.isValid(prefix + "child");
  }

  private static @Nullable Bytes bound(JsonBody json, String field) {
    Bytes bound = json.bytes(field, field + BASE64);
    if (bound != null && bound.length() > BOUND_BYTES_MAX) {
      throw json.refuse(field, "must be at most " + BOUND_BYTES_MAX + " bytes long");
    }
    return bound;
  }

  /**
   * Throws if a null field stands where its absence gives more names. Such a null usually comes
   * from a variable that was not set.
   */
  private static void refuseNullThatWidens(JsonBody json, KeyRange names) {
    if (!has(json, "name") && !has(json, "prefix") && !has(json, "from")) {
      for (String field : List.of("prefix", "name", "from", "to")) {
        refuseNull(json, field, "all names");
      }
    } else if (has(json, "from") && names.end() == null) {
      refuseNull(json, "to", "all names after 'from'");
    }
  }

  private static boolean has(JsonBody json, String field) {
    return json.has(field) || json.has(field + BASE64);
  }

  private static void refuseNull(JsonBody json, String field, String namesIfAbsent) {
    for (String spelling : List.of(field, field + BASE64)) {
      if (json.isNull(spelling)) {
        throw json.refuse(spelling, "is null: send a value, or omit it to permit " + namesIfAbsent);
      }
    }
  }

  private static Set<Verb> verbs(JsonBody json) {
    List<String> may = json.texts("may", Verb.values().length);
    Set<Verb> verbs = EnumSet.noneOf(Verb.class);
    for (String text : may == null ? List.<String>of() : may) {
      @Nullable Verb verb = Verb.ofText(text);
      if (verb == null) {
        throw json.refuse("may", "has an element that is not one of " + texts(Verb.values()));
      }
      verbs.add(verb);
    }
    if (verbs.isEmpty()) {
      throw json.refuse("may", "is required, and must not be empty");
    }
    return verbs;
  }

  private static String texts(Enum<?>[] values) {
    return Arrays.stream(values)
        .map(value -> value.name().toLowerCase(java.util.Locale.ROOT))
        .collect(Collectors.joining(", "));
  }
}
