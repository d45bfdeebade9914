package io.lockstep.client.internal;

import io.lockstep.client.AccessControl;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Permission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Sends the requests of {@link AccessControl}. Their routes take no idempotency key. */
record AccessClient(Api api) implements AccessControl {
  private static final String AUTH = "/v1/auth";
  private static final String USERS = "/v1/users";
  private static final String ROLES = "/v1/roles";

  @Override
  public Mode mode() {
    return Names.constant(
        Mode.class, api.call(Request.get(AUTH)).json().text("mode").replace('-', '_'));
  }

  @Override
  public void setMode(Mode mode) {
    set(Request.post(AUTH), "mode", Names.of(mode).replace('_', '-'));
  }

  @Override
  public List<User> users() {
    return Listings.items(api, () -> Request.get(USERS), "users").map(AccessJson::user).toList();
  }

  @Override
  public Optional<User> user(String name) {
    return find(Names.path(USERS, name)).map(AccessJson::user);
  }

  private Optional<Json> find(String path) {
    try {
      return Optional.of(api.call(Request.get(path)).json());
    } catch (LockstepException e) {
      if (!e.code().equals("name-not-found")) {
        throw e;
      }
      return Optional.empty();
    }
  }

  @Override
  public void putUser(String name, List<String> roles) {
    set(Request.put(Names.path(USERS, name)), "roles", List.copyOf(roles));
  }

  @Override
  public void deleteUser(String name) {
    callAtMostOnce(Request.delete(Names.path(USERS, name)));
  }

  @Override
  public List<Role> roles() {
    List<Json> roles = Listings.items(api, () -> Request.get(ROLES), "roles").toList();
    roles.stream()
        .filter(AccessJson::hasUnknownFields)
        .forEach(role -> api.partlyReadRoles.add(role.text("role")));
    return roles.stream().map(AccessJson::role).toList();
  }

  @Override
  public void putRole(String name, List<Permission> permissions) {
    String path = Names.path(ROLES, name);
    Optional<Json> stored = api.partlyReadRoles.contains(name) ? find(path) : Optional.empty();
    Json role = AccessJson.withPermissions(stored.orElseGet(Json::object), permissions);
    api.call(Request.put(path).body(role).retry(ApiRequest.Retry.REPEATABLE));
  }

  @Override
  public void deleteRole(String name) {
    callAtMostOnce(Request.delete(Names.path(ROLES, name)));
  }

  @Override
  public TokenBuilder newToken(String user) {
    return new TokenRequest(this, Names.path(USERS, user) + ":issue", Json.object());
  }

  @Override
  public void revokeToken(String user, String id) {
    callAtMostOnce(Request.delete(Names.path(USERS, user)).query("token", Names.required(id)));
  }

  private void set(Request request, String field, Object value) {
    api.call(request.body(Json.object().put(field, value)).retry(ApiRequest.Retry.REPEATABLE));
  }

  private Response callAtMostOnce(Request request) {
    return api.call(request.retry(ApiRequest.Retry.AT_MOST_ONCE));
  }

  private record TokenRequest(AccessClient access, String path, Json body) implements TokenBuilder {
    @Override
    public TokenBuilder label(String label) {
      return with("label", label);
    }

    @Override
    public TokenBuilder ttl(Duration ttl) {
      if (ttl.toMillis() < 1) {
        throw new IllegalArgumentException("The ttl is too short. Give a positive time.");
      }
      return with("ttl", ttl);
    }

    @Override
    public TokenBuilder roles(List<String> roles) {
      if (roles.isEmpty()) {
        throw new IllegalArgumentException("The list of roles is empty. Give at least one.");
      }
      return with("roles", roles);
    }

    private TokenBuilder with(String field, Object value) {
      return new TokenRequest(access, path, Json.of(body.fields()).put(field, value));
    }

    @Override
    public IssuedToken issue() {
      Json issued = access.callAtMostOnce(Request.post(path).body(body)).json();
      return new IssuedToken(issued.text("id"), issued.text("token"));
    }
  }
}
