package io.lockstep.system.server.overload;

import static io.lockstep.system.server.overload.Variant.NAME_BYTES_MAX;
import static io.lockstep.system.server.overload.Variant.padded;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Derives requests in which one field of the body is extreme, and one in which all are. The fields
 * are those of the base request and those that its schema adds.
 */
final class BodyVariants {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int VALUE_BYTES_MAX = 512 << 10;
  private static final int ETCD_ITEMS_MAX = 128;
  private static final int ETCD_MESSAGES_MAX = 1_000;

  /** The fields that hold a key, a prefix or a name. */
  private static final Pattern NAME =
      Pattern.compile("(key|prefix|range_end|put|add|get|delete|names?|lock|fence)(_b64)?");

  /** The fields that hold a key or a prefix of keys. */
  private static final Pattern KEY =
      Pattern.compile("(key|prefix|range_end|put|add|get|delete)(_b64)?");

  /** So many of the longest keys fit into a log entry, also if each counts twice. */
  private static final int LONGEST_KEYS_MAX = 100;

  /** A longer array in a base request is generated, so its items are all alike. */
  private static final int VARIED_ITEMS_MAX = 20;

  private final Variant base;
  private final boolean isEtcd;
  private final JsonNode root;
  private final List<Variant> variants = new ArrayList<>();

  private BodyVariants(Variant base, boolean isEtcd, JsonNode root) {
    this.base = base;
    this.isEtcd = isEtcd;
    this.root = root;
  }

  static List<Variant> of(Variant base, BaseRequest request, JsonNode schema)
      throws JsonProcessingException {
    if (request.body().isEmpty()) {
      return List.of();
    }
    BodyVariants all = new BodyVariants(base, request.isEtcd(), JSON.readTree(request.body()));
    if (all.root.isObject()) {
      all.visit(JsonPointer.empty(), "", all.root, schema);
      all.everythingAtOnce(schema);
      all.wholeBodies();
    } else {
      all.add("largest value", false, "\u0001".repeat(VALUE_BYTES_MAX));
      all.add("value past the limit", true, "x".repeat(VALUE_BYTES_MAX + 1));
    }
    return all.variants;
  }

  private void visit(JsonPointer at, String field, JsonNode node, JsonNode reference) {
    JsonNode schema = ApiSchemas.resolve(reference);
    switch (node.isMissingNode() ? schema.path("type").asText("string") : typeOf(node)) {
      case "object" -> object(at, node, schema);
      case "array" -> array(at, field, node, schema);
      case "integer" -> integer(at, schema);
      case "boolean" -> set(at, "inverted", false, BooleanNode.valueOf(!node.asBoolean()));
      default -> text(at, field, node, schema);
    }
  }

  private static String typeOf(JsonNode node) {
    return switch (node.getNodeType()) {
      case OBJECT -> "object";
      case ARRAY -> "array";
      case NUMBER -> "integer";
      case BOOLEAN -> "boolean";
      default -> "string";
    };
  }

  private void object(JsonPointer at, JsonNode node, JsonNode schema) {
    if (node.isMissingNode()) {
      return;
    }
    Set<String> fields = new TreeSet<>();
    node.fieldNames().forEachRemaining(fields::add);
    schema.path("properties").fieldNames().forEachRemaining(fields::add);
    for (String field : fields) {
      visit(at.appendProperty(field), field, node.path(field), schema.at("/properties/" + field));
    }
    if (schema.has("maxProperties")) {
      int max = schema.get("maxProperties").asInt();
      for (int count : List.of(max, max + 1)) {
        ObjectNode full = JSON.createObjectNode();
        for (int i = 0; i < count; i++) {
          full.put(padded("n", 64, i), padded("v", 256, i));
        }
        set(at, count + " properties", count > max, full);
      }
    }
  }

  private void array(JsonPointer at, String field, JsonNode node, JsonNode schema) {
    if (node.isEmpty()) {
      return;
    }
    for (int i = 0; i < Math.min(node.size(), VARIED_ITEMS_MAX); i++) {
      visit(at.appendIndex(i), field, node.get(i), schema.path("items"));
    }
    int max = itemsMax(schema);
    set(at, "one item repeated", false, filled(field, node, max, 0));
    set(at, "most items, longest names", false, filled(field, node, max, NAME_BYTES_MAX));
    set(
        at,
        "longest keys",
        false,
        filled(field, node, Math.min(max, LONGEST_KEYS_MAX), Variant.KEY_BYTES_MAX));
    set(at, "an item too many", schema.has("maxItems"), filled(field, node, max + 1, 0));
    if (!schema.has("maxItems")) {
      set(at, "40,000 items", false, filled(field, node, 40_000, 0));
    }
  }

  static int itemsMax(JsonNode schema) {
    return schema.path("maxItems").asInt(ETCD_ITEMS_MAX);
  }

  /** Repeats the last item. If {@code nameBytes} is not 0, each copy has other names. */
  static ArrayNode filled(String field, JsonNode items, int count, int nameBytes) {
    ArrayNode full = items.deepCopy();
    JsonNode last = items.get(items.size() - 1);
    while (full.size() < count) {
      full.add(renamed(field, last, nameBytes, full.size()));
    }
    return full;
  }

