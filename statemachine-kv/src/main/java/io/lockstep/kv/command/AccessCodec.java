package io.lockstep.kv.command;

import io.lockstep.kv.command.AccessChange.AddToken;
import io.lockstep.kv.command.AccessChange.PutRole;
import io.lockstep.kv.command.AccessChange.PutUser;
import io.lockstep.kv.command.AccessChange.RemoveRole;
import io.lockstep.kv.command.AccessChange.RemoveToken;
import io.lockstep.kv.command.AccessChange.RemoveUser;
import io.lockstep.kv.command.AccessChange.SetMode;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/** The binary encoding of users, roles, permissions, and their changes. */
public final class AccessCodec {
  /** The maximum length of a token's label, in bytes. */
  public static final int LABEL_BYTES_MAX = 64;

  /** The maximum length of a token's id, in bytes. */
  public static final int TOKEN_ID_BYTES_MAX = 32;

  private static final int ALL_VERBS = Verb.READ.code() | Verb.WRITE.code() | Verb.ADMIN.code();

  private AccessCodec() {}

  static void write(ByteWriter out, AccessChange change) {
    switch (change) {
      case PutUser(String name, List<String> roles, Bytes password) -> {
        writeNames(out.u8(1).text(name), roles);
        out.bool(password != null);
        if (password != null) {
          out.bytes(password);
        }
      }
      case RemoveUser(String name) -> out.u8(2).text(name);
      case PutRole(Role role) -> write(out.u8(3), role);
      case RemoveRole(String name) -> out.u8(4).text(name);
      case AddToken token -> {
        out.u8(5).text(token.user()).text(token.id()).text(token.label()).bytes(token.hash());
        writeNames(out, token.roles());
        out.varint(token.ttlMillis());
      }
      case RemoveToken(String user, String id) -> out.u8(6).text(user).text(id);
      case SetMode(AuthMode mode) -> out.u8(7).u8(mode.code());
    }
  }

