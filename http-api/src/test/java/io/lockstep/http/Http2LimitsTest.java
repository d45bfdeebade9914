package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttp2Client.Call;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits and timeouts of HTTP/2 streams and connections. */
class Http2LimitsTest {
  private static final HttpOptions OPTIONS = HttpOptions.listen("127.0.0.1", 0);
  private static final String LINES = "Accept: application/x-ndjson";
  private static final long LONG = 600_000;
  private static final long SHORT = 300;

  private HttpTestNode node;

  @AfterEach
  void stop() {
    node.close();
  }

  private static HttpOptions withTimes(long body, long idle, long stalled) {
    HttpOptions.Times times = new HttpOptions.Times(body, LONG, idle, stalled, LONG, LONG);
    return new HttpOptions("127.0.0.1", 0, 1, HttpOptions.Sizes.DEFAULT, times, List.of());
  }

  @Test
  void timeoutsEndStreamsButNeverTheConnection() throws Exception {
    node = HttpTestNode.lone(withTimes(SHORT, SHORT, SHORT));
    node.clock.stop();
    try (RawHttp2Client idle = new RawHttp2Client(node.port());
        RawHttp2Client http = new RawHttp2Client(node.port(), 1_000)) {
      assertEquals(201, idle.send("PUT", "/v1/kv/a", "v".repeat(4_000)).response().status());
      Call stalled = http.request("GET", "/v1/watch/a?initial=true", LINES);
      Call slowBody = http.begin("PUT", "/v1/kv/b").send(new byte[1], false);
      assertEquals(Http2Error.INTERNAL_ERROR, node.clock.runDuring(stalled::awaitReset));
      assertEquals(408, node.clock.runDuring(slowBody::response).status());
      assertEquals(Http2Error.NO_ERROR, node.clock.runDuring(slowBody::awaitReset));
      Waiting.until(
          "nothing is left",
          () -> node.http.stats().watches() + node.http.stats().unsentBytes() == 0);
      assertEquals(200, idle.request("GET", "/livez").status());
    }
  }

  @Test
  void streamsOverTheLimitAreRefusedButEachConnectionHasOne() throws Exception {
    node = HttpTestNode.lone(OPTIONS.withConnections(2, 2));
    try (RawHttp2Client first = new RawHttp2Client(node.port());
        RawHttp2Client second = new RawHttp2Client(node.port())) {
      List<Call> watches = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        watches.add(first.request("GET", "/v1/watch/a", LINES));
        assertEquals(200, watches.getLast().status());
      }
      assertEquals(Http2Error.REFUSED_STREAM, first.request("GET", "/livez").awaitReset());
      assertEquals(200, second.request("GET", "/livez").status());
      try (RawHttp2Client third = new RawHttp2Client(node.port())) {
        assertEquals(429, third.request("GET", "/v1/kv/a").status());
        assertEquals(Http2Error.NO_ERROR, third.awaitGoAway());
      }
      watches.getLast().cancel();
      first.ping();
      assertEquals(200, first.request("GET", "/livez").status());
    }
  }

  @ParameterizedTest
  @CsvSource({"6, 8", "4, 0", "2, 5"}) // PING, SETTINGS and PRIORITY
  void floodClosesOnlyItsConnection(byte type, int length) throws Exception {
    node = HttpTestNode.lone(OPTIONS);
    try (RawHttp2Client other = new RawHttp2Client(node.port());
        RawHttp2Client http = new RawHttp2Client(node.port())) {
      assertThrows(IOException.class, () -> flood(http, type, length));
      Waiting.until("one connection is left", () -> node.http.stats().connections() == 1);
      assertEquals(200, other.request("GET", "/livez").status());
    }
  }

  private static void flood(RawHttp2Client http, byte type, int length) throws IOException {
    for (int i = 1; i <= 300_000; i++) {
      http.write(type, 0, type == Http2FrameTypes.PRIORITY ? 1 : 0, new byte[length]);
      if (i % 1_000 == 0) {
        http.request("GET", "/livez").status();
      }
    }
  }
}
