package io.lockstep.cli.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Input;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and validates a whole file for {@code kv import}, and detects its format. */
final class ImportFile {
  private static final String FORMATS =
      "import reads the JSON of 'lockstep kv export', 'consul kv export' and 'etcdctl get -w json',"
          + " or keys in the form {\"items\":[{\"key\":\"app/color\",\"value\":\"blue\"}]}";

  private static final int HEAD_BYTES = 512;

  /** An estimate of the memory that an entry needs beside its key and value. */
  private static final int ENTRY_BYTES = 200;

  private final JsonParser parser;
  private final byte[] prefix;
  private final Map<Bytes, ImportEntry> entries = new LinkedHashMap<>();
  private long freeBytes = Runtime.getRuntime().maxMemory() / 2;
  private long withFlags;
  private int line = 1;

  /**
   * The content of a file.
   *
   * @param withFlags the number of entries that have Consul's flags, which Lockstep does not store
   */
  record Content(List<ImportEntry> entries, long withFlags) {}

  private ImportFile(JsonParser parser, Bytes prefix) {
    this.parser = parser;
    this.prefix = prefix.toArray();
  }

  /**
   * Reads a file.
   *
   * @param name the name of the file in messages
   * @param prefix the bytes to put before each key
   * @throws CommandException with the line and the cause if the file is malformed
   */
  static Content read(InputStream in, String name, Bytes prefix) throws IOException {
    InputStream buffered = new BufferedInputStream(in);
    if (isBinary(buffered)) {
      throw CommandException.usage(
          name
              + " is a binary file, not JSON. If it is text, save it as UTF-8. Restore a snapshot"
              + " of etcd in etcd, and copy its keys with 'lockstep import-etcd'. Restore one of"
              + " Consul in Consul, and run 'consul kv export'. Convert a backup of Lockstep with"
              + " 'lockstep backup extract'. Unpack a compressed file. Nothing was imported");
    }
    try (JsonParser parser = new JsonFactory().createParser(buffered)) {
      ImportFile file = new ImportFile(parser, prefix);
      try {
        file.readDocument();
        return new Content(List.copyOf(file.entries.values()), file.withFlags);
      } catch (IllegalArgumentException e) {
        throw malformed(name, file.line, String.valueOf(e.getMessage()));
      } catch (JsonProcessingException e) {
        throw malformed(name, parser.currentLocation().getLineNr(), syntaxError(e));
      }
    }
  }

  /** Whether a zero byte is near the start. Consumes nothing. */
  private static boolean isBinary(InputStream in) throws IOException {
    in.mark(HEAD_BYTES);
    String head = new String(in.readNBytes(HEAD_BYTES), ISO_8859_1);
    in.reset();
    return head.indexOf(0) >= 0;
  }

  private static String syntaxError(JsonProcessingException e) {
    String cause = e.getOriginalMessage();
    if (cause.contains("end-of-input")) {
      return "the file ends in the middle of the JSON; export it again";
    }
    if (cause.startsWith("Invalid UTF-8")) {
      return "the file has " + Input.NOT_UTF_8;
    }
    // The rest of Jackson's message is advice for programmers.
    return "the JSON is not valid: " + cause.split(": | \\(for |, from `", 2)[0] + "; " + FORMATS;
  }

  private static CommandException malformed(String name, int line, String cause) {
    return CommandException.usage(
        name + ", line " + line + ": " + cause + ". Nothing was imported");
  }

  private void readDocument() throws IOException {
    switch (firstToken()) {
      case START_ARRAY -> readEntries(ImportFormat.CONSUL);
      case START_OBJECT -> readObject();
      case null -> throw new IllegalArgumentException("the file is empty; " + FORMATS);
      default -> throw otherText();
    }
    if (parser.nextToken() != null) {
      markLine();
      throw new IllegalArgumentException("a second JSON document begins; import each on its own");
    }
  }

  private @Nullable JsonToken firstToken() throws IOException {
    try {
      return parser.nextToken();
    } catch (JsonProcessingException e) {
      throw otherText();
    }
  }

