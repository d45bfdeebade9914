package io.lockstep.etcd.gateway;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdException;
import io.lockstep.etcd.proto.Compare;
import io.lockstep.frontend.request.Base64Text;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads protobuf messages from JSON. It is as lenient as in etcd's gateway. An integer may be a
 * number or a string, and an enum may be a name or a number. Field names may be in snake case or
 * camel case. Absent and null fields have their zero value, and unknown fields are ignored.
 */
public final class ProtoJsonReader {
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

  private ProtoJsonReader() {}

  /** The first message of a body, of the type of {@code empty}. An empty body is that message. */
  public static Message parse(Bytes body, Message empty) {
    List<Message> one = parse(body, empty, 1);
    return one.isEmpty() ? empty : one.getFirst();
  }

  /** All messages of a body, of the type of {@code empty}. */
  public static List<Message> stream(Bytes body, Message empty) {
    List<Message> messages = parse(body, empty, STREAM_MAX + 1);
    if (messages.size() > STREAM_MAX) {
      throw new EtcdException(EtcdError.TOO_MANY_REQUESTS);
    }
    return messages;
  }

  private static List<Message> parse(Bytes body, Message empty, int countMax) {
    List<Message> messages = new ArrayList<>();
    try (JsonParser parser = MAPPER.createParser(body.toArray());
        MappingIterator<JsonNode> nodes = MAPPER.readValues(parser, JsonNode.class)) {
      while (messages.size() < countMax && nodes.hasNextValue()) {
        messages.add(message(nodes.nextValue(), empty.newBuilderForType()));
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

  private static Message message(JsonNode json, Message.Builder message) {
    if (!json.isObject() && !json.isNull()) {
      throw bad("a message is not a JSON object");
    }
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      JsonNode value = json.get(json.has(field.getName()) ? field.getName() : field.getJsonName());
      if (value == null || value.isNull() || isIgnored(message, field)) {
        continue;
      }
      if (!field.isRepeated()) {
        message.setField(field, value(value, message, field));
      } else if (value.isArray()) {
        value.forEach(item -> message.addRepeatedField(field, value(item, message, field)));
      } else {
        throw bad("field " + field.getName() + " is not a list");
      }
    }
    return message.build();
  }

  /**
   * Chooses one of several alternatives that a client has sent. A comparison takes the operand that
   * its target names, and any other message takes the first alternative.
   */
  private static boolean isIgnored(Message.Builder message, FieldDescriptor field) {
    OneofDescriptor alternatives = field.getContainingOneof();
    if (alternatives == null) {
      return false;
    }
    return message instanceof Compare.Builder compare
        ? !alternatives.getField(compare.getTargetValue()).equals(field)
        : message.hasOneof(alternatives);
  }

  private static Object value(JsonNode value, Message.Builder parent, FieldDescriptor field) {
    String name = field.getName();
    return switch (field.getJavaType()) {
      case LONG -> number(name, value);
      case BOOLEAN -> flag(name, value);
      case STRING -> text(name, value);
      case BYTE_STRING -> bytes(name, value);
      case ENUM -> enumValue(field, value);
      case MESSAGE -> message(value, parent.newBuilderForField(field));
      default ->
          throw new IllegalArgumentException("no request has a field like " + field.getFullName());
    };
  }

  /**
   * Decodes base64. Accepts line breaks, the URL-safe alphabet and missing padding, because some
   * version of etcd accepts each of these.
   */
  private static ByteString bytes(String name, JsonNode value) {
    if (!value.isTextual()) {
      throw bad("field " + name + " is not base64 text");
    }
    String text = value.textValue();
    try {
      return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException unusual) {
      return unusualBase64(name, text);
    }
  }

  private static ByteString unusualBase64(String name, String text) {
    try {
      return UnsafeByteOperations.unsafeWrap(Base64Text.decode(text).asBuffer());
    } catch (IllegalArgumentException e) {
      throw bad("illegal base64 data in field " + name);
    }
  }

  private static String text(String name, JsonNode value) {
    if (!value.isTextual()) {
      throw bad("field " + name + " is not text");
    }
    return value.textValue();
  }

  /** A 64-bit integer, signed or unsigned. */
  private static long number(String name, JsonNode value) {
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

  private static boolean flag(String name, JsonNode value) {
    if (!value.isBoolean()) {
      throw bad("field " + name + " is not true or false");
    }
    return value.booleanValue();
  }

  private static EnumValueDescriptor enumValue(FieldDescriptor field, JsonNode value) {
    EnumValueDescriptor known =
        value.isTextual()
            ? field.getEnumType().findValueByName(value.textValue())
            : field.getEnumType().findValueByNumber(value.isInt() ? value.intValue() : -1);
    if (known == null) {
      throw EtcdException.unknownValue(field.getName());
    }
    return known;
  }

  private static EtcdException bad(String message) {
    return new EtcdException(EtcdError.argument(message));
  }
}
