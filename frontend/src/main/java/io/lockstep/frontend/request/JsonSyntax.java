package io.lockstep.frontend.request;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses JSON strictly, and explains errors with their position. */
public final class JsonSyntax {
  /** Bounds the time and memory of parsing. The largest valid body has a fifth as many. */
  private static final int TOKENS_MAX = 100_000;

  static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(32)
                          .maxNumberLength(1_000)
                          .maxNameLength(256)
                          .maxTokenCount(TOKENS_MAX)
                          // The size of the body is limited, and each field has a limit of its own.
                          .maxStringLength(Integer.MAX_VALUE)
                          .build())
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
          .build();

  /** Its parsers report offsets in bytes, and leave repeated names to their callers. */
  private static final JsonFactory STREAMS =
      JsonFactory.builder()
          .streamReadConstraints(MAPPER.getFactory().streamReadConstraints())
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
          .build();

  private static final Pattern UNEXPECTED =
      Pattern.compile(
          "^(?:Unexpected character \\(|Unrecognized token |Non-standard token )'(.{1,32})'");

  /** Reads JSON from a source. */
  public interface Reader<S, T> {
    T read(S source) throws IOException;
  }

  private JsonSyntax() {}

  /** Parses {@code body}. Throws if it is not valid JSON. */
  static JsonNode read(Bytes body) {
    return parse(body, MAPPER::readTree);
  }

  /** Passes the tokens of {@code body} to {@code reader}. Throws if they are not valid JSON. */
  public static <T> T stream(Bytes body, Reader<JsonParser, T> reader) {
    return parse(
        body,
        bytes -> {
          try (JsonParser parser = STREAMS.createParser(bytes)) {
            return reader.read(parser);
          }
        });
  }

  private static <T> T parse(Bytes body, Reader<byte[], T> reader) {
    if (!Utf8.valid(body)) {
      // Jackson would accept other encodings, and overlong sequences.
      throw new ProblemException(ProblemCode.BAD_JSON, "the body must be JSON in UTF-8");
    }
    try {
      return reader.read(body.toArray());
    } catch (StreamConstraintsException e) {
      throw new ProblemException(
          ProblemCode.BAD_JSON, "the body " + exceededLimit(e) + reasonAndPosition(e));
    } catch (JsonProcessingException e) {
      throw new ProblemException(
          ProblemCode.BAD_JSON, "the body is not valid JSON" + reasonAndPosition(e));
    } catch (IOException e) {
      throw new ProblemException(ProblemCode.BAD_JSON, "the body is not valid JSON");
    }
  }

  /**
   * The part of the error message that names the exceeded limit. The body may still be valid JSON.
   */
  private static String exceededLimit(StreamConstraintsException e) {
    String message = String.valueOf(e.getOriginalMessage());
    if (message.contains("nesting depth")) {
      return "is nested more than 32 levels deep";
    }
    if (message.startsWith("Token count")) {
      return "has more than 100,000 names, values and brackets";
    }
    return message.startsWith("Number")
        ? "has a number of more than 1,000 digits"
        : "has a name of more than 256 characters";
  }

  private static String reasonAndPosition(JacksonException e) {
    String message = String.valueOf(e.getOriginalMessage());
    String reason =
        message.startsWith("Duplicate")
            ? ": a field is given twice"
            : message.contains("surrogate")
                ? ": a name contains half of a surrogate pair"
                : unexpected(message);
    return e.getLocation() == null
        ? reason
        : reason
            + ", at line "
            + e.getLocation().getLineNr()
            + ", column "
            + e.getLocation().getColumnNr();
  }

  /** The part of the error message that quotes the unexpected text; empty if that is unknown. */
  private static String unexpected(String message) {
    if (message.startsWith("Unexpected end-of-input")) {
      return ": it ends too early";
    }
    Matcher found = UNEXPECTED.matcher(message);
    return found.find() ? ": '" + Utf8.printable(found.group(1)) + "' is not expected" : "";
  }
}
