package io.lockstep.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;

/** Reads and writes {@link Json} with jackson-core. */
final class JsonCodec {
  private static final JsonFactory FACTORY = newFactory();

  private JsonCodec() {}

  /** The largest node of the tree exceeds Jackson's limit for a text. A body has its own limit. */
  private static JsonFactory newFactory() {
    try {
      return JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();
    } catch (LinkageError older) {
      return new JsonFactory(); // Jackson before 2.15 has no such limit.
    }
  }

  static Json parse(byte[] bytes) {
    try (JsonParser parser = FACTORY.createParser(bytes)) {
      if (parser.nextToken() == null) {
        throw new JsonParseException(parser, "The input is empty");
      }
      Json json = read(parser);
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "More text follows the JSON value");
      }
      return json;
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      String place =
          at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
      throw new IllegalArgumentException(e.getOriginalMessage() + place, e);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static Json read(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        Json object = Json.object();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
          String name = parser.currentName();
          parser.nextToken();
          if (object.fields().put(name, read(parser)) != null) {
            throw new JsonParseException(parser, "The field '" + name + "' is repeated");
          }
        }
        yield object;
      }
      case START_ARRAY -> {
        Json array = Json.array();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(read(parser));
        }
        yield array;
      }
      case VALUE_STRING -> Json.of(parser.getText());
      case VALUE_NUMBER_INT -> Json.of(parser.getNumberValue());
      case VALUE_NUMBER_FLOAT -> Json.of(parser.getDecimalValue());
      case VALUE_TRUE, VALUE_FALSE -> Json.of(parser.getBooleanValue());
      default -> Json.NULL;
    };
  }

  static String write(Json json, boolean indented) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      if (indented) {
        Separators separators =
            Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator("");
        out.setPrettyPrinter(
            new DefaultPrettyPrinter(separators)
                .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE));
      }
      write(json, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void write(Json json, JsonGenerator out) throws IOException {
    if (json.isObject()) {
      out.writeStartObject();
      for (Map.Entry<String, Json> field : json.fields().entrySet()) {
        out.writeFieldName(field.getKey());
        write(field.getValue(), out);
      }
      out.writeEndObject();
    } else if (json.isArray()) {
      out.writeStartArray();
      for (Json item : json.elements()) {
        write(item, out);
      }
      out.writeEndArray();
    } else {
      out.writeObject(json.value());
    }
  }
}
