package io.lockstep.cli.common;

import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/** Converts fields of the API's JSON to text for people. */
public final class Fields {
  private static final int PREVIEW_LENGTH = 60;

  private Fields() {}

  /** A field in milliseconds as a duration, or the empty text if the field is absent. */
  public static String duration(Json object, String field) {
    return object.has(field) ? Durations.format(Duration.ofMillis(object.number(field))) : "";
  }

  /** A field with a time, or the empty text if the field is absent. */
  public static String time(Json object, String field, Times times) {
    return object.has(field) ? times.format(Instant.parse(object.text(field))) : "";
  }

  /** Describes the fields {@code oldest_revision} and {@code oldest_time}. */
  public static String historyStart(Json object, Times times) {
    return "the history begins at revision "
        + object.number("oldest_revision")
        + (object.has("oldest_time")
            ? " (" + times.formatRoundedUp(Instant.parse(object.text("oldest_time"))) + ")"
            : "");
  }

  /** A field of any type, or the empty text if the field is absent. */
  public static String text(Json object, String field) {
    return object.has(field) ? object.get(field).asText() : "";
  }

  /** A name or value that the API gives as text or in base64. An absent field is empty. */
  public static Bytes bytes(Json object, String field) {
    String encoded = field + (field.equals("value") ? "_base64" : "_b64");
    return object.has(encoded)
        ? Bytes.of(decodeBase64(object.text(encoded)))
        : Bytes.of(text(object, field));
  }

  /** An item of a list of keys: a text, or an object with {@code key_b64}. */
  public static Bytes key(Json item) {
    return item.isText() ? Bytes.of(item.asText()) : bytes(item, "key");
  }

  /**
   * Decodes standard or URL-safe base64, also if it is wrapped in lines.
   *
   * @throws IllegalArgumentException if the text is not base64
   */
  public static byte[] decodeBase64(String text) {
    String line = text.strip().replace("\r", "").replace("\n", "");
    return Base64.getDecoder().decode(line.replace('-', '+').replace('_', '/'));
  }

  /** The start of a value, short enough for a cell of a table. */
  public static String preview(Bytes value) {
    return cut(value.toString(), value);
  }

  /** The start of {@code text}, which is a part of {@code value}. */
  public static String cut(String text, Bytes value) {
    if (text.codePointCount(0, text.length()) <= PREVIEW_LENGTH) {
      return text;
    }
    String start = text.substring(0, text.offsetByCodePoints(0, PREVIEW_LENGTH - 15));
    return start + "... (" + Text.size(value.size()) + ")";
  }

  /** The result of a run, with its detail; empty if it has none. */
  public static String result(Json run) {
    return run.text("result", "")
        + (run.has("result_detail") ? ": " + run.text("result_detail") : "");
  }
}