  private static IllegalArgumentException otherText() {
    return new IllegalArgumentException(
        "the file is not a JSON object or array. Convert YAML or other text first: "
            + FORMATS
            + ". To store a whole file in one key, run 'lockstep kv put KEY - < FILE'");
  }

  private void readObject() throws IOException {
    boolean known = false;
    boolean etcdHeader = false;
    long count = 0;
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String field = fieldName();
      JsonToken value = parser.nextToken();
      markLine();
      if (field.equals("items") || field.equals("kvs")) {
        readEntries(field.equals("kvs") ? ImportFormat.ETCD : ImportFormat.LOCKSTEP);
        known = true;
      } else if (field.equals("more") && value == JsonToken.VALUE_TRUE) {
        throw new IllegalArgumentException(
            "\"more\" says that the file has only some of the keys; export them without a limit");
      } else {
        etcdHeader |= field.equals("header");
        count = field.equals("count") ? parser.getValueAsLong() : count;
        parser.skipChildren();
      }
    }
    // etcdctl prints only the header if no key matches.
    if (!known && !(etcdHeader && count == 0)) {
      throw new IllegalArgumentException("the file has neither \"items\" nor \"kvs\"; " + FORMATS);
    }
  }

  private void readEntries(ImportFormat format) throws IOException {
    if (parser.currentToken() != JsonToken.START_ARRAY) {
      throw new IllegalArgumentException("the list of keys is not an array; " + FORMATS);
    }
    boolean anyValue = false;
    int number = 0;
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      markLine();
      number++;
      try {
        Json fields = readFields();
        add(format.entry(fields));
        anyValue |= fields.has("value");
        withFlags += List.of("", "0").contains(Fields.text(fields, "flags")) ? 0 : 1;
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("entry " + number + ": " + e.getMessage(), e);
      }
    }
    if (format == ImportFormat.ETCD && number > 0 && !anyValue) {
      throw new IllegalArgumentException(
          "no key has a value; export without --keys-only, or add \"value\":\"\" to one entry if"
              + " all values are empty");
    }
  }

  /** Reads an entry. A nested value is of no use in any format, and becomes an empty object. */
  private Json readFields() throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw new IllegalArgumentException("the entry is not an object; " + FORMATS);
    }
    Json fields = Json.object();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = fieldName();
      Json value =
          switch (parser.nextToken()) {
            case VALUE_NULL -> Json.NULL;
            case VALUE_STRING -> Json.of(parser.getText());
            case VALUE_NUMBER_INT -> Json.of(parser.getNumberValue());
            default -> Json.object();
          };
      parser.skipChildren();
      if (fields.fields().put(name, value) != null) {
        throw new IllegalArgumentException("\"" + name + "\" is repeated; remove one");
      }
    }
    return fields;
  }

  private void add(ImportEntry entry) {
    byte[] name = entry.key().toArray();
    Bytes key =
        Bytes.of(ByteBuffer.allocate(prefix.length + name.length).put(prefix).put(name).array());
    if (name.length == 0 || key.size() > Input.KEY_BYTES_MAX) {
      int size = name.length == 0 ? 0 : key.size();
      throw new IllegalArgumentException(
          "the key has " + size + " bytes, but needs 1 to " + Input.KEY_BYTES_MAX);
    }
    Bytes value = entry.value();
    if (value.size() > LargeValues.BYTES_MAX) {
      throw new IllegalArgumentException(
          "the value of '" + key + "' has " + value.size() + " bytes, but the limit is 1.5 MiB");
    }
    ImportEntry prefixed = new ImportEntry(key, value, entry.contentType(), entry.leased());
    if (entries.put(key, prefixed) != null) {
      throw new IllegalArgumentException("an earlier entry has the key '" + key + "'; remove one");
    }
    freeBytes -= ENTRY_BYTES + key.size() + value.size();
    if (freeBytes < 0) {
      throw new IllegalArgumentException(
          "the file does not fit into memory; export and import one prefix at a time");
    }
  }

  private String fieldName() throws IOException {
    return parser.currentName().strip().toLowerCase(Locale.ROOT);
  }

  private void markLine() {
    line = parser.currentTokenLocation().getLineNr();
  }
}
