package io.lockstep.frontend.request;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;

/** The error responses for missing permissions, and for changes of users and roles. */
public final class AccessProblems {
  private static final int QUOTED_BYTES_MAX = 100;

  private AccessProblems() {}

  static Problem of(Failure.OfAccess failure) {
    return switch (failure) {
      case Failure.Forbidden(Need missing) -> forbidden(missing);
      case Failure.LevelTooLow(int needed) ->
          Problem.of(
                  ProblemCode.LEVEL_TOO_LOW,
                  "this request needs level "
                      + needed
                      + " of the cluster: an administrator must raise the level. Older versions"
                      + " cannot run in the cluster afterwards")
              .withHttpAdvice("POST /v1/cluster:upgrade raises the level")
              .with("needed", needed);
      case Failure.AccessHasChanged _ ->
          Problem.of(
                  ProblemCode.REVISION_MISMATCH,
                  "users or roles have changed since this request read them: retry")
              .retryAfter(Problems.jittered());
      case Failure.AccessNameNotFound(String name) ->
          Problem.of(
                  ProblemCode.NAME_NOT_FOUND,
                  "there is no user, role or auth token '" + name + "': check the name")
              .withHttpAdvice("GET /v1/users and GET /v1/roles list the names");
      case Failure.ReservedName(String name) ->
          Problem.of(
              ProblemCode.NOT_ALLOWED, "the name '" + name + "' is reserved: use another name");
      case Failure.TooManyAccessNames(long limit) ->
          Problem.of(
                  ProblemCode.TOO_MANY_ITEMS,
                  "the request would exceed the limit of "
                      + limit
                      + " on users, roles, or auth tokens of one user: delete some that nobody"
                      + " uses")
              .with("limit", limit);
    };
  }

  /** Returns the problem for a client that lacks the permission {@code missing}. */
  public static Problem forbidden(Need missing) {
    return Problem.of(
            ProblemCode.FORBIDDEN,
            "your user lacks the permission "
                + describe(missing)
                + ": ask an administrator to grant it")
        .with(new Problem.Member.Json("needs", needs(missing)));
  }

  private static String describe(Need need) {
    return switch (need) {
      case Need.OnName(ObjectKind on, Verb verb, Bytes name) ->
          describe(on, verb) + " for " + quoted(name);
      case Need.OnRange(ObjectKind on, Verb verb, KeyRange names) ->
          describe(on, verb) + " for " + describe(names);
      case Need.OnLease(LeaseId lease, Verb verb) ->
          describe(ObjectKind.LEASE, onLease(verb)) + " for '" + lease + "'";
      case Need.OnlyNodes() -> describe(ObjectKind.CLUSTER, Verb.ADMIN);
    };
  }

  private static String describe(ObjectKind on, Verb verb) {
    return on.text() + ":" + verb.text();
  }

  private static String describe(KeyRange names) {
    if (names.equals(Permission.ALL_NAMES)) {
      return "all names";
    }
    if (names.equals(KeyRange.of(names.from()))) {
      return quoted(names.from());
    }
    boolean isPrefix = names.equals(KeyRange.prefix(names.from()));
    return (isPrefix ? "the prefix " : "the range that begins at ") + quoted(names.from());
  }

  private static String quoted(Bytes name) {
    Bytes start = name.slice(0, Math.min(name.length(), QUOTED_BYTES_MAX));
    return "'" + Utf8.printable(start.utf8()) + (start.length() < name.length() ? "...'" : "'");
  }

  /** The verb that lets a user do {@code wanted} with the lease of another user. */
  private static Verb onLease(Verb wanted) {
    return wanted == Verb.READ ? wanted : Verb.ADMIN;
  }

  /** Writes the fields of the last event of a stream whose client has lost its access. */
  public static JsonWriter writeDenial(JsonWriter json, Problem reason) {
    json.field("code", reason.code().text()).field("detail", reason.detail());
    for (Problem.Member member : reason.members()) {
      if (member instanceof Problem.Member.Json(String name, JsonWriter value)) {
        json.name(name).raw(value);
      }
    }
    return json;
  }

  private static JsonWriter needs(Need missing) {
    JsonWriter json = new JsonWriter(64);
    write(json, missing);
    return json;
  }

  /** Writes {@code need} as a JSON object, in the same format as a permission of a role. */
  public static void write(JsonWriter json, Need need) {
    switch (need) {
      case Need.OnName(ObjectKind on, Verb verb, Bytes name) ->
          begin(json, on, verb).key("name", name).end();
      case Need.OnRange(ObjectKind on, Verb verb, KeyRange names) -> {
        begin(json, on, verb);
        writeNames(json, names);
        json.end();
      }
      case Need.OnLease(LeaseId lease, Verb verb) ->
          begin(json, ObjectKind.LEASE, onLease(verb)).field("name", lease.toString()).end();
      case Need.OnlyNodes() -> begin(json, ObjectKind.CLUSTER, Verb.ADMIN).end();
    }
  }

  /** Writes a permission of a role as a JSON object. */
  public static void write(JsonWriter json, Permission permission) {
    json.begin().field("on", permission.on().text());
    writeNames(json, permission.names());
    json.name("may").beginArray();
    for (Verb verb : Verb.values()) {
      if (permission.allows(verb)) {
        json.value(verb.text());
      }
    }
    json.endArray().end();
  }

  private static JsonWriter begin(JsonWriter json, ObjectKind on, Verb verb) {
    return json.begin().field("on", on.text()).field("may", verb.text());
  }

  /**
   * Writes the names that a permission covers. Writes {@code name} for a single name, {@code
   * prefix} for a prefix, and {@code from} and {@code to} for any other range. Writes nothing if
   * the permission covers all names.
   */
  public static void writeNames(JsonWriter json, KeyRange range) {
    Bytes end = range.end();
    if (range.equals(Permission.ALL_NAMES)) {
      return;
    }
    if (range.equals(KeyRange.of(range.from()))) {
      json.key("name", range.from());
    } else if (range.equals(KeyRange.prefix(range.from()))) {
      json.key("prefix", range.from());
    } else {
      json.key("from", range.from());
      if (end != null) {
        json.key("to", end);
      }
    }
  }
}
