package io.lockstep.http.batch;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.lockstep.frontend.request.Base64Text;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonSyntax;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the calls in the body of a batch, without building a tree. As in {@link JsonBody}, a null
 * field counts as absent, and a repeated or unknown field is an error.
 */
final class CallParser {
  private static final String CALLS = "calls";
  private static final List<String> FIELDS =
      List.of("method", "path", "headers", "json", "body", "body_base64");

  private final Bytes source;
  private final JsonParser parser;
  private final List<Call> calls = new ArrayList<>();

  private CallParser(Bytes source, JsonParser parser) {
    this.source = source;
    this.parser = parser;
  }

  /** Throws {@link ProblemException} if the body is not a list of calls. */
  static List<Call> parse(Bytes body) {
    if (body.isEmpty()) {
      throw FieldProblems.missing(CALLS);
    }
    return JsonSyntax.stream(body, parser -> new CallParser(body, parser).readBatch());
  }

  private List<Call> readBatch() throws IOException {
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      throw new ProblemException(ProblemCode.BAD_JSON, "the body is not a JSON object");
    }
    boolean hasCalls = false;
    for (String name = nextField(); name != null; name = nextField()) {
      if (!name.equals(CALLS)) {
        throw FieldProblems.unknown("", name, List.of(CALLS));
      }
      if (hasCalls) {
        throw FieldProblems.bad(CALLS, "is given twice");
      }
      hasCalls = true;
      readCalls();
    }
    if (parser.nextToken() != null) {
      throw new ProblemException(ProblemCode.BAD_JSON, "the body has text after its JSON object");
    }
    if (!hasCalls) {
      throw FieldProblems.missing(CALLS);
    }
    return calls;
  }

  /** Moves to the next value that is not null. Returns its name; null at the end of the object. */
  private @Nullable String nextField() throws IOException {
    String name = parser.nextFieldName();
    while (name != null && parser.nextToken() == JsonToken.VALUE_NULL) {
      name = parser.nextFieldName();
    }
    return name;
  }

  private void readCalls() throws IOException {
    if (parser.isExpectedStartArrayToken()) {
      while (parser.nextToken() == JsonToken.START_OBJECT) {
        if (calls.size() == Batch.CALLS_MAX) {
          throw FieldProblems.tooMany(CALLS, Batch.CALLS_MAX);
        }
        calls.add(readCall());
      }
    }
    if (!parser.hasToken(JsonToken.END_ARRAY)) {
      throw FieldProblems.bad(CALLS, "must be an array of objects");
    }
  }

  private Call readCall() throws IOException {
    String method = null;
    String path = null;
    HeaderList headers = null;
    Bytes body = null;
    boolean isJson = false;
    for (String name = nextField(); name != null; name = nextField()) {
      switch (name) {
        case "method" -> method = once(name, method, readText(name));
        case "path" -> path = once(name, path, readText(name));
        case "headers" -> headers = once(name, headers, readHeaders());
        case "json", "body", "body_base64" -> {
          if (body != null) {
            throw bad(name, "is a second body: send only one of json, body and body_base64");
          }
          isJson = name.equals("json");
          body = isJson ? readJson() : readBytes(name);
        }
        default -> throw FieldProblems.unknown(position(), name, FIELDS);
      }
    }
    if (method == null || path == null) {
      throw FieldProblems.missing(position() + (method == null ? "method" : "path"));
    }
    headers = headers == null ? new HeaderList() : headers;
    if (isJson && headers.first(HttpHeaders.CONTENT_TYPE) == null) {
      headers.add("Content-Type", HeaderNames.JSON.toString());
    }
    return new Call(method, path, headers, Objects.requireNonNullElse(body, Bytes.EMPTY));
  }

  private <T> T once(String name, @Nullable T earlier, T value) {
    if (earlier != null) {
      throw bad(name, "is given twice");
    }
    return value;
  }

  private String readText(String name) throws IOException {
    if (!parser.hasToken(JsonToken.VALUE_STRING)) {
      throw bad(name, "must be a string");
    }
    return parser.getText();
  }

  private HeaderList readHeaders() throws IOException {
    if (!parser.isExpectedStartObjectToken()) {
      throw bad("headers", "must be an object of strings");
    }
    HeaderList headers = new HeaderList();
    for (String name = nextField(); name != null; name = nextField()) {
      if (!parser.hasToken(JsonToken.VALUE_STRING)) {
        throw bad("headers", "must be an object of strings");
      }
      if (headers.size() == Batch.CALL_HEADERS_MAX) {
        throw FieldProblems.tooMany(position() + "headers", Batch.CALL_HEADERS_MAX);
      }
      headers.add(name, parser.getText().strip());
    }
    return headers;
  }

  /** The bytes of the current value, as the client has sent them. */
  private Bytes readJson() throws IOException {
    int from = (int) parser.currentTokenLocation().getByteOffset();
    parser.skipChildren();
    parser.finishToken();
    return source.slice(from, (int) parser.currentLocation().getByteOffset());
  }

  private Bytes readBytes(String name) throws IOException {
    String text = readText(name);
    if (!Utf8.encodable(text)) {
      throw bad(name, FieldProblems.HALF_OF_A_PAIR);
    }
    try {
      return name.equals("body") ? Bytes.utf8(text) : Base64Text.decode(text);
    } catch (IllegalArgumentException _) {
      throw bad(name, "is not base64");
    }
  }

  private ProblemException bad(String name, String error) {
    return FieldProblems.bad(position() + name, error);
  }

  /** The prefix for the fields of the current call in an error. */
  private String position() {
    return CALLS + "[" + calls.size() + "].";
  }
}
