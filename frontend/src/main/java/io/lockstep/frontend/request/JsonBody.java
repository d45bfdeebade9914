package io.lockstep.frontend.request;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object in a request body. It is parsed strictly: no repeated names, nothing after the end,
 * and limits on depth and numbers. The only conversion between types is that an integer may be a
 * string of digits, as Ansible and HTTPie send it. A null field counts as absent. A route reads the
 * fields that it knows; {@link #finish} then refuses all others.
 */
public final class JsonBody {
  private static final long EXACT_MAX = (1L << 53) - 1;

  /**
   * The largest floating-point number that {@link #exact} accepts. A larger double cannot hold a
   * fraction, so the parser may have rounded it to an integer.
   */
  private static final double FRACTIONS_MAX = 1L << 52;

  private static final String NOT_64_BITS =
      "must be a 64-bit integer; send values beyond 2^53 as a string of digits";
  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9][0-9]{0,18}");

  /** The whole body as it was sent. */
  private final Bytes sent;

  private final ObjectNode node;

  /** The path of this object in the body, as a prefix for field names in errors. */
  private final String path;

  private final List<String> knownNames = new ArrayList<>(8);

  /**
   * The canonical values of the fields that a client can write in several ways. {@link #normalForm}
   * uses them.
   */
  private final Map<String, Supplier<JsonNode>> normalized = new HashMap<>(4);

  private JsonBody(Bytes sent, ObjectNode node, String path) {
    this.sent = sent;
    this.node = node;
    this.path = path;
  }

  /** Parses {@code body}. An empty body counts as an empty object. */
  public static JsonBody parse(Bytes body) {
    if (body.isEmpty()) {
      return new JsonBody(body, JsonSyntax.MAPPER.createObjectNode(), "");
    }
    JsonNode root = JsonSyntax.read(body);
    if (root instanceof ObjectNode object) {
      return new JsonBody(body, object, "");
    }
    if (root instanceof NullNode) {
      return new JsonBody(body, JsonSyntax.MAPPER.createObjectNode(), "");
    }
    throw new ProblemException(ProblemCode.BAD_JSON, "the body is not a JSON object");
  }

  /** A string; null if absent. */
  public @Nullable String text(String name) {
    JsonNode value = read(name);
    if (value == null) {
      return null;
    }
    if (!value.isTextual()) {
      throw refuse(name, "must be a string");
    }
    return requireEncodable(name, value.textValue());
  }

  /**
   * Throws if {@code text} contains an unpaired surrogate. UTF-8 cannot encode one, so the encoder
   * would silently replace it with another character.
   */
  private String requireEncodable(String name, String text) {
    if (!Utf8.encodable(text)) {
      throw refuse(name, FieldProblems.HALF_OF_A_PAIR);
    }
    return text;
  }

  /** A boolean; null if absent. */
  public @Nullable Boolean flag(String name) {
    JsonNode value = read(name);
    if (value == null) {
      return null;
    }
    if (!value.isBoolean()) {
      throw refuse(name, "must be true or false");
    }
    return value.booleanValue();
  }

  /** An integer from {@code min} to 2^53 - 1; {@code absent} if there is none. */
  public long number(String name, long min, long absent) {
    JsonNode value = read(name);
    if (value == null) {
      return absent;
    }
    Long number = exact(value);
    if (number == null || number < min) {
      throw refuse(name, "must be an integer from " + min + " to 2^53 - 1");
    }
    normalized.put(name, () -> LongNode.valueOf(number));
    return number;
  }

  /**
   * The value of an integer, which may be written as {@code 5.0} or {@code "5"}; null for any other
   * value.
   */
  private static @Nullable Long exact(JsonNode value) {
    if (value.isTextual()) {
      Long integer = parseInteger(value.textValue());
      return integer != null && integer >= -EXACT_MAX && integer <= EXACT_MAX ? integer : null;
    }
    if (value.isIntegralNumber()) {
      long integer = value.longValue();
      boolean inRange = integer >= -EXACT_MAX && integer <= EXACT_MAX;
      return value.canConvertToLong() && inRange ? integer : null;
    }
    double number = value.isNumber() ? value.doubleValue() : Double.NaN;
    return Math.abs(number) <= FRACTIONS_MAX && number == Math.rint(number) ? (long) number : null;
  }

  /** Returns null unless {@code text} is an integer of 64 bits. */
  private static @Nullable Long parseInteger(String text) {
    try {
      return INTEGER.matcher(text).matches() ? Long.valueOf(text) : null;
    } catch (NumberFormatException tooLarge) {
      return null;
    }
  }

  /** An integer from {@code min} to 2^53 - 1. Throws if it is absent. */
  public long number(String name, long min) {
    if (!has(name)) {
      throw FieldProblems.missing(path + name);
    }
    return number(name, min, min);
  }

  /** An integer from {@code min} to {@code max}; {@code absent} if there is none. */
  public int numberIn(String name, int min, int max, int absent) {
    JsonNode value = read(name);
    if (value == null) {
      return absent;
    }
    Long number = exact(value);
    if (number == null || number < min || number > max) {
      throw refuse(name, "must be an integer from " + min + " to " + max);
    }
    normalized.put(name, () -> LongNode.valueOf(number));
    return number.intValue();
  }

  /** A required integer from {@code min} to {@code max}. */
  public int numberIn(String name, int min, int max) {
    if (!has(name)) {
      throw FieldProblems.missing(path + name);
    }
    return numberIn(name, min, max, min);
  }

  /** A required id of a lease. */
  public LeaseId lease(String name) {
    String text = text(name);
    LeaseId id = text == null ? null : LeaseId.parse(text);
    if (id == null) {
      throw refuse(name, "must be a lease id");
    }
    return id;
  }

  /** A size in bytes, given as a number or with a unit; {@code absent} if there is none. */
  public long size(String name, long absent) {
    JsonNode value = read(name);
    if (value == null || !value.isTextual() || exact(value) != null) {
      return number(name, 0, absent);
    }
    try {
      long bytes = Sizes.bytes(value.textValue());
      normalized.put(name, () -> LongNode.valueOf(bytes));
      return bytes;
    } catch (IllegalArgumentException wrong) {
      throw refuse(name, "must be a number of bytes, or a size such as \"256MB\"");
    }
  }

  /** A duration in milliseconds; {@code absent} if there is none. */
  public long duration(String name, long absent) {
    JsonNode value = read(name);
    if (value == null) {
      return absent;
    }
    if (value.isNumber()) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.BAD_DURATION,
                  path + name + " needs a unit: a string such as \"15s\", with ms, s, m, h or d")
              .with("field", path + name));
    }
    if (!value.isTextual()) {
      throw refuse(name, "must be a duration such as \"15s\"");
    }
    long millis = Durations.millis(path + name, value.textValue());
    normalized.put(name, () -> LongNode.valueOf(millis));
    return millis;
  }

  /** A list of strings; null if absent. */
  public @Nullable List<String> texts(String name, int countMax) {
    JsonNode value = read(name);
    if (value == null) {
      return null;
    }
    if (!(value instanceof ArrayNode array)) {
      throw refuse(name, "must be an array of strings");
    }
    if (array.size() > countMax) {
      throw FieldProblems.tooMany(path + name, countMax);
    }
    List<String> texts = new ArrayList<>(array.size());
    for (JsonNode item : array) {
      if (!item.isTextual()) {
        throw refuse(name, "must be an array of strings");
      }
      texts.add(requireEncodable(name, item.textValue()));
    }
    return texts;
  }

  /** A list of objects; null if absent. */
  public @Nullable List<JsonBody> objects(String name, int countMax) {
    JsonNode value = read(name);
    if (value == null) {
      return null;
    }
    if (!(value instanceof ArrayNode array)) {
      throw refuse(name, "must be an array of objects");
    }
    if (array.size() > countMax) {
      throw FieldProblems.tooMany(path + name, countMax);
    }
    List<JsonBody> objects = new ArrayList<>(array.size());
    for (int i = 0; i < array.size(); i++) {
      if (!(array.get(i) instanceof ObjectNode object)) {
        throw refuse(name, "must be an array of objects");
      }
      objects.add(new JsonBody(sent, object, path + name + "[" + i + "]."));
    }
    normalized.put(
        name,
        () ->
            JsonSyntax.MAPPER
                .createArrayNode()
                .addAll(objects.stream().map(JsonBody::normalized).toList()));
    return objects;
  }

  /** Reads an object whose values are strings, sorted by field name; empty if absent. */
  public SortedMap<String, String> textMap(String name, int countMax) {
    SortedMap<String, String> texts = new TreeMap<>();
    JsonNode value = read(name);
    if (value == null) {
      return texts;
    }
    if (!(value instanceof ObjectNode object)) {
      throw refuse(name, "must be an object of strings");
    }
    if (object.size() > countMax) {
      throw FieldProblems.tooMany(path + name, countMax);
    }
    for (Map.Entry<String, JsonNode> entry : object.properties()) {
      if (entry.getValue().isTextual()) {
        texts.put(entry.getKey(), requireEncodable(name, entry.getValue().textValue()));
      } else if (!entry.getValue().isNull()) {
        throw refuse(name, "must be an object of strings");
      }
    }
    normalized.put(name, () -> JsonSyntax.MAPPER.valueToTree(texts));
    return texts;
  }

  /**
   * Whether the field has a value. {@link #finish} still refuses the field if no other method reads
   * it.
   */
  public boolean has(String name) {
    return node.hasNonNull(name);
  }

  /** Whether the field is present and null, for a field where null has a meaning. */
  public boolean isNull(String name) {
    boolean isNull = node.get(name) instanceof NullNode;
    if (isNull) {
      read(name);
      normalized.put(name, NullNode::getInstance);
    }
    return isNull;
  }

  /** A boolean; {@code absent} if there is none. */
  public boolean bool(String name, boolean absent) {
    JsonNode value = read(name);
    if (value == null) {
      return absent;
    }
    if (!value.isBoolean()) {
      throw refuse(name, "must be true or false");
    }
    return value.booleanValue();
  }

  /**
   * An integer of 64 bits: a JSON integer up to 2^53 - 1, or a string of digits. Throws if it is
   * absent.
   */
  public long integer(String name) {
    JsonNode value = read(name);
    if (value == null) {
      throw FieldProblems.missing(path + name);
    }
    Long integer = value.isTextual() ? parseInteger(value.textValue()) : exact(value);
    if (integer == null) {
      throw refuse(name, NOT_64_BITS);
    }
    normalized.put(name, () -> LongNode.valueOf(integer));
    return integer;
  }

  /** An integer of 64 bits that is written as a JSON number; null if the field is no number. */
  public @Nullable Long bareInteger(String name) {
    if (!node.path(name).isNumber()) {
      return null;
    }
    JsonNode value = Objects.requireNonNull(read(name));
    boolean fits = value.isIntegralNumber() && value.canConvertToLong();
    Long integer = fits ? Long.valueOf(value.longValue()) : exact(value);
    if (integer == null) {
      throw refuse(name, "must be a string, or an integer of 64 bits");
    }
    normalized.put(name, () -> LongNode.valueOf(integer));
    return integer;
  }

  /** An integer of 64 bits; {@code absent} if there is none. */
  public long integer(String name, long absent) {
    return read(name) == null ? absent : integer(name);
  }

  /**
   * Bytes, given as text under {@code name}, or as base64 in either alphabet under {@code
   * encodedName}; null if both are absent.
   */
  public @Nullable Bytes bytes(String name, String encodedName) {
    String text = text(name);
    if (text == null && node.get(encodedName) instanceof BinaryNode decoded) {
      knownNames.add(encodedName);
      return Bytes.wrap(decoded.binaryValue());
    }
    String encoded = node.get(encodedName) instanceof BinaryNode ? "" : text(encodedName);
    if (encoded == null) {
      return text == null ? null : Bytes.utf8(text);
    }
    if (text != null) {
      throw refuse(encodedName, "and field '" + path + name + "' exclude each other");
    }
    try {
      Bytes bytes = Base64Text.decode(encoded);
      normalized.put(encodedName, () -> BinaryNode.valueOf(bytes.toArray()));
      return bytes;
    } catch (IllegalArgumentException e) {
      throw refuse(encodedName, "is not base64");
    }
  }

  /** Decodes the fields with this name, at any depth, so that {@link #bytes} is quick. */
  public JsonBody decodeAhead(String encodedName) {
    for (JsonNode parent : node.findParents(encodedName)) {
      JsonNode field = parent.path(encodedName);
      try {
        if (field.isTextual()) {
          ((ObjectNode) parent).put(encodedName, Base64Text.decode(field.textValue()).toArray());
        }
      } catch (IllegalArgumentException e) {
        break; // The reader of this field reports it, with its path.
      }
    }
    return this;
  }

  /** The whole body as it was sent. */
  public Bytes sent() {
    return sent;
  }

  /**
   * Returns the body in a canonical form, which is equal for two bodies only if they mean the same.
   * It does not depend on the order of fields, on whether a field is absent or null, or on the
   * notation of numbers, durations and base64.
   */
  public Bytes normalForm() {
    try {
      return Bytes.wrap(JsonSyntax.MAPPER.writeValueAsBytes(normalized()));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("parsed JSON can always be written", e);
    }
  }

  private JsonNode normalized() {
    ObjectNode fields = JsonSyntax.MAPPER.createObjectNode();
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      Supplier<JsonNode> normalForm = normalized.get(field.getKey());
      if (normalForm != null) {
        fields.set(field.getKey(), normalForm.get());
      } else if (!field.getValue().isNull()) {
        fields.set(field.getKey(), field.getValue());
      }
    }
    return fields;
  }

  /** Throws if the object has a field that the route has not read. */
  public void finish() {
    for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (!knownNames.contains(name) && has(name)) {
        throw FieldProblems.unknown(path, name, knownNames);
      }
    }
  }

  /** The exception for an invalid field of this object. */
  public ProblemException refuse(String name, String error) {
    return FieldProblems.bad(path + name, error);
  }

  private @Nullable JsonNode read(String name) {
    knownNames.add(name);
    JsonNode value = node.get(name);
    return value instanceof NullNode ? null : value;
  }
}
