package io.lockstep.http.batch;

import static io.lockstep.http.batch.Calls.IN_LINES;
import static io.lockstep.http.batch.Calls.batchOf;
import static io.lockstep.http.batch.Calls.call;
import static io.lockstep.http.batch.Calls.get;
import static io.lockstep.http.batch.Calls.outcome;
import static io.lockstep.http.batch.Calls.outcomes;
import static io.lockstep.http.batch.Calls.post;
import static io.lockstep.http.batch.Calls.put;
import static io.lockstep.http.batch.Calls.resultsOf;
import static io.lockstep.http.batch.Calls.send;
import static io.lockstep.http.batch.Calls.several;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.BatchCalls;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.LoneNode;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the format of batches, their limits, and the calls that they carry. */
class BatchTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard();

  private final RawHttpClient http = NODE.http();

  @Test
  void eachResultOfTheLargestBatchBelongsToItsCall() throws IOException {
    List<JsonNode> written = send(http, several(Batch.CALLS_MAX, i -> put("own/" + i, "v" + i)));
    // Stale reads end before the linearizable reads in front of them.
    List<JsonNode> read =
        send(
            http,
            several(
                Batch.CALLS_MAX, i -> get("own/" + i + (i % 2 == 0 ? "" : "?consistency=stale"))));

    assertEquals(Batch.CALLS_MAX, read.size());
    for (int i = 0; i < Batch.CALLS_MAX; i++) {
      assertEquals("own/" + i, written.get(i).at("/json/key").asText());
      assertEquals(i, read.get(i).get("index").asInt());
      assertEquals("v" + i, read.get(i).at("/json/value").asText());
      assertEquals(written.get(i).at("/headers/etag"), read.get(i).at("/headers/etag"));
    }
    assertEquals(Batch.CALLS_MAX, distinct(written, "/json/revision").size());
    assertEquals(Batch.CALLS_MAX, distinct(written, "/headers/Request-Id").size());
  }

  private static Set<JsonNode> distinct(List<JsonNode> results, String pointer) {
    return results.stream().map(result -> result.at(pointer)).collect(Collectors.toSet());
  }

  @Test
  void resultAndBatchTogetherHaveTheResponseThatTheCallGetsAlone() throws IOException {
    http.put("/v1/kv/same", "line\nbreak");
    Response alone = http.get("/v1/kv/same");

    Response batch = http.post(Batch.PATH, batchOf(List.of(get("same"))), IN_LINES);

    assertEquals("application/x-ndjson", batch.header("Content-Type"));
    assertTrue(batch.text().endsWith("\"json\":" + alone.text().strip() + "}\n"), batch::text);
    JsonNode headers = batch.json().get("headers");
    assertEquals(alone.header("ETag"), headers.get("etag").asText());
    assertEquals(alone.header("Content-Type"), headers.get("content-type").asText());
    assertTrue(headers.has("Lockstep-Revision"));
    assertFalse(headers.has("Lockstep-Cluster"));
    assertEquals(alone.header("Lockstep-Cluster"), batch.header("Lockstep-Cluster"));
  }

  @Test
  void eachListedOperationPasses() throws IOException {
    String cluster = "?cluster=" + http.get("/v1/cluster").header("Lockstep-Cluster");
    List<JsonNode> first =
        send(
            http,
            List.of(
                post("/v1/locks/all:acquire" + cluster, "{'ttl':'1m'}", "Lockstep-Max-Hold: 1m"),
                post("/v1/semaphores/all?verb=acquire", "{'limit':2}"),
                post("/v1/leases", "{}"),
                post("/v1/counters/all:add", "{'delta':2}"),
                call("POST", "/v1/ids/all:next"),
                post("/v1/fences/all:advance", "{'token':4}"),
                call("PUT", "/v1/kv?key_b64=YWxsMg")));
    assertEquals("200 200 201 200 200 200 201", outcomes(first));
    long token = first.getFirst().at("/json/token").asLong();

    List<ObjectNode> guarded =
        List.of(
            put("guarded", "v", "if-LOCK: all;token=" + token),
            put("guarded", "v", "If-Lock: all;token=1"),
            put("all2", "v", "If-None-Match: *"));
    assertEquals("201 stale-token key-exists", outcomes(send(http, guarded)));

    List<ObjectNode> endings =
        List.of(
            post("/v1/locks/all:release", "{'token':" + token + "}"),
            post("/v1/semaphores/all:release", "{'token':" + first.get(1).at("/json/token") + "}"),
            call("DELETE", "/v1/leases/" + first.get(2).at("/json/id").asText()),
            call("DELETE", "/v1/kv/all2"));
    assertEquals("200 200 200 200", outcomes(send(http, endings)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST    | /v1/batch                              | {'calls':[]}
          POST    | /v1/locks/no:acquire                   | {'wait':'1s'}
          POST    | /v1/semaphores/no:acquire              | {'wait':'1s','limit':1,'keep':true}
          POST    | /v1/locks/no:renew                     | {'token':1}
          POST    | /v1/leases:renew                       | {'ids':[]}
          POST    | /v1/leases?verb=renew                  | {'ids':[]}
          POST    | /v1/txn                                | {'then':[{'put':'no','value':'v'}]}
          POST    | /v1/counters/no:add?return=current     | {'delta':1}
          PUT     | /v1/kv/no?return=current               | 1
          DELETE  | /v1/kv/no?return=current               | null
          DELETE  | /v1/kv/no?prefix                       | null
          GET     | /v1/kv/no?prefix                       | null
          GET     | /v1/kv/no?keys                         | null
          GET     | /v1/kv/no?since=1&wait=1s              | null
          GET     | /v1/watch/no                           | null
          GET     | /v1/backup                             | null
          GET     | /metrics                               | null
          HEAD    | /v1/kv/no                              | null
          OPTIONS | /livez                                 | null
          """)
  void callThatABatchCannotCarryHasNoEffectAndTheOthersGoOn(String method, String path, String json)
      throws IOException {
    List<ObjectNode> calls = List.of(post(path, json).put("method", method), get("absent"));

    List<JsonNode> results = send(http, calls);

    assertEquals("not-batchable key-not-found", outcomes(results));
    assertEquals("not_applied", results.getFirst().at("/json/outcome").asText());
    assertEquals(404, http.get("/v1/kv/no").status());
  }

  @Test
  void slowCallHoldsNoLineOfAnotherCall() throws IOException {
    String waiting = "slow?min_revision=" + (NODE.node().coordinator.view().revision() + 20);
    List<ObjectNode> calls =
        List.of(
            get(waiting, "Request-Timeout: 60s"),
            put("slow", "v"),
            get("slow?min_revision=999999", "Request-Timeout: 100ms"));

    try (RawHttpClient.Stream lines = Calls.stream(http, calls)) {
      String first = outcome(lines.nextJson());
      String second = outcome(lines.nextJson());
      assertEquals(Set.of("201", "revision-not-reached"), Set.of(first, second));
      send(http, several(20, i -> put("progress/" + i, "v")));

      JsonNode last = lines.nextJson();
      assertEquals(0, last.get("index").asInt());
      assertEquals("v", last.at("/json/value").asText());
      assertThrows(EOFException.class, lines::next);
    }
  }

  @Test
  void retryWithTheSameKeysGetsTheStoredAnswersInABatchAndAlone() throws IOException {
    List<ObjectNode> calls =
        several(3, i -> post("/v1/counters/retry:add", "{'delta':1}", "Idempotency-Key: k" + i));

    List<JsonNode> first = send(http, calls);
    List<JsonNode> second = send(http, calls);
    Response alone = http.post("/v1/counters/retry:add", "{\"delta\":1}", "Idempotency-Key: k1");

    for (int i = 0; i < calls.size(); i++) {
      assertEquals(first.get(i).get("json"), second.get(i).get("json"));
      assertEquals("true", second.get(i).at("/headers/Idempotency-Replayed").asText());
    }
    assertEquals(first.get(1).get("json"), alone.json());
    assertEquals("3", http.get("/v1/kv/retry?raw").text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"{ \"a\" :\n[1, {}] }", "[]", "\"\u00e4\\\"\"", "-1.50", "0", "true"})
  void jsonOfACallKeepsItsBytes(String json) throws IOException {
    String call = "{\"method\":\"PUT\",\"path\":\"/v1/kv/json\",\"json\": " + json;
    for (String end : List.of("}", " ,\"headers\":{}}")) {
      resultsOf(http.post(Batch.PATH, "{\"calls\":[" + call + end + "]}"));

      Response stored = http.get("/v1/kv/json?raw");
      assertEquals(json, stored.text());
      assertEquals("application/json", stored.header("Content-Type"));
    }
  }

  @Test
  void rawValueIsTextOrBase64WhateverItsContentType() throws IOException {
    String forged = "1}\n{\"index\":1,\"status\":200}\n";
    send(
        http,
        List.of(
            put("forged", forged, "Content-Type: application/json"),
            call("PUT", "/v1/kv/binary").put("body_base64", "AAE="),
            put("empty", "")));

    List<JsonNode> results =
        send(http, List.of(get("forged?raw"), get("binary?raw"), get("empty?raw")));

    assertEquals(forged, results.get(0).get("body").asText());
    assertEquals("AAE=", results.get(1).get("body_base64").asText());
    assertEquals(List.of("index", "status", "headers"), fieldsOf(results.get(2)));
  }

  private static List<String> fieldsOf(JsonNode object) {
    return object.propertyStream().map(field -> field.getKey()).toList();
  }

  @Test
  void bodyOrResultAboveItsLimitIsNotBatchable() throws IOException {
    http.put("/v1/kv/fits", "v".repeat(BatchCalls.RESULT_BYTES_MAX));
    http.put("/v1/kv/large", "v".repeat(BatchCalls.RESULT_BYTES_MAX + 1));
    String largest = "v".repeat(Batch.CALL_BODY_BYTES_MAX);

    assertEquals(
        "201 not-batchable",
        outcomes(send(http, List.of(put("body", largest), put("body", largest + "v")))));
    assertEquals(
        "200 not-batchable not-batchable",
        outcomes(send(http, List.of(get("fits?raw"), get("fits"), get("large?raw")))));
  }

  @Test
  void batchAboveALimitRunsNoCall() throws IOException {
    String tooMany = batchOf(several(Batch.CALLS_MAX + 1, _ -> put("refused", "v")));
    String head = "POST /v1/batch HTTP/1.1\r\nHost: localhost\r\nContent-Length: 262145\r\n\r\n";

    assertEquals("too-many-items", http.post(Batch.PATH, tooMany).json().get("code").asText());
    assertEquals("body-too-large", http.raw(head).json().get("code").asText());
    assertEquals(404, http.get("/v1/kv/refused").status());
  }

  @Test
  void callThatHttpWouldRefuseGetsAnErrorAndKeepsTheConnectionOpen() throws IOException {
    HttpOptions.Sizes sizes = HttpOptions.Sizes.DEFAULT;
    List<ObjectNode> targets =
        List.of(
            get("a\nb"),
            get("a b"),
            get("\u00e4"),
            get("%"),
            call("GET", "http://localhost/v1/kv/a"),
            call("GET", ""));
    List<ObjectNode> others =
        List.of(
            get("k".repeat(sizes.targetBytesMax())),
            get("a", "Request-Id: " + "k".repeat(sizes.headerBytesMax())),
            get("a", "Request-Id: a\r\nb"),
            get("a", "Request-Timeout: 1s", "request-timeout: 2s"),
            get("a").put("body", "v"),
            call("GET", "/nothing"));

    assertEquals(
        Set.of("bad-target"),
        Set.copyOf(send(http, targets).stream().map(Calls::outcome).toList()));
    Response response = http.post(Batch.PATH, batchOf(others));
    assertEquals(
        "target-too-long headers-too-large bad-header bad-header unexpected-body no-such-route",
        outcomes(resultsOf(response)));
    assertNull(response.header("Connection"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          []                                                         | bad-json
          {'calls':[FIRST                                            | bad-json
          {'calls':[FIRST]} {}                                       | bad-json
          {'calls':[FIRST,{'method':'GET','path':'/','json':{]}]}    | bad-json
          {}                                                         | bad-field
          {'calls':{}}                                               | bad-field
          {'calls':[FIRST],'calls':[]}                               | bad-field
          {'calls':[FIRST,null]}                                     | bad-field
          {'calls':[FIRST,[]]}                                       | bad-field
          {'calls':[FIRST,{'path':'/'}]}                             | bad-field
          {'calls':[FIRST,{'method':'GET','path':5}]}                | bad-field
          {'calls':[FIRST,{'method':'GET','path':'/','path':'/'}]}   | bad-field
          {'calls':[FIRST,{'headers':[]}]}                           | bad-field
          {'calls':[FIRST,{'headers':{'Accept':1}}]}                 | bad-field
          {'calls':[FIRST,{'json':1,'body':'v'}]}                    | bad-field
          {'calls':[FIRST,{'body':'\\ud800'}]}                       | bad-field
          {'calls':[FIRST,{'body_base64':'*'}]}                      | bad-field
          {'calls':[FIRST,{'query':'a'}]}                            | unknown-field
          {'calls':[FIRST],'atomic':true}                            | unknown-field
          """)
  void malformedBatchRunsNoCall(String body, String code) throws IOException {
    String batch = body.replace('\'', '"').replace("FIRST", put("malformed", "v").toString());

    Response response = http.post(Batch.PATH, batch);

    assertEquals(code, response.json().path("code").asText(), response::text);
    assertEquals(404, http.get("/v1/kv/malformed").status());
  }

  @Test
  void batchInAnotherEncodingIsRefused() throws IOException {
    byte[] batch = batchOf(List.of(post("/v1/leases", "{}"))).getBytes(UTF_16LE);

    assertEquals(400, http.call("POST", Batch.PATH, batch).status());
  }

  @Test
  void batchWithAnyOneByteRemovedCausesNoInternalError() throws IOException {
    String batch =
        batchOf(List.of(post("/v1/counters/c:add", "{'delta':1}", "Accept: */*"), put("d", "v")));
    try (RawHttpClient.Connection connection = http.connect()) {
      for (int i = 0; i < batch.length(); i++) {
        String damaged = new StringBuilder(batch).deleteCharAt(i).toString();
        connection.send("POST", Batch.PATH, damaged.getBytes(UTF_8));
        JsonNode response = connection.answer(false).json();
        assertFalse(response.findValuesAsText("status").contains("500"), damaged);
      }
    }
  }

  @Test
  void emptyBatchHasNoResults() throws IOException {
    assertEquals(List.of(), send(http, List.of()));
  }

  @Test
  void conditionOrIdempotencyKeyOfTheBatchItselfIsRefused() throws IOException {
    for (String header : List.of("Idempotency-Key: k", "If-Match: \"1\"", "If-Lock: a;token=1")) {
      Response response = http.post(Batch.PATH, batchOf(List.of(put("unguarded", "v"))), header);
      assertEquals("bad-header", response.json().path("code").asText(), header);
    }
  }

  @Test
  void http2CarriesABatchAndItsLateLines() throws IOException {
    List<ObjectNode> calls =
        List.of(
            put("h2", "v", "Content-Type: application/grpc"),
            get("h2?min_revision=999999", "Request-Timeout: 200ms"));
    try (RawHttp2Client client = new RawHttp2Client(NODE.node().port())) {
      Response response = client.send("POST", Batch.PATH, batchOf(calls), IN_LINES).response();

      List<JsonNode> results =
          new ObjectMapper()
              .readerFor(JsonNode.class)
              .<JsonNode>readValues(response.body())
              .readAll();
      assertEquals(2, results.size());
      assertNotEquals(results.get(0).get("index"), results.get(1).get("index"));
      assertEquals("v", http.get("/v1/kv/h2?raw").text());
    }
  }
}
