package io.lockstep.client.internal;

import io.lockstep.client.AccessControl;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.Permission;
import io.lockstep.client.Permission.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts users, roles and permissions to and from their forms in the HTTP API. */
final class AccessJson {
  private static final Set<String> ROLE_FIELDS = Set.of("role", "permissions", "tree_permissions");
  private static final String PERMISSION_FIELDS = "on|may|(name|prefix|from|to)(_b64)?";

  private AccessJson() {}

  static AccessControl.User user(Json json) {
    return new AccessControl.User(
        json.text("user"),
        roleNames(json),
        json.list("tokens").stream().map(AccessJson::token).toList());
  }

  private static AccessControl.Token token(Json json) {
    return new AccessControl.Token(
        json.text("id"),
        json.text("label"),
        roleNames(json),
        json.has("expires_in_ms")
            ? Optional.of(Duration.ofMillis(json.number("expires_in_ms")))
            : Optional.empty());
  }

  private static List<String> roleNames(Json json) {
    return json.list("roles").stream().map(Json::asText).toList();
  }

  static AccessControl.Role role(Json json) {
    return new AccessControl.Role(
        json.text("role"), permissions(json).map(AccessJson::permission).toList());
  }

  static boolean hasUnknownFields(Json role) {
    return !ROLE_FIELDS.containsAll(role.fields().keySet())
        || permissions(role)
            .flatMap(permission -> permission.fields().keySet().stream())
            .anyMatch(field -> !field.matches(PERMISSION_FIELDS));
  }

  /** Keeps the unknown fields of the role, and those of each permission that stays. */
  static Json withPermissions(Json stored, List<Permission> wanted) {
    List<Json> old = new ArrayList<>(permissions(stored).toList());
    Json items = Json.array();
    for (Permission permission : wanted) {
      int index = old.stream().map(AccessJson::permission).toList().indexOf(permission);
      items.add(index < 0 ? write(permission) : old.remove(index));
    }
    stored.fields().keySet().removeAll(ROLE_FIELDS);
    return stored.put("permissions", items);
  }

  private static Stream<Json> permissions(Json role) {
    return Stream.concat(role.list("permissions").stream(), role.list("tree_permissions").stream());
  }

  private static Permission permission(Json json) {
    return new Permission(
        Names.constant(Permission.Kind.class, json.text("on")),
        scope(json),
        json.list("may").stream()
            .map(verb -> Names.constant(Permission.Verb.class, verb.asText()))
            .collect(Collectors.toSet()));
  }

  private static Scope scope(Json json) {
    return bound(json, "name")
        .<Scope>map(Scope.Name::new)
        .or(() -> bound(json, "prefix").map(Scope.Prefix::new))
        .or(() -> bound(json, "from").map(from -> new Scope.Range(from, bound(json, "to"))))
        .orElseGet(Scope.All::new);
  }

  private static Optional<Bytes> bound(Json json, String field) {
    return json.has(field) || json.has(field + "_b64")
        ? Optional.of(KeyJson.name(json, field))
        : Optional.empty();
  }

  private static Json write(Permission permission) {
    return writeScope(permission.scope())
        .put("on", Names.of(permission.kind()))
        .put("may", permission.verbs().stream().map(Names::of).toList());
  }

  @SuppressWarnings("IfChainToSwitch") // Java 17 has no switch over types.
  private static Json writeScope(Scope scope) {
    if (scope instanceof Scope.Name one) {
      return KeyJson.withName("name", one.name());
    } else if (scope instanceof Scope.Prefix some) {
      return KeyJson.withName("prefix", some.prefix());
    } else if (scope instanceof Scope.Range range) {
      Json json = KeyJson.withName("from", range.from());
      range.to().ifPresent(to -> json.fields().putAll(KeyJson.withName("to", to).fields()));
      return json;
    }
    return Json.object();
  }
}
