package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.command.Command;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the format of watches: each message is one line, one JSON object and one chunk. */
@Timeout(60)
class EtcdWatchTest {
  private TestNode node;
  private RawHttpClient http;

  @BeforeEach
  void start() {
    node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Connection watch(String body) throws IOException {
    Connection connection = http.connect();
    byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    connection.send("POST", "/v3/watch", bytes);
    assertEquals("chunked", connection.head().header("Transfer-Encoding"));
    return connection;
  }

  /** Returns the next message without the fields that all messages have. */
  private static String next(Connection connection) throws IOException {
    String chunk = new String(connection.chunk(), StandardCharsets.UTF_8);
    assertTrue(chunk.endsWith("}\n") && chunk.indexOf('\n') == chunk.length() - 1, chunk);
    return chunk
        .strip()
        .replaceAll("\"cluster_id\":\"\\d+\",\"member_id\":\"\\d+\",?", "")
        .replaceAll(",?\"raft_term\":\"\\d+\"", "")
        .replace('"', '\'');
  }

  private void put(String key, String value) throws IOException {
    write("put", "{'key':'" + base64(key) + "','value':'" + base64(value) + "'}");
  }

  private void delete(String key) throws IOException {
    write("deleterange", "{'key':'" + base64(key) + "'}");
  }

  private void write(String call, String body) throws IOException {
    assertEquals(200, http.post("/v3/kv/" + call, body.replace('\'', '"')).status());
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void watchSendsCreatedAndThenEvents() throws IOException {
    try (Connection watch = watch("{'create_request':{'key':'YQ=='}}")) {
      assertEquals("{'result':{'header':{'revision':'1'},'created':true}}", next(watch));
      put("other", "x");
      put("a", "1");
      assertEquals(
          "{'result':{'header':{'revision':'3'},'events':[{'kv':{'key':'YQ==',"
              + "'create_revision':'3','mod_revision':'3','version':'1','value':'MQ=='}}]}}",
          next(watch));
      delete("a");
      assertEquals(
          "{'result':{'header':{'revision':'4'},'events':[{'type':'DELETE','kv':{'key':'YQ==',"
              + "'mod_revision':'4'}}]}}",
          next(watch));
    }
  }

  @Test
  void watchSendsPastEventsFromTheStartRevision() throws IOException {
    put("a", "1");
    put("a", "2");
    put("b", "3");
    try (Connection watch =
        watch(
            "{'create_request':{'key':'YQ==','range_end':'Yg==','start_revision':3,"
                + "'prev_kv':true}}")) {
      assertEquals("{'result':{'header':{'revision':'4'},'created':true}}", next(watch));
      assertEquals(
          "{'result':{'header':{'revision':'4'},'events':[{'kv':{'key':'YQ==',"
              + "'create_revision':'2','mod_revision':'3','version':'2','value':'Mg=='},"
              + "'prev_kv':{'key':'YQ==',"
              + "'create_revision':'2','mod_revision':'2','version':'1','value':'MQ=='}}]}}",
          next(watch));
    }
  }

  @Test
  void streamCanHaveSeveralWatches() throws IOException {
    try (Connection watch =
        watch(
            "{'create_request':{'key':'YQ=='}}{'create_request':{'key':'Yg==','filters':['NOPUT']}}"
                + "{'create_request':{'key':'Yw==','watch_id':'7'}}"
                + "{'create_request':{'key':'Yw==','watch_id':'7'}}"
                + "{'create_request':{'key':'eg==','range_end':'YQ=='}}"
                + "{'cancel_request':{'watch_id':0}}{'cancel_request':{'watch_id':9}}"
                + "{'progress_request':{}}")) {
      assertEquals("{'result':{'header':{'revision':'1'},'created':true}}", next(watch));
      assertEquals(
          "{'result':{'header':{'revision':'1'},'watch_id':'1','created':true}}", next(watch));
      assertEquals(
          "{'result':{'header':{'revision':'1'},'watch_id':'7','created':true}}", next(watch));
      assertEquals(
          "{'result':{'header':{'revision':'1'},'watch_id':'-1','created':true,'canceled':true,"
              + "'cancel_reason':'mvcc: duplicate watch ID provided on the WatchStream'}}",
          next(watch));
      assertEquals(
          "{'result':{'header':{'revision':'1'},'watch_id':'-1','created':true,'canceled':true,"
              + "'cancel_reason':'mvcc: watcher range is empty'}}",
          next(watch));
      assertEquals("{'result':{'header':{'revision':'1'},'canceled':true}}", next(watch));
      assertEquals("{'result':{'header':{'revision':'1'},'watch_id':'-1'}}", next(watch));
      put("a", "1");
      put("b", "1");
      delete("b");
      put("c", "1");
      assertTrue(next(watch).contains("'watch_id':'1','events':[{'type':'DELETE'"));
      assertTrue(next(watch).contains("'watch_id':'7','events':[{'kv':{'key':'Yw=='"));
    }
  }

  @Test
  void progressFollowsTheEventsOfAllWatches() throws IOException {
    String large = "x".repeat(40 << 10);
    for (int i = 0; i < 6; i++) {
      put(i % 2 == 0 ? "a" : "b", large);
    }
    try (Connection watch =
        watch(
            "{'create_request':{'key':'YQ==','start_revision':2}}"
                + "{'create_request':{'key':'Yg==','start_revision':2}}{'progress_request':{}}")) {
      int events = 0;
      String message = next(watch);
      while (!message.contains("'watch_id':'-1'")) {
        events += message.split("'mod_revision'", -1).length - 1;
        message = next(watch);
      }
      assertEquals("{'result':{'header':{'revision':'7'},'watch_id':'-1'}}", message);
      assertEquals(6, events, "events before the progress message");
    }
  }

  @Test
  void progressIsNotSentBeforeAWatchHasBegun() throws IOException {
    try (Connection watch =
        watch("{'create_request':{'key':'YQ==','start_revision':4}}{'progress_request':{}}")) {
      next(watch);
      put("a", "1");
      put("a", "2");
      put("a", "3");
      String progress = next(watch);
      if (progress.contains("'events'")) {
        progress = next(watch);
      }
      // After a lost connection, a client resumes its watch after this revision.
      assertTrue(progress.matches(".*'revision':'[34]'},'watch_id':'-1'.*"), progress);
    }
  }

  @Test
  void watchFromACompactedRevisionIsCanceledWithTheOldestOne() throws IOException {
    for (int i = 0; i < 5; i++) {
      put("a", "" + i);
    }
    Compaction.keepRevisions(node, 2);
    Compaction.compactTo(node, 3);
    try (Connection watch = watch("{'create_request':{'key':'YQ==','start_revision':2}}")) {
      assertEquals("{'result':{'header':{'revision':'6'},'created':true}}", next(watch));
      long oldest = node.coordinator.view().compactedRevision() + 1;
      assertEquals(
          "{'result':{'header':{},'canceled':true,'compact_revision':'" + oldest + "'}}",
          next(watch));
    }
  }

  @Test
  void raisedRevisionCancelsOnlyNewWatchesOfEarlierRevisions() throws IOException {
    put("a", "1");
    String request = "{'create_request':{'key':'YQ==','start_revision':2}}";
    try (Connection watch = watch(request)) {
      assertTrue(next(watch).contains("'created':true"));
      assertTrue(next(watch).contains("'mod_revision':'2'"));
      BulkWrites.apply(node, new Command.RaiseRevision(5_000));
      put("a", "2");
      assertTrue(next(watch).contains("'mod_revision':'5001'"));
    }
    try (Connection watch = watch(request)) {
      assertTrue(next(watch).contains("'created':true"));
      assertTrue(next(watch).contains("'compact_revision':'5000'"));
    }
  }

  @Test
  void watchWaitsForAFutureStartRevision() throws IOException {
    try (Connection watch = watch("{'create_request':{'key':'YQ==','start_revision':'4'}}")) {
      assertEquals("{'result':{'header':{'revision':'1'},'created':true}}", next(watch));
      put("a", "1");
      put("a", "2");
      put("a", "3");
      assertTrue(next(watch).contains("'mod_revision':'4'"));
    }
  }

  @Test
  void watchesEndWhenTheClientDisconnects() throws IOException {
    try (Connection watch =
        watch("{'create_request':{'key':'YQ=='}}{'create_request':{'key':'Yg=='}}")) {
      next(watch);
      next(watch);
      Waiting.until("both watches are open", () -> node.http.stats().watches() == 2);
    }
    Waiting.until("both watches have ended", () -> node.http.stats().watches() == 0);
  }

  @Test
  void stoppingNodeEndsTheStreamWithAnError() throws IOException {
    try (Connection watch = watch("{'create_request':{'key':'YQ=='}}")) {
      next(watch);
      node.closeHttp();
      assertEquals(
          "{'error':{'grpc_code':14,'http_code':503,'message':'etcdserver: server stopped',"
              + "'http_status':'Service Unavailable'}}",
          next(watch));
      assertEquals(0, watch.chunk().length, "the stream ends regularly");
    }
  }

  @Test
  void invalidRequestIsRefusedBeforeTheStreamBegins() throws IOException {
    assertEquals(400, http.post("/v3/watch", "{\"create_request\":{\"key\":5}}").status());
  }

  @Test
  void negativeStartRevisionCancelsOnlyItsWatch() throws IOException {
    try (Connection watch =
        watch(
            "{'create_request':{'key':'YQ==','start_revision':-1}}"
                + "{'create_request':{'key':'YQ=='}}")) {
      assertEquals(
          "{'result':{'header':{'revision':'1'},'watch_id':'-1','created':true,'canceled':true,"
              + "'cancel_reason':'etcdserver: mvcc: required revision has been compacted'}}",
          next(watch));
      assertEquals("{'result':{'header':{'revision':'1'},'created':true}}", next(watch));
    }
  }

  @Test
  void progressNotificationsHaveTheirOwnInterval() throws IOException {
    node.close();
    HttpOptions.Times hourly =
        RecordCopy.of(HttpOptions.Times.DEFAULT)
            .with(HttpOptions.Times::progressMillis, 3_600_000)
            .build();
    node =
        EtcdNodes.lone(
            new HttpOptions("127.0.0.1", 0, 1, HttpOptions.Sizes.DEFAULT, hourly, List.of())
                .withEtcdProgress(100));
    http = node.client();
    try (Connection watch = watch("{'create_request':{'key':'YQ==','progress_notify':true}}")) {
      next(watch);
      assertEquals("{'result':{'header':{'revision':'1'}}}", next(watch));
      assertEquals("{'result':{'header':{'revision':'1'}}}", next(watch));
    }
  }
}
