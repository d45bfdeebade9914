package io.lockstep.http.keys;

import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Operator;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reads a transaction from JSON. */
final class TxnBody {
  private static final int READ_KEYS_DEFAULT = 1_000;
  private static final List<String> OPERANDS =
      List.of("mod_revision", "create_revision", "version", "value", "value_base64", "lease");
  private static final List<String> OPERATIONS = List.of("put", "add", "get", "delete");

  private final LongSupplier nonces;

  private TxnBody(LongSupplier nonces) {
    this.nonces = nonces;
  }

  /** Reads a transaction. {@code nonces} supplies the nonces of the leases that it creates. */
  static Transaction parse(JsonBody json, LongSupplier nonces) {
    return new TxnBody(nonces).transaction(json);
  }

  private Transaction transaction(JsonBody json) {
    List<JsonBody> conditions = json.objects("if", Transaction.ITEMS_MAX);
    List<JsonBody> then = json.objects("then", Transaction.ITEMS_MAX);
    List<JsonBody> otherwise = json.objects("else", Transaction.ITEMS_MAX);
    json.finish();
    if (then == null && otherwise == null) {
      throw FieldProblems.missing("then");
    }
    List<Compare> compares = new ArrayList<>();
    if (conditions != null) {
      conditions.forEach(condition -> compares.add(compare(condition)));
    }
    return new Transaction(
        compares,
        then == null ? List.of() : operations(then),
        otherwise == null ? null : operations(otherwise));
  }

  private static Compare compareFence(JsonBody json) {
    String name = json.text("fence");
    if (name == null || !json.has("token")) {
      throw json.refuse("token", "is required to compare a fence");
    }
    Bytes fence = Bytes.utf8(name);
    Keys.requireName(fence);
    return new Compare.FenceAt(fence, json.number("token", /* min= */ 0), operator(json));
  }

  /** The kind of the grant that a condition names; null for other conditions. */
  private static @Nullable GuardKind guardKind(JsonBody json) {
    for (GuardKind kind : GuardHeaders.KINDS) {
      if (json.has(kind.object().text())) {
        return kind;
      }
    }
    return null;
  }

  private static Compare compareGrant(JsonBody json, GuardKind kind) {
    String field = kind.object().text();
    String text = json.text(field);
    long token = json.number("token", 1, /* absent= */ 0);
    if (text == null || token == 0) {
      throw json.refuse("token", "is required in a condition with \"" + field + "\"");
    }
    Bytes name = Bytes.utf8(text);
    Keys.requireName(name);
    if (kind == GuardKind.SHARD && ShardName.parse(name) == null) {
      throw json.refuse(field, "must be GROUP/NUMBER, such as orders/7");
    }
    return new Compare.LockHeld(
        new LockGuard(kind, name, token, json.has("lease") ? json.lease("lease") : null));
  }

  private static Compare compare(JsonBody json) {
    Compare compare;
    GuardKind guarded = guardKind(json);
    if (guarded != null) {
      compare = compareGrant(json, guarded);
    } else if (json.has("fence")) {
      compare = compareFence(json);
    } else if (json.has("alive")) {
      boolean alive = json.bool("alive", true);
      compare = new Compare.LeaseAlive(json.lease("lease"), alive);
    } else {
      compare = compareKeys(json);
    }
    json.finish();
    return compare;
  }

  private static Compare compareKeys(JsonBody json) {
    Bytes key = json.bytes("key", "key_b64");
    Bytes prefix = json.bytes("prefix", "prefix_b64");
    if (key != null && prefix != null) {
      throw json.refuse("key", "conflicts with 'prefix': send two conditions");
    }
    if (key == null && prefix == null) {
      throw json.refuse(
          "key",
          "is missing: a condition needs one of key, prefix, lock, election, semaphore, once,"
              + " shard, fence, alive");
    }
    if (key != null) {
      Keys.require(key);
    }
    // A condition on a key uses "exists". A condition on a prefix uses its opposite, "empty".
    String existence = key != null ? "exists" : "empty";
    KeyRange range = key != null ? KeyRange.of(key) : KeyRange.prefix(prefixOf(json, prefix));
    if (json.has(existence)) {
      boolean expected = json.bool(existence, true);
      return new Compare.Existence(range, key != null == expected);
    }
    return new Compare.Keys(range, operand(json, existence), operator(json));
  }

  private static Bytes prefixOf(JsonBody json, @Nullable Bytes prefix) {
    if (prefix == null) {
      throw json.refuse("prefix", "is required");
    }
    Keys.requirePrefix(prefix);
    return prefix;
  }

