package io.lockstep.cli.keys;

import io.lockstep.cli.common.Fields;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.util.List;

/** The formats that {@code kv import} reads. */
enum ImportFormat {
  /** The field {@code items} of {@code lockstep kv export}. */
  LOCKSTEP,
  /** The field {@code kvs} of {@code etcdctl get -w json}. It omits an empty value. */
  ETCD,
  /** The array of {@code consul kv export}. */
  CONSUL;

  /**
   * Converts one entry, whose field names are in lower case.
   *
   * @throws IllegalArgumentException with the cause if the entry is malformed
   */
  ImportEntry entry(Json fields) {
    boolean leased = !List.of("", "0").contains(Fields.text(fields, "lease"));
    return switch (this) {
      case LOCKSTEP ->
          new ImportEntry(
              textOrBase64(fields, "key", "key_b64"),
              textOrBase64(fields, "value", "value_base64"),
              fields.has("content_type") ? text(fields, "content_type") : null,
              leased);
      case ETCD -> new ImportEntry(base64(fields, "key"), value(fields), null, leased);
      case CONSUL -> {
        // Without this check, a text such as "blue" from another format would pass as base64.
        if (!fields.fields().keySet().containsAll(List.of("flags", "value"))) {
          throw new IllegalArgumentException(
              "an array is read as Consul's format, whose entries have \"key\", \"flags\" and a"
                  + " \"value\" in base64; put values that are text into {\"items\":[...]}");
        }
        Bytes key = Bytes.of(text(fields, "key"));
        yield new ImportEntry(key, value(fields), null, fields.has("session"));
      }
    };
  }

  private static Bytes value(Json fields) {
    return fields.has("value") ? base64(fields, "value") : Bytes.of("");
  }

  private static Bytes textOrBase64(Json fields, String plain, String encoded) {
    if (fields.has(plain) == fields.has(encoded)) {
      throw new IllegalArgumentException(
          "the entry needs exactly one of \"" + plain + "\" and \"" + encoded + "\"");
    }
    return fields.has(plain) ? Bytes.of(text(fields, plain)) : base64(fields, encoded);
  }

  private static Bytes base64(Json fields, String name) {
    String text = text(fields, name);
    try {
      return Bytes.of(Fields.decodeBase64(text));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("\"" + name + "\" is not base64", e);
    }
  }

  private static String text(Json fields, String name) {
    if (!fields.get(name).isText()) {
      String fault = fields.has(name) ? "must be a string in quotes" : "is missing";
      throw new IllegalArgumentException("\"" + name + "\" " + fault);
    }
    return fields.text(name);
  }
}
