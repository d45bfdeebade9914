package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.fixture.LoneNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each reader of the history gets a large revision whole, although the node reads it in steps. */
@Timeout(120)
class LargeRevisionTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  private static final int COUNT = 10_000;
  private static final String PREFIX = "k".repeat(200) + "/";
  private static final List<String> KEYS =
      IntStream.range(0, COUNT).mapToObj(i -> BulkWrites.key(PREFIX, i)).toList();
  private static final String LINES = "Accept: application/x-ndjson";
  private static long revision;

  @BeforeAll
  static void deleteKeys() {
    BulkWrites.put(LONE.node(), PREFIX, COUNT);
    revision = BulkWrites.delete(LONE.node(), PREFIX);
  }

  @Test
  void watchGetsOneFrame() throws IOException {
    for (String prefix : List.of(PREFIX, PREFIX + "1005", KEYS.getFirst(), KEYS.getLast())) {
      String target = "/v1/watch/" + prefix + "?prefix&from=" + revision;
      try (var stream = new RawHttpClient.Stream(LONE.http().connect(), target, LINES)) {
        JsonNode frame = stream.nextJson();
        while (!frame.has("events")) {
          assertEquals(revision - 1, frame.get("revision").asLong());
          frame = stream.nextJson();
        }
        assertEquals(
            KEYS.stream().filter(key -> key.startsWith(prefix)).toList(),
            frame.findValuesAsText("key"));
      }
    }
  }

  @Test
  void longPollFindsOnlyADeletedKey() throws IOException {
    String since = "?since=" + (revision - 1);
    assertEquals(404, LONE.http().get("/v1/kv/" + KEYS.getLast() + since).status());
    assertEquals(204, LONE.http().get("/v1/kv/" + KEYS.getFirst() + "x" + since).status());
  }

  @Test
  void gatewayWatchGetsOneChunk() throws IOException {
    String body =
        "{'create_request':{'key':'AA==','range_end':'AA==','start_revision':" + revision + "}}";
    try (RawHttpClient.Connection watch = LONE.http().connect()) {
      watch.send("POST", "/v3/watch", body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
      watch.head();
      watch.chunk();
      assertEquals(COUNT, new ObjectMapper().readTree(watch.chunk()).at("/result/events").size());
    }
  }

  @Test
  void grpcWatchGetsOneMessageOrItsFragments() {
    try (GrpcClient client = new GrpcClient(LONE.node().port())) {
      for (boolean fragment : List.of(false, true)) {
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request
            .getCreateRequestBuilder()
            .setRangeEnd(ByteString.copyFromUtf8("z"))
            .setStartRevision(revision)
            .setFragment(fragment);
        GrpcClient.Call stream = client.call("/etcdserverpb.Watch/Watch", request.build());
        WatchResponse response = stream.next(WatchResponse.getDefaultInstance());
        List<String> keys = new ArrayList<>();
        do {
          response = stream.next(response);
          assertEquals(fragment, response.getEventsCount() < COUNT);
          response
              .getEventsList()
              .forEach(event -> keys.add(event.getKv().getKey().toStringUtf8()));
        } while (response.getFragment());
        assertEquals(KEYS, keys);
      }
    }
  }
}