  static AccessChange readChange(ByteReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 1 ->
          new PutUser(name(in), readNames(in, User.ROLES_MAX), in.bool() ? password(in) : null);
      case 2 -> new RemoveUser(name(in));
      case 3 -> new PutRole(readRole(in));
      case 4 -> new RemoveRole(name(in));
      case 5 ->
          new AddToken(
              name(in),
              FieldCodec.text(in, TOKEN_ID_BYTES_MAX),
              FieldCodec.text(in, LABEL_BYTES_MAX),
              hash(in),
              readNames(in, User.ROLES_MAX),
              FieldCodec.millis(in));
      case 6 -> new RemoveToken(name(in), FieldCodec.text(in, TOKEN_ID_BYTES_MAX));
      case 7 -> new SetMode(readMode(in));
      default -> throw new Malformed("unknown change of users or roles " + tag);
    };
  }

  public static void write(ByteWriter out, User user) {
    writeNames(out.text(user.name()), user.roles());
    out.bytes(user.password()).varint(user.tokens().size());
    for (AccessToken token : user.tokens()) {
      out.text(token.id()).text(token.label()).bytes(token.hash());
      writeNames(out, token.roles());
      out.varint(token.untilMillis() == AccessToken.FOREVER ? 0 : token.untilMillis());
    }
  }

  public static User readUser(ByteReader in) {
    String name = name(in);
    List<String> roles = readNames(in, User.ROLES_MAX);
    Bytes password = password(in);
    int count = FieldCodec.count(in, AccessToken.TOKENS_MAX);
    List<AccessToken> tokens = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      String id = FieldCodec.text(in, TOKEN_ID_BYTES_MAX);
      String label = FieldCodec.text(in, LABEL_BYTES_MAX);
      Bytes hash = hash(in);
      List<String> limitedTo = readNames(in, User.ROLES_MAX);
      long until = Fields.number(in);
      tokens.add(
          new AccessToken(id, label, hash, limitedTo, until == 0 ? AccessToken.FOREVER : until));
    }
    return new User(name, roles, password, tokens);
  }

  public static void write(ByteWriter out, Role role) {
    out.text(role.name()).varint(role.permissions().size());
    for (Permission permission : role.permissions()) {
      out.u8(permission.on().code());
      write(out, permission.names());
      int verbs = 0;
      for (Verb verb : Verb.values()) {
        verbs |= permission.allows(verb) ? verb.code() : 0;
      }
      out.u8(verbs);
    }
  }

  public static Role readRole(ByteReader in) {
    String name = name(in);
    int count = FieldCodec.count(in, Role.PERMISSIONS_MAX);
    List<Permission> permissions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ObjectKind on = readKind(in);
      KeyRange names = readRange(in);
      int verbs = in.u8();
      if (verbs > ALL_VERBS) {
        throw new Malformed("a permission has unknown verbs");
      }
      permissions.add(
          new Permission(
              on,
              names,
              (verbs & Verb.READ.code()) != 0,
              (verbs & Verb.WRITE.code()) != 0,
              (verbs & Verb.ADMIN.code()) != 0));
    }
    return new Role(name, permissions);
  }

  static void write(ByteWriter out, Need need) {
    switch (need) {
      case Need.OnName(ObjectKind on, Verb verb, Bytes name) ->
          out.u8(1).u8(on.code()).u8(verb.code()).bytes(name);
      case Need.OnRange(ObjectKind on, Verb verb, KeyRange names) ->
          write(out.u8(2).u8(on.code()).u8(verb.code()), names);
      case Need.OnLease(LeaseId lease, Verb verb) ->
          FieldCodec.write(out.u8(3).u8(verb.code()), lease);
      case Need.OnlyNodes() -> out.u8(4);
    }
  }

  static Need readNeed(ByteReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 1 -> new Need.OnName(readKind(in), readVerb(in), in.bytes());
      case 2 -> new Need.OnRange(readKind(in), readVerb(in), readRange(in));
      case 3 -> {
        Verb verb = readVerb(in);
        yield new Need.OnLease(FieldCodec.leaseId(in), verb);
      }
      case 4 -> new Need.OnlyNodes();
      default -> throw new Malformed("unknown need " + tag);
    };
  }

  /** Writes the mode as one byte. */
  public static void write(ByteWriter out, AuthMode mode) {
    out.u8(mode.code());
  }

  public static AuthMode readMode(ByteReader in) {
    int code = in.u8();
    for (AuthMode mode : AuthMode.values()) {
      if (mode.code() == code) {
        return mode;
      }
    }
    throw new Malformed("unknown mode of permissions " + code);
  }

  static ObjectKind readKind(ByteReader in) {
    int code = in.u8();
    for (ObjectKind kind : ObjectKind.values()) {
      if (kind.code() == code) {
        return kind;
      }
    }
    throw new Malformed("unknown kind of objects " + code);
  }

  private static Verb readVerb(ByteReader in) {
    int code = in.u8();
    for (Verb verb : Verb.values()) {
      if (verb.code() == code) {
        return verb;
      }
    }
    throw new Malformed("unknown verb " + code);
  }

  private static void write(ByteWriter out, KeyRange range) {
    Bytes end = range.end();
    out.bytes(range.from()).bool(end != null);
    if (end != null) {
      out.bytes(end);
    }
  }

  private static KeyRange readRange(ByteReader in) {
    return new KeyRange(in.bytes(), in.bool() ? in.bytes() : null);
  }

  private static void writeNames(ByteWriter out, List<String> names) {
    out.varint(names.size());
    names.forEach(out::text);
  }

  private static List<String> readNames(ByteReader in, int max) {
    int count = FieldCodec.count(in, max);
    List<String> names = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      names.add(Fields.ascending(names.isEmpty() ? null : names.getLast(), name(in)));
    }
    return names;
  }

  private static String name(ByteReader in) {
    String name = FieldCodec.text(in, User.NAME_BYTES_MAX);
    if (name.isEmpty()) {
      throw new Malformed("the name of a user or a role is empty");
    }
    return name;
  }

  private static Bytes password(ByteReader in) {
    return FieldCodec.bytes(in, User.PASSWORD_BYTES_MAX);
  }

  private static Bytes hash(ByteReader in) {
    Bytes hash = FieldCodec.bytes(in, AccessToken.HASH_BYTES);
    if (hash.length() != AccessToken.HASH_BYTES) {
      throw new Malformed("the hash of a token has " + hash.length() + " bytes");
    }
    return hash;
  }
}
