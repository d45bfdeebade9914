package io.lockstep.http.users;

import io.lockstep.frontend.request.AccessProblems;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.ListResponse;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** {@code /v1/roles}: roles and their permissions. */
public final class RolesResource {
  private static final String ON_TREE = "tree_permissions";
  private static final Need TO_READ = Need.on(ObjectKind.USER, Verb.READ);

  private final AccessChanges changes;
  private final Reads reads;

  public RolesResource(AccessChanges changes, Reads reads) {
    this.changes = changes;
    this.reads = reads;
  }

  public void list(Exchange exchange) {
    exchange.refuseBody();
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.read(
        exchange,
        consistency,
        TO_READ,
        (x, view) -> {
          List<Role> all = new ArrayList<>();
          for (Role role : view.access().roles().values()) {
            all.add(role);
          }
          new ListResponse(x, view.revision())
              .then(JsonWriter::begin)
              .list("roles", all, RolesResource::write)
              .then(JsonWriter::end)
              .send();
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
          Role role = view.access().role(name);
          if (role == null) {
            throw new ProblemException(
                Problem.of(ProblemCode.NAME_NOT_FOUND, "there is no role with this name"));
          }
          JsonWriter json = x.json();
          write(json, role);
          x.answer(200, json);
        });
  }

  /** The Java client 0.4 fails on a kind that it does not know, so the tree has its own field. */
  private static void write(JsonWriter json, Role role) {
    List<Permission> all = role.permissions();
    List<Permission> onTree = all.stream().filter(one -> one.on() == ObjectKind.TREE).toList();
    json.begin().field("role", role.name());
    write(json, "permissions", all.stream().filter(one -> one.on() != ObjectKind.TREE).toList());
    if (!onTree.isEmpty()) {
      write(json, ON_TREE, onTree);
    }
    json.end();
  }

  private static void write(JsonWriter json, String field, List<Permission> permissions) {
    json.name(field).beginArray();
    permissions.forEach(permission -> AccessProblems.write(json, permission));
    json.endArray();
  }

  /** Takes the permissions for the tree in either field, so that a client can send back a role. */
  private static List<Permission> read(JsonBody json) {
    List<JsonBody> items = json.objects("permissions", Role.PERMISSIONS_MAX);
    int left = Role.PERMISSIONS_MAX - (items == null ? 0 : items.size());
    List<JsonBody> onTree = json.objects(ON_TREE, left);
    json.finish();
    if (items == null) {
      throw FieldProblems.missing("permissions");
    }
    return Stream.concat(items.stream(), onTree == null ? Stream.empty() : onTree.stream())
        .map(PermissionFields::read)
        .toList();
  }

  public void put(Exchange exchange) {
    String name = AccessChanges.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      Role role = new Role(name, read(JsonBody.parse(body)));
      changes.submit(
          exchange,
          new AccessChange.PutRole(role),
          (x, applied, result) -> {
            boolean created = Mutations.expect(Result.AccessChanged.class, result).created();
            JsonWriter out = x.json();
            write(out, role);
            x.answer(created ? 201 : 200, applied.revision(), out);
          });
    });
  }

  public void delete(Exchange exchange) {
    String name = AccessChanges.nameOf(exchange);
    exchange.query().finish();
    exchange.refuseBody();
    changes.submit(
        exchange,
        new AccessChange.RemoveRole(name),
        (x, applied, result) ->
            x.answer(200, applied.revision(), x.json().begin().field("deleted", 1).end()));
  }
}
