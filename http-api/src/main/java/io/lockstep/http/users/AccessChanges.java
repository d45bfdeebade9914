package io.lockstep.http.users;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Principal;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Submits changes of users and roles. */
public final class AccessChanges {

  private final Coordinator coordinator;
  private final Mutations mutations;

  public AccessChanges(Coordinator coordinator, Mutations mutations) {
    this.coordinator = coordinator;
    this.mutations = mutations;
  }

  /** Submits a change with no precondition on the current users and roles. */
  void submit(Exchange exchange, AccessChange change, Mutations.Rendering rendering) {
    mutations.submit(exchange, new ChangeAccess(0, change), Bytes.EMPTY, rendering);
  }

  /** The latest state of this node, which may be behind that of the cluster. */
  KvView view() {
    return coordinator.view();
  }

  /** Reads the name of a user or a role from the path. */
  public static String name(Bytes encoded) {
    String name = encoded.utf8();
    if (!Principal.isValidName(name)) {
      throw new ProblemException(
          Problem.of(
              ProblemCode.NOT_ALLOWED,
              "the name of a user or a role must have 1 to 200 bytes, without spaces, slashes and"
                  + " question marks"));
    }
    return name;
  }

  /**
   * Reads a list of names, sorts it and removes duplicates. Returns null if the field is absent.
   */
  static @Nullable List<String> names(JsonBody json, String field, int max) {
    List<String> names = json.texts(field, max);
    if (names == null) {
      return null;
    }
    for (String name : names) {
      if (!Principal.isValidName(name)) {
        throw json.refuse(field, "has an element that is not a valid name");
      }
    }
    return List.copyOf(new TreeSet<>(names));
  }

  /** The name of a user or role in the path. Throws if it is invalid. */
  public static String nameOf(Exchange exchange) {
    return name(exchange.parameter().bytes());
  }
}