  private static JsonNode renamed(String field, JsonNode node, int nameBytes, int number) {
    if (node.isTextual() && field.equals("id")) {
      return TextNode.valueOf(node.asText() + number);
    }
    if (node.isTextual() && nameBytes > 0 && NAME.matcher(field).matches()) {
      return TextNode.valueOf(padded(node.asText(), nameBytes, number));
    }
    if (!node.isObject()) {
      return node;
    }
    ObjectNode copy = JSON.createObjectNode();
    for (Map.Entry<String, JsonNode> child : node.properties()) {
      copy.set(child.getKey(), renamed(child.getKey(), child.getValue(), nameBytes, number));
    }
    return copy;
  }

  private void integer(JsonPointer at, JsonNode schema) {
    long max = schema.path("maximum").asLong(isEtcd ? Long.MAX_VALUE : (1L << 53) - 1);
    set(at, "largest", false, LongNode.valueOf(max));
    set(at, "past the largest", !isEtcd, LongNode.valueOf(max + 1));
    set(at, "negative", false, LongNode.valueOf(-1));
  }

  private void text(JsonPointer at, String field, JsonNode node, JsonNode schema) {
    String given = node.isMissingNode() && field.endsWith("64") ? "b64:" : node.asText();
    // The bound of a range may be a key and a zero byte, which is the next possible key.
    boolean isBound = isEtcd || at.toString().startsWith("/permissions");
    int nameMax = isKey(at, field) ? Variant.KEY_BYTES_MAX : NAME_BYTES_MAX;
    int max = schema.path("maxLength").asInt(isBound ? nameMax + 1 : nameMax);
    boolean limited = schema.has("maxLength") || NAME.matcher(field).matches();
    int room = base.bodyBytesMax() - encode(root).length() - 100;
    int longest = given.startsWith("b64:") ? room / 4 * 3 : room;
    for (int length :
        new TreeSet<>(List.of(256, Math.min(max, nameMax), max + 1, valueBytesMax(), longest))) {
      set(
          at,
          length + " bytes",
          limited && length > max,
          TextNode.valueOf(padded(given, length, 0)));
    }
  }

  /** The name of an etcd lock is a prefix of keys. Permissions have the limit of names. */
  private boolean isKey(JsonPointer at, String field) {
    return base.target().matches("/v3/(lock|election)/.*")
        || KEY.matcher(field).matches() && !at.toString().startsWith("/perm");
  }

  /** Fills all lists with the longest names, and shares the rest of the body between the values. */
  private void everythingAtOnce(JsonNode schema) {
    ObjectNode full = root.deepCopy();
    for (Map.Entry<String, JsonNode> field : root.properties()) {
      if (field.getValue().isArray()) {
        int max = itemsMax(ApiSchemas.resolve(schema.at("/properties/" + field.getKey())));
        full.set(field.getKey(), filled(field.getKey(), field.getValue(), max, NAME_BYTES_MAX));
      }
    }
    List<JsonNode> withValue = full.findParents("value");
    int room = (base.bodyBytesMax() - encode(full).length()) / 4 * 3;
    for (JsonNode parent : withValue) {
      int length = Math.min(valueBytesMax(), room / withValue.size());
      ((ObjectNode) parent).put("value", padded(parent.get("value").asText(), length, 0));
    }
    add("everything at once", false, encode(full));
  }

  private int valueBytesMax() {
    return base.writesLargeValues() ? 1_536 << 10 : VALUE_BYTES_MAX;
  }

  private void wholeBodies() {
    String plain = encode(root);
    add("longest body", false, plain + " ".repeat(base.bodyBytesMax() - plain.length()));
    add("body past the limit", true, plain + " ".repeat(base.bodyBytesMax() - plain.length() + 1));
    String rest = root.isEmpty() ? "}" : "," + plain.substring(1);
    for (int count : List.of(45_000, 500_000)) {
      add(count + " unknown objects", false, "{\"x\":[" + "{},".repeat(count) + "{}]" + rest);
    }
    if (base.target().matches("/v3/(watch|lease/keepalive)")) {
      add("most messages", false, plain.repeat(ETCD_MESSAGES_MAX));
      add("a message too many", true, plain.repeat(ETCD_MESSAGES_MAX + 1));
    }
  }

  private void set(JsonPointer at, String description, boolean past, JsonNode value) {
    JsonNode copy = root.deepCopy();
    if (copy.at(at.head()) instanceof ArrayNode array) {
      array.set(at.last().getMatchingIndex(), value);
    } else {
      ((ObjectNode) copy.at(at.head())).set(at.last().getMatchingProperty(), value);
    }
    add(at + " " + description, past, encode(copy));
  }

  private void add(String description, boolean past, String body) {
    variants.add(base.withBody(description, past, body));
  }

  private static String encode(JsonNode node) {
    return TargetVariants.encodeBase64(node.toString());
  }
}
