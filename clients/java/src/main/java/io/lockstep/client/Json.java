package io.lockstep.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value, for {@link HttpApi}. Objects and arrays are mutable and not thread-safe. An absent
 * field reads as {@link #NULL}. A value of an unexpected type causes a {@link LockstepException}
 * with the code {@code bad-response}.
 */
public final class Json {
  /** The JSON value {@code null}. */
  public static final Json NULL = new Json(null);

  /** A String, Number, Boolean, a List or Map of Json, or null. */
  private final @Nullable Object value;

  private Json(@Nullable Object value) {
    this.value = value;
  }

  /** Returns a new empty object. */
  public static Json object() {
    return new Json(new LinkedHashMap<String, Json>());
  }

  /** Returns a new empty array. */
  public static Json array() {
    return new Json(new ArrayList<Json>());
  }

  /**
   * Converts a String, Number, Boolean, Json, Iterable or Map. A Duration becomes a text such as
   * {@code 1500ms}, and a byte array becomes base64.
   */
  @SuppressWarnings("IfChainToSwitch") // Java 17 has no switch over types.
  public static Json of(@Nullable Object value) {
    if (value == null) {
      return NULL;
    } else if (value instanceof Json json) {
      return json;
    } else if (value instanceof String || value instanceof Number || value instanceof Boolean) {
      return new Json(value);
    } else if (value instanceof Duration duration) {
      return new Json(duration.toMillis() + "ms");
    } else if (value instanceof byte[] bytes) {
      return new Json(Base64.getEncoder().encodeToString(bytes));
    } else if (value instanceof Iterable<?> items) {
      Json array = array();
      items.forEach(array::add);
      return array;
    } else if (value instanceof Map<?, ?> map) {
      Json object = object();
      map.forEach((name, field) -> object.put(String.valueOf(name), field));
      return object;
    }
    throw new IllegalArgumentException("JSON has no form for " + value.getClass());
  }

  /**
   * Parses exactly one value.
   *
   * @throws IllegalArgumentException with the cause, line and column if the bytes are not JSON
   */
  public static Json parse(byte[] bytes) {
    return JsonCodec.parse(bytes);
  }

  /** Parses exactly one value, as {@link #parse(byte[])} does. */
  public static Json parse(String text) {
    return parse(Bytes.utf8(text));
  }

  /** Sets a field to {@link #of} the value. Java's null adds no field; {@link #NULL} does. */
  public Json put(String name, @Nullable Object field) {
    if (field != null) {
      fields().put(name, of(field));
    }
    return this;
  }

  /** Appends {@link #of} the item to this array. */
  public Json add(@Nullable Object item) {
    elements().add(of(item));
    return this;
  }

  /** Returns a field, or {@link #NULL} if it is absent or this value is not an object. */
  public Json get(String name) {
    return isObject() ? fields().getOrDefault(name, NULL) : NULL;
  }

  /** Returns whether the field is present and not null. */
  public boolean has(String name) {
    return !get(name).isNull();
  }

  /** Returns a text field that must be present. */
  public String text(String name) {
    if (get(name).value instanceof String text) {
      return text;
    }
    throw lack("a text in the field " + name);
  }

  /** Returns a text field, or the fallback if it is absent. */
  public String text(String name, String fallback) {
    return has(name) ? text(name) : fallback;
  }

  /** Returns an integer field that must be present. */
  public long number(String name) {
    if (get(name).value instanceof Number number) {
      return number.longValue();
    }
    throw lack("a number in the field " + name);
  }

  /** Returns an integer field, or the fallback if it is absent. */
  public long number(String name, long fallback) {
    return has(name) ? number(name) : fallback;
  }

  /** Returns whether the field is {@code true}. */
  public boolean flag(String name) {
    return get(name).value instanceof Boolean flag && flag;
  }

  /** Returns the items of an array field, or none if it is absent. */
  public List<Json> list(String name) {
    return has(name) ? get(name).elements() : List.of();
  }

  /** Returns the fields of this object, in their order. */
  @SuppressWarnings("unchecked") // Only object() and array() create collections.
  public Map<String, Json> fields() {
    return as(Map.class, "an object");
  }

  /** Returns the items of this array. */
  @SuppressWarnings("unchecked") // Only object() and array() create collections.
  public List<Json> elements() {
    return as(List.class, "an array");
  }

  /** Returns this text without quotes, or any other value as JSON. */
  public String asText() {
    return value instanceof String text ? text : toString();
  }

  /** Returns this number. */
  public long asLong() {
    return as(Number.class, "a number").longValue();
  }

  /** Returns whether this value is null or absent. */
  public boolean isNull() {
    return value == null;
  }

  /** Returns whether this value is an object. */
  public boolean isObject() {
    return value instanceof Map;
  }

  /** Returns whether this value is an array. */
  public boolean isArray() {
    return value instanceof List;
  }

  /** Returns whether this value is a text. */
  public boolean isText() {
    return value instanceof String;
  }

  /** Returns whether this value is a number. */
  public boolean isNumber() {
    return value instanceof Number;
  }

  /** Returns compact JSON in UTF-8. */
  public byte[] toBytes() {
    return Bytes.utf8(toString());
  }

  /** Returns indented JSON without a final line break. */
  public String toPrettyString() {
    return JsonCodec.write(this, true);
  }

  /** Returns compact JSON. */
  @Override
  public String toString() {
    return JsonCodec.write(this, false);
  }

  @Nullable Object value() {
    return value;
  }

  private <T> T as(Class<T> type, String expected) {
    if (value == null || !type.isInstance(value)) {
      throw lack(expected);
    }
    return type.cast(value);
  }

  private static LockstepException lack(String expected) {
    return new LockstepException(
        "bad-response",
        Outcome.UNKNOWN,
        "The response lacks " + expected + ". Check that the endpoint is a Lockstep node.");
  }
}
