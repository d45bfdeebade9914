package io.lockstep.http.users;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessCodec;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code /v1/users}: users and their authentication tokens. */
public final class UsersResource {
  private static final Need TO_READ = Need.on(ObjectKind.USER, Verb.READ);
  private static final Need TO_CHANGE = Need.on(ObjectKind.USER, Verb.ADMIN);
  private static final int LIMIT_MAX = 1_000;

  private final AccessChanges changes;
  private final Reads reads;

  public UsersResource(AccessChanges changes, Reads reads) {
    this.changes = changes;
    this.reads = reads;
  }

  public void list(Exchange exchange) {
    exchange.refuseBody();
    Query query = exchange.query();
    int limit = (int) query.number("limit", 1, LIMIT_MAX, LIMIT_MAX);
    String after = query.text("after");
    String first = after == null ? "" : after + '\0';
    Consistency consistency = Consistency.of(query);
    query.finish();
    reads.read(
        exchange,
        consistency,
        TO_READ,
        (x, view) -> {
          JsonWriter json = x.json().begin().name("users").beginArray();

          @Nullable String last = null;
          int bytesMax = x.loop().options().sizes().pageBytesMax();
          int count = 0;
          boolean more = false;
          for (User user : view.access().users(first).values()) {
            more = count++ >= limit || json.size() >= bytesMax;
            if (more) {
              break;
            }
            write(json, view, user);
            json.end();
            last = user.name();
          }
          json.endArray();
          if (more && last != null) {
            json.field("next", last);
          }
          x.answer(200, json.field("more", more).end());
        });
  }

  public void show(Exchange exchange) {
    String name = AccessChanges.nameOf(exchange);
    exchange.refuseBody();
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.read(
        exchange,
        consistency,
        TO_READ,
        (x, view) -> {
          User user = view.access().user(name);
          if (user == null) {
            throw new ProblemException(
                Problem.of(ProblemCode.NAME_NOT_FOUND, "there is no user with this name"));
          }
          JsonWriter json = x.json();
          write(json, view, user);
          x.answer(200, json.end());
        });
  }

  /** Writes a user as an open object, without secrets. */
  private static void write(JsonWriter json, KvView view, User user) {
    json.begin().field("user", user.name()).name("roles").beginArray();
    user.roles().forEach(json::value);
    writeUnknownRoles(json.endArray(), view, user.roles());
    json.field("password", !user.password().isEmpty()).name("tokens").beginArray();
    for (AccessToken token : user.tokens()) {
      if (view.access().isValid(token, view.clusterTimeMillis())) {
        json.begin().field("id", token.id()).field("label", token.label()).name("roles");
        json.beginArray();
        token.roles().forEach(json::value);
        json.endArray();
        if (token.untilMillis() != AccessToken.FOREVER) {
          json.field("expires_in_ms", view.access().expiryOf(token) - view.clusterTimeMillis());
        }
        json.end();
      }
    }
    json.endArray();
  }

  /** Lists those of {@code roles} that do not exist, if there are any. */
  private static void writeUnknownRoles(JsonWriter json, KvView view, List<String> roles) {
    List<String> unknown = unknownRoles(view, roles);
    if (!unknown.isEmpty()) {
      json.name("unknown_roles").beginArray();
      unknown.forEach(json::value);
      json.endArray();
    }
  }

  private static List<String> unknownRoles(KvView view, List<String> roles) {
    return roles.stream()
        .filter(role -> !role.equals(Role.ROOT) && view.access().role(role) == null)
        .toList();
  }

  /**
   * Calls {@code then} with a state that shows which of {@code roles} exist. If this node misses
   * one, it first confirms that its state is current.
   */
  private void lookUpRoles(Exchange exchange, List<String> roles, Consumer<KvView> then) {
    KvView view = changes.view();
    if (unknownRoles(view, roles).isEmpty()) {
      then.accept(view);
    } else {
      reads.readPublic(
          exchange, new Consistency.Linearizable(), (x, current) -> then.accept(current));
    }
  }

  public void put(Exchange exchange) {
    String name = AccessChanges.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      List<String> roles = AccessChanges.names(json, "roles", User.ROLES_MAX);
      String password = json.text("password");
      json.finish();
      if (roles == null) {
        throw FieldProblems.missing("roles");
      }
      if (password == null) {
        put(exchange, name, roles, null);
      } else {
        // Hashing is expensive, so check the client's permission first.
        exchange.access().whenAllowed(TO_CHANGE, () -> hash(exchange, name, roles, password));
      }
    });
  }

  private void hash(Exchange exchange, String name, List<String> roles, String password) {
    exchange
        .identity()
        .passwordWorkers()
        .hash(exchange, password, hash -> put(exchange, name, roles, hash));
  }

  private void put(Exchange exchange, String name, List<String> roles, @Nullable Bytes password) {
    lookUpRoles(
        exchange,
        roles,
        view ->
            changes.submit(
                exchange,
                new AccessChange.PutUser(name, roles, password),
                (x, applied, result) -> {
                  boolean created = Mutations.expect(Result.AccessChanged.class, result).created();
                  JsonWriter json = x.json().begin().field("user", name).name("roles").beginArray();
                  roles.forEach(json::value);
                  writeUnknownRoles(json.endArray(), view, roles);
                  x.answer(created ? 201 : 200, applied.revision(), json.end());
                }));
  }

  public void issue(Exchange exchange) {
    String name = AccessChanges.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      IssueBody wanted = IssueBody.read(JsonBody.parse(body));
      lookUpRoles(exchange, wanted.roles(), view -> issue(exchange, name, wanted, view));
    });
  }

  /**
   * Creates a token. The Raft log stores only the hash of its secret. The secret itself appears
   * only in this response.
   */
  private void issue(Exchange exchange, String name, IssueBody wanted, KvView view) {
    BearerToken token = wanted.newToken();
    changes.submit(
        exchange,
        new AccessChange.AddToken(
            name, token.id(), wanted.label(), token.hash(), wanted.roles(), wanted.ttlMillis()),
        (x, applied, result) -> {
          JsonWriter json = x.json().begin().field("id", token.id()).field("token", token.text());
          if (wanted.ttlMillis() > 0) {
            json.field("expires_in_ms", wanted.ttlMillis());
          }
          writeUnknownRoles(json, view, wanted.roles());
          x.answer(201, applied.revision(), json.end());
        });
  }

  public void delete(Exchange exchange) {
    String name = AccessChanges.nameOf(exchange);
    String token = exchange.query().text("token");
    exchange.query().finish();
    exchange.refuseBody();
    if (token != null && Bytes.utf8(token).length() > AccessCodec.TOKEN_ID_BYTES_MAX) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.NAME_NOT_FOUND,
                  "no auth token has such a long id: give the id of the auth token, not the auth"
                      + " token itself")
              .withHttpAdvice("GET /v1/users/{name} lists the ids"));
    }
    changes.submit(
        exchange,
        token == null
            ? new AccessChange.RemoveUser(name)
            : new AccessChange.RemoveToken(name, token),
        (x, applied, result) ->
            x.answer(200, applied.revision(), x.json().begin().field("deleted", 1).end()));
  }
}
