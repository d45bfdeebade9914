package io.lockstep.http.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Sends the requests of the tests of shards. Bodies have single quotes in place of double ones. */
record Groups(LoneNode lone) {
  Response post(String target, String body, String... headers) throws IOException {
    return lone.http().post("/v1/shards/" + target, body.replace('\'', '"'), headers);
  }

  JsonNode show(String target, String... headers) throws IOException {
    return ok(lone.http().get("/v1/shards/" + target, headers));
  }

  /** Returns the lease of the new worker. */
  String join(String group, int count, String worker, String... headers) throws IOException {
    String body = "{'count':%d,'worker':'%s','ttl':'1h'}".formatted(count, worker);
    return ok(post(group + ":join", body, headers)).get("lease").asText();
  }

  long token(String group, int shard) throws IOException {
    return show(group).get("shards").get(shard).get("token").asLong();
  }

  Response release(String group, String lease, int shard, long token, String... headers)
      throws IOException {
    String body =
        "{'lease':'%s','shards':[{'shard':%d,'token':%d}]}".formatted(lease, shard, token);
    return post(group + ":release", body, headers);
  }

  static JsonNode ok(Response response) throws IOException {
    assertEquals(2, response.status() / 100, response::text);
    return response.json();
  }

  static JsonNode refused(String code, Response response) throws IOException {
    assertEquals(code, response.json().path("code").asText(), response::text);
    return response.json();
  }

  /** The values of those fields that an object has. Commas separate the objects of an array. */
  static String fieldOfEach(JsonNode json, String... fields) {
    if (json.isArray()) {
      return json.valueStream()
          .map(item -> fieldOfEach(item, fields))
          .collect(Collectors.joining(", "));
    }
    return Arrays.stream(fields)
        .filter(json::has)
        .map(json::get)
        .map(value -> value.isTextual() ? value.asText() : value.toString())
        .collect(Collectors.joining(" "));
  }
}
