package io.lockstep.http.batch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes batches, and reads their results. */
final class Calls {
  static final String IN_LINES = "Accept: application/x-ndjson";

  private Calls() {}

  /** Each header has the form {@code Name: value}. */
  static ObjectNode call(String method, String path, String... headers) {
    ObjectNode call = JsonNodeFactory.instance.objectNode().put("method", method).put("path", path);
    for (String header : headers) {
      String[] parts = header.split(": ", 2);
      call.withObjectProperty("headers").put(parts[0], parts[1]);
    }
    return call;
  }

  static ObjectNode get(String key, String... headers) {
    return call("GET", "/v1/kv/" + key, headers);
  }

  static ObjectNode put(String key, String value, String... headers) {
    return call("PUT", "/v1/kv/" + key, headers).put("body", value);
  }

  /** {@code json} has single quotes in place of double ones. */
  static ObjectNode post(String path, String json, String... headers) {
    return call("POST", path, headers).putRawValue("json", new RawValue(json.replace('\'', '"')));
  }

  static List<ObjectNode> several(int count, IntFunction<ObjectNode> call) {
    return IntStream.range(0, count).mapToObj(call).toList();
  }

  static String batchOf(List<ObjectNode> calls) {
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    batch.putArray("calls").addAll(calls);
    return batch.toString();
  }

  /** Sends a batch, and returns its results. */
  static List<JsonNode> send(RawHttpClient http, List<ObjectNode> calls, String... headers)
      throws IOException {
    return resultsOf(http.post(Batch.PATH, batchOf(calls), headers));
  }

  /** Sends a batch, and returns its response when that has become a stream of lines. */
  static RawHttpClient.Stream stream(RawHttpClient http, List<ObjectNode> calls, String... headers)
      throws IOException {
    String[] all = Stream.concat(Stream.of(IN_LINES), Stream.of(headers)).toArray(String[]::new);
    return new RawHttpClient.Stream(http.connect(), "POST", Batch.PATH, batchOf(calls), all);
  }

  static List<JsonNode> resultsOf(Response response) throws IOException {
    assertEquals(200, response.status(), response::text);
    return response.json().get("results").valueStream().toList();
  }

  /** The problem code of each result, or else its status, with spaces between them. */
  static String outcomes(List<JsonNode> results) {
    return String.join(" ", results.stream().map(Calls::outcome).toList());
  }

  static String outcome(JsonNode result) {
    return result.at("/json/code").asText(result.get("status").asText());
  }
}
