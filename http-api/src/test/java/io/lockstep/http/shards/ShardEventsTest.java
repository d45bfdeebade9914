package io.lockstep.http.shards;

import static io.lockstep.http.shards.Groups.fieldOfEach;
import static io.lockstep.http.shards.Groups.ok;
import static io.lockstep.http.shards.Groups.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.http.fixture.LoneNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the watches and the history of groups. */
class ShardEventsTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard();

  private static final String LINES = "Accept: application/x-ndjson";

  private final Groups groups = new Groups(NODE);
  private final RawHttpClient http = NODE.http();

  private Stream watch(String group, String query) throws IOException {
    return new Stream(http.connect(), "/v1/watch/" + group + "?kind=shard&" + query, LINES);
  }

  /** The events of the next frame that has some. */
  private static String next(Stream stream) throws IOException {
    JsonNode frame = stream.nextJson();
    while (!frame.has("events") && !frame.has("items")) {
      frame = stream.nextJson();
    }
    return fieldOfEach(
        frame.get(frame.has("items") ? "items" : "events"), "type", "worker", "shards");
  }

  @Test
  void eachWorkerGetsOnlyItsOwnPartOfARevision() throws Exception {
    String a = groups.join("own", 2, "a");
    String b = groups.join("own", 2, "b");
    try (Stream ofA = watch("own", "initial&lease=" + a);
        Stream ofB = watch("own", "initial&lease=" + b);
        Stream all = watch("ow", "prefix")) {
      assertEquals("resized, joined a, acquired a [0,1], moving a [1]", next(ofA));
      assertEquals("resized, joined b", next(ofB));

      ok(groups.release("own", a, 1, groups.token("own", 1)));
      assertEquals("released a [1]", next(ofA));
      assertEquals("acquired b [1]", next(ofB));
      assertEquals("released a [1], acquired b [1]", next(all));

      ok(groups.post("own:resize", "{'count':1,'keep_tasks':true}"));
      assertEquals("resized", next(ofA));
      assertEquals("resized, moving b [1]", next(ofB));

      ok(http.delete("/v1/leases/" + b));
      assertEquals("released b [1], left b", next(ofB));
    }
    try (Stream ended = watch("own", "initial&lease=" + b)) {
      assertEquals("resized", next(ended));
    }
  }

  @Test
  void streamWithSeveralWatchesSelectsALease() throws Exception {
    groups.join("many", 1, "a");
    String body =
        "{'watches':[{'id':'w','kind':'shard','name':'many','initial':true,'lease':'%s'}]}"
            .formatted(groups.join("many", 1, "b"))
            .replace('\'', '"');
    try (Stream stream =
        new Stream(http.connect(), "POST", "/v1/watch", body, new String[] {LINES})) {
      assertEquals("resized, joined b", next(stream));
    }
    refused("bad-field", http.post("/v1/watch", body.replace("shard", "lock")));
  }

  @Test
  void leaseIsRefusedUnlessTheWatchIsOfOneGroup() throws Exception {
    String lease = "&lease=" + groups.join("one", 1, "a");
    for (String query :
        List.of(
            "kind=key" + lease,
            "kind=lock" + lease,
            "kind=shard&prefix" + lease,
            "kind=shard&previous" + lease,
            "kind=shard&lease=x")) {
      refused("bad-parameter", http.get("/v1/watch/one?" + query));
    }
  }

  @Test
  void historyHasPagesOfTheEventsOfOneKind() throws Exception {
    groups.join("past", 2, "a");
    ok(http.put("/v1/kv/past", "x"));
    JsonNode first = ok(http.get("/v1/changes/past?kind=shard&limit=2"));
    JsonNode rest =
        ok(http.get("/v1/changes/pa?kind=shard&prefix&after=" + fieldOfEach(first, "next")))
            .get("changes");
    assertEquals("resized, joined", fieldOfEach(first.get("changes"), "type"));
    assertEquals(
        "acquired past 2 [0,1] anonymous",
        fieldOfEach(rest, "type", "shard", "count", "shards", "author"));
    assertEquals(fieldOfEach(rest, "revision"), fieldOfEach(rest, "token"));
    assertTrue(rest.get(0).has("time"));
    assertEquals("put", fieldOfEach(ok(http.get("/v1/changes/past")).get("changes"), "type"));
    refused("bad-parameter", http.get("/v1/changes/past?kind=latch"));
  }
}