  private static Operand operand(JsonBody json, String existence) {
    // The condition "lease":null matches a key that has no lease.
    boolean withoutLease = json.isNull("lease");
    List<String> given =
        OPERANDS.stream()
            .filter(name -> json.has(name) || withoutLease && name.equals("lease"))
            .toList();
    if (given.isEmpty()) {
      throw json.refuse(
          existence,
          "is missing: a condition needs one of " + existence + ", " + String.join(", ", OPERANDS));
    }
    if (given.size() > 1) {
      throw json.refuse(
          given.get(1), "conflicts with '" + given.getFirst() + "': send two conditions");
    }
    return switch (given.getFirst()) {
      case "mod_revision" -> new Operand.ModRevision(json.number("mod_revision", /* min= */ 0));
      case "create_revision" ->
          new Operand.CreateRevision(json.number("create_revision", /* min= */ 0));
      case "version" -> new Operand.Version(json.number("version", /* min= */ 0));
      case "lease" -> new Operand.OfLease(withoutLease ? null : json.lease("lease"));
      default -> {
        Long number = json.bareInteger("value");
        yield number == null ? new Operand.Value(value(json)) : new Operand.Counter(number);
      }
    };
  }

  private static Operator operator(JsonBody json) {
    String sign = json.text("op");
    if (sign == null) {
      return Operator.EQUAL;
    }
    for (Operator operator : Operator.values()) {
      if (operator.sign().equals(sign)) {
        return operator;
      }
    }
    throw json.refuse("op", "must be one of =, !=, <, >");
  }

  private List<Operation> operations(List<JsonBody> items) {
    List<Operation> operations = new ArrayList<>(items.size());
    for (JsonBody item : items) {
      operations.add(operation(item));
      item.finish();
    }
    return operations;
  }

  private Operation operation(JsonBody json) {
    List<String> given =
        OPERATIONS.stream()
            .filter(operation -> json.has(operation) || json.has(operation + "_b64"))
            .toList();
    if (given.isEmpty()) {
      throw json.refuse("put", "is missing: a step needs one of put, add, get, delete");
    }
    if (given.size() > 1) {
      throw json.refuse(given.get(1), "conflicts with '" + given.getFirst() + "': send two steps");
    }
    String name = given.getFirst();
    Bytes key = json.bytes(name, name + "_b64");
    if (key == null) {
      throw json.refuse(name, "must be a key");
    }
    return switch (name) {
      case "put" -> put(json, key);
      case "add" -> {
        Keys.require(key);
        yield new Operation.Add(
            key,
            json.integer("delta"),
            CountersResource.bounds(json),
            CountersResource.ttl(json, nonces));
      }
      case "get" -> get(json, key);
      default -> delete(json, key);
    };
  }

  private Operation put(JsonBody json, Bytes key) {
    Keys.require(key);
    Bytes value = value(json);
    String contentType = json.text("content_type");
    if (contentType != null && !KvPut.isContentType(contentType)) {
      throw json.refuse("content_type", KvPut.CONTENT_TYPE_RULE);
    }
    return new Operation.Put(
        key,
        value,
        contentType == null ? KvPut.guessContentType(value) : contentType,
        binding(json));
  }

  private LeaseBinding binding(JsonBody json) {
    boolean keep = json.bool("keep_lease", false);
    long ttl = TimeToLive.of(json, -1);
    boolean attach = json.has("lease");
    if ((keep ? 1 : 0) + (ttl >= 0 ? 1 : 0) + (attach ? 1 : 0) > 1) {
      throw json.refuse(
          keep ? "keep_lease" : "ttl", "conflicts: send at most one of lease, ttl, keep_lease");
    }
    if (attach) {
      return new LeaseBinding.Attach(json.lease("lease"));
    }
    if (ttl >= 0) {
      return new LeaseBinding.OwnTtl(ttl, nonces.getAsLong());
    }
    return keep ? new LeaseBinding.KeepLease() : new LeaseBinding.Detach();
  }

  private static Operation get(JsonBody json, Bytes key) {
    if (!json.bool("prefix", false)) {
      Keys.require(key);
      return new Operation.Get(KeyRange.of(key), 1, false);
    }
    Keys.requirePrefix(key);
    long limit = json.number("limit", 1, READ_KEYS_DEFAULT);
    if (limit > Transaction.READ_KEYS_MAX) {
      throw json.refuse("limit", "must be at most " + Transaction.READ_KEYS_MAX);
    }
    return new Operation.Get(KeyRange.prefix(key), (int) limit, json.bool("keys", false));
  }

  private static Operation delete(JsonBody json, Bytes key) {
    if (!json.bool("prefix", false)) {
      Keys.require(key);
      return new Operation.Delete(KeyRange.of(key), 0);
    }
    Keys.requirePrefix(key);
    if (key.isEmpty() && !json.bool("all", false)) {
      throw new ProblemException(
          Problem.of(
              ProblemCode.PREFIX_IS_EVERYTHING,
              "the empty prefix deletes every key: add \"all\":true to confirm"));
    }
    return new Operation.Delete(KeyRange.prefix(key), json.number("limit", 1, /* absent= */ 0));
  }

  private static Bytes value(JsonBody json) {
    Bytes value = json.bytes("value", "value_base64");
    if (value == null) {
      throw json.refuse("value", "or value_base64 is required");
    }
    return value;
  }
}
