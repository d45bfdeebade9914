package io.lockstep.client.internal;

import io.lockstep.client.AccessControl;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.Permission;
import io.lockstep.client.Permission.Scope;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts users, roles and permissions to and from their forms in the HTTP API. */
final class AccessJson {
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
        json.text("role"),
        Stream.of("permissions", "tree_permissions")
            .flatMap(field -> json.list(field).stream())
            .map(AccessJson::permission)
            .toList());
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

  static Json write(Permission permission) {
    return writeScope(permission.scope())
        .put("on", Names.of(permission.kind()))
        .put("may", permission.verbs().stream().map(Names::of).toList());
  }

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
