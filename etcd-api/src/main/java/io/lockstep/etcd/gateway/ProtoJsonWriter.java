package io.lockstep.etcd.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lockstep.etcd.Transport;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes protobuf messages in JSON: 64-bit integers are strings, bytes are base64, and fields that
 * are zero, false or empty are left out. Clients rely on these rules.
 */
final class ProtoJsonWriter {
  private ProtoJsonWriter() {}

  static void write(JsonWriter json, Message message) {
    writeFields(json.begin(), message);
    json.end();
  }

  private static void writeFields(JsonWriter json, Message message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (!field.isRepeated()) {
        if (message.hasField(field)) {
          writeValue(json.name(field.getName()), field, message.getField(field));
        }
      } else if (message.getRepeatedFieldCount(field) > 0) {
        writeItems(json.name(field.getName()).beginArray(), field, message.getField(field));
        json.endArray();
      }
    }
  }

  private static void writeItems(JsonWriter json, FieldDescriptor field, Object items) {
    for (Object item : (List<?>) items) {
      writeValue(json, field, item);
    }
  }

  private static void writeValue(JsonWriter json, FieldDescriptor field, Object value) {
    switch (field.getType()) {
      case INT64 -> json.value(Long.toString((Long) value));
      case UINT64 -> json.value(Long.toUnsignedString((Long) value));
      case UINT32 -> json.value(Integer.toUnsignedLong((Integer) value));
      case BOOL -> json.value((Boolean) value);
      case STRING -> json.value((String) value);
      case BYTES -> json.base64(Bytes.wrap(((ByteString) value).toByteArray()));
      case ENUM -> json.value(((EnumValueDescriptor) value).getName());
      case MESSAGE -> write(json, (Message) value);
      default ->
          throw new IllegalArgumentException("no response has a field like " + field.getFullName());
    }
  }

  /**
   * Writes the parts that {@link Transport#sendPart} describes as one JSON object. Its fields have
   * the same order as in a message that is written whole.
   */
  static final class Parts {
    private int written;
    private boolean hasFields;

    /** The fields of the first part that follow the repeated field; null if there are none. */
    private @Nullable Message tail;

    /** Writes the next part to an empty writer. */
    void write(JsonWriter json, Message part) {
      if (written == 0) {
        writeHead(json, part);
      } else {
        Map.Entry<FieldDescriptor, Object> items = part.getAllFields().entrySet().iterator().next();
        json.plain(hasFields || written > 1 ? "," : "");
        if (written == 1) {
          json.name(items.getKey().getName()).beginArray();
        }
        writeItems(json, items.getKey(), items.getValue());
      }
      written++;
    }

    private void writeHead(JsonWriter json, Message part) {
      Message.Builder before = part.newBuilderForType();
      Message.Builder after = part.newBuilderForType();
      Message.Builder target = before;
      for (FieldDescriptor field : part.getDescriptorForType().getFields()) {
        target = field.isRepeated() ? after : target;
        if (field.isRepeated() || part.hasField(field)) {
          target.setField(field, part.getField(field));
        }
      }
      writeFields(json.begin(), before.build());
      hasFields = !before.getAllFields().isEmpty();
      tail = after.getAllFields().isEmpty() ? null : after.build();
    }

    void end(JsonWriter json) {
      if (written > 1) {
        json.endArray();
      }
      if (tail != null) {
        writeFields(json.plain(hasFields || written > 1 ? "," : ""), tail);
      }
      json.end();
    }
  }
}
