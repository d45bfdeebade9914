package io.lockstep.http.etcd;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.http.request.Base64Text;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A protobuf message in JSON form. Parsing is as lenient as in etcd's gateway. An integer may be a
 * number or a string, and an enum may be a name or a number. Field names may be in snake case or
 * camel case. Absent and null fields have their zero value, and unknown fields are ignored.
 */
final class ProtoJson {
  private static final int NESTING_MAX = 64;
  private static final int STREAM_MAX = 1_000;

  /** Bounds the time and memory of parsing, also for fields that are ignored. */
  private static final int TOKENS_MAX = 100_000;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(NESTING_MAX)
                          .maxNumberLength(32)
                          .maxNameLength(256)
                          .maxTokenCount(TOKENS_MAX)
                          .maxStringLength(4 << 20)
                          .build())
                  .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
                  .build())
          .build();

  private final ObjectNode node;

  private ProtoJson(ObjectNode node) {
    this.node = node;
  }

  /** The first message of a body. An empty body is an empty message. */
  static ProtoJson parse(Bytes body) {
    List<ProtoJson> one = parse(body, 1);
    return one.isEmpty() ? new ProtoJson(JsonNodeFactory.instance.objectNode()) : one.getFirst();
  }

  /** All messages of a body. */
  static List<ProtoJson> stream(Bytes body) {
    List<ProtoJson> messages = parse(body, STREAM_MAX + 1);
    if (messages.size() > STREAM_MAX) {
      throw new EtcdException(EtcdError.TOO_MANY_REQUESTS);
    }
    return messages;
  }

  private static List<ProtoJson> parse(Bytes body, int countMax) {
    List<ProtoJson> messages = new ArrayList<>();
    try (JsonParser parser = MAPPER.createParser(body.toArray());
        MappingIterator<JsonNode> nodes = MAPPER.readValues(parser, JsonNode.class)) {
      while (messages.size() < countMax && nodes.hasNextValue()) {
        messages.add(message(nodes.nextValue()));
      }
    } catch (JacksonException e) {
      throw bad("not valid JSON: " + firstLine(e.getOriginalMessage()));
    } catch (IOException e) {
      throw bad("not valid JSON");
    }
    return messages;
  }

  private static String firstLine(@Nullable String text) {
    return text == null ? "" : text.lines().findFirst().orElse("");
  }

  private static ProtoJson message(JsonNode value) {
    if (value instanceof ObjectNode object) {
      return new ProtoJson(object);
    }
    if (value.isNull()) {
      return new ProtoJson(JsonNodeFactory.instance.objectNode());
    }
    throw bad("a message is not a JSON object");
  }

  /** The field with this name, in snake case or camel case; null if it is absent. */
  private @Nullable JsonNode find(String name) {
    JsonNode value = node.get(name);
    if (value == null && name.indexOf('_') >= 0) {
      value = node.get(camel(name));
    }
    return value == null || value.isNull() ? null : value;
  }

  private static String camel(String name) {
    StringBuilder camel = new StringBuilder(name.length());
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c == '_' && i + 1 < name.length()) {
        i++;
        c = Character.toUpperCase(name.charAt(i));
      }
      camel.append(c);
    }
    return camel.toString();
  }

  /** Whether the field is present and not null. */
  boolean has(String name) {
    return find(name) != null;
  }

  /**
   * Decodes a base64 field; returns empty bytes if it is absent. Accepts line breaks, the URL-safe
   * alphabet and missing padding, because some version of etcd accepts each of these.
   */
  Bytes bytes(String name) {
    JsonNode value = find(name);
    if (value == null) {
      return Bytes.EMPTY;
    }
    if (!value.isTextual()) {
      throw bad("field " + name + " is not base64 text");
    }
    String text = value.textValue();
    try {
      return Bytes.wrap(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException unusual) {
      return unusualBase64(name, text);
    }
  }

  private static Bytes unusualBase64(String name, String text) {
    try {
      return Base64Text.decode(text);
    } catch (IllegalArgumentException e) {
      throw bad("illegal base64 data in field " + name);
    }
  }

  /** A string; empty if absent. */
  String text(String name) {
    JsonNode value = find(name);
    if (value == null) {
      return "";
    }
    if (!value.isTextual()) {
      throw bad("field " + name + " is not text");
    }
    return value.textValue();
  }

  /** A 64-bit integer, signed or unsigned; 0 if absent. */
  long number(String name) {
    JsonNode value = find(name);
    if (value == null) {
      return 0;
    }
    if (value.isIntegralNumber() && value.canConvertToLong()) {
      return value.longValue();
    }
    String text = value.isTextual() || value.isBigInteger() ? value.asText().strip() : "";
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException signed) {
      return unsigned(name, text);
    }
  }

  private static long unsigned(String name, String text) {
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw bad("field " + name + " is not a 64-bit integer");
    }
  }

  /** A boolean; false if absent. */
  boolean flag(String name) {
    JsonNode value = find(name);
    if (value == null) {
      return false;
    }
    if (!value.isBoolean()) {
      throw bad("field " + name + " is not true or false");
    }
    return value.booleanValue();
  }

  /** The index of an enum value in {@code names}; 0 if absent. */
  int enumIndex(String name, List<String> names) {
    JsonNode value = find(name);
    return value == null ? 0 : indexOf(name, value, names);
  }

  /** The indexes of repeated enum values; none if absent. */
  List<Integer> enumIndexes(String name, List<String> names) {
    List<Integer> indexes = new ArrayList<>();
    for (JsonNode item : array(name)) {
      indexes.add(indexOf(name, item, names));
    }
    return indexes;
  }

  private static int indexOf(String name, JsonNode value, List<String> names) {
    int index = value.isTextual() ? names.indexOf(value.textValue()) : value.asInt(-1);
    if (index < 0 || index >= names.size() || !value.isTextual() && !value.isInt()) {
      throw bad("unknown value for field " + name);
    }
    return index;
  }

  /** A nested message; null if absent. */
  @Nullable ProtoJson message(String name) {
    JsonNode value = find(name);
    return value == null ? null : message(value);
  }

  /** Repeated messages; none if absent. */
  List<ProtoJson> messages(String name) {
    List<ProtoJson> messages = new ArrayList<>();
    for (JsonNode item : array(name)) {
      messages.add(message(item));
    }
    return messages;
  }

  /** Repeated strings; none if absent. */
  List<String> texts(String name) {
    List<String> texts = new ArrayList<>();
    for (JsonNode item : array(name)) {
      if (!item.isTextual()) {
        throw bad("field " + name + " is not a list of strings");
      }
      texts.add(item.textValue());
    }
    return texts;
  }

  private ArrayNode array(String name) {
    JsonNode value = find(name);
    if (value == null) {
      return JsonNodeFactory.instance.arrayNode();
    }
    if (value instanceof ArrayNode array) {
      return array;
    }
    throw bad("field " + name + " is not a list");
  }

  private static EtcdException bad(String message) {
    return new EtcdException(EtcdError.argument(message));
  }
}
