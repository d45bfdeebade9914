package io.lockstep.cli.keys;

import io.lockstep.cli.common.Times;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Stamp;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/** Writes keys in the JSON of the HTTP API. */
public final class KeyOutput {
  static final String TEXT = "text/plain; charset=utf-8";

  /** Only a command that prints a time loads the formatters. */
  private static final class Utc {
    static final DateTimeFormatter MILLIS =
        new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
  }

  private KeyOutput() {}

  /** Returns an object with only the key. */
  static Json json(Bytes key) {
    return put(Json.object(), key, "key", "key_b64");
  }

  static Json json(KeyValue item) {
    boolean plain = item.contentType().equals(TEXT) && item.value().isText();
    return put(json(item.key()), item.value(), "value", "value_base64")
        .put("content_type", plain ? null : item.contentType())
        .put("create_revision", item.createRevision())
        .put("mod_revision", item.modRevision())
        .put("version", item.version())
        .put("lease", item.lease().orElse(null))
        .put("time", item.stamp().map(stamp -> Utc.MILLIS.format(stamp.time())).orElse(null))
        .put("author", item.stamp().flatMap(Stamp::author).orElse(null));
  }

  /** The revision, time and author of a key, for people. */
  static String lastPut(KeyValue item, Times times) {
    return "revision "
        + item.modRevision()
        + item.stamp().map(stamp -> ", " + times.format(stamp.time())).orElse("")
        + item.stamp().flatMap(Stamp::author).map(author -> ", by " + author).orElse("");
  }

  public static Json put(Json object, Bytes bytes, String asText, String asBase64) {
    return bytes.isText()
        ? object.put(asText, bytes.text())
        : object.put(asBase64, bytes.toArray());
  }

  /** Writes the keys of a scan as one JSON object, with one line for each key. */
  static void writeAll(KeyScan scan, Function<KeyValue, Json> convert, Consumer<String> lines) {
    lines.accept("{\"revision\":" + scan.revision() + ",\"items\":[");
    while (scan.hasNext()) {
      Json item = convert.apply(scan.next());
      lines.accept(item + (scan.hasNext() ? "," : ""));
    }
    lines.accept(scan.isCut() ? "],\"more\":true}" : "]}");
  }
}
