package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttp2Client.Call;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One client asks for more than a node holds, and the node still serves another client. */
class ClientLimitsTest {
  private static final int TOTAL = 8;
  private static final int PER_ADDRESS = 2;
  private static final String GREEDY = "127.0.0.1";
  private static final String MODEST = "127.0.0.2";
  private static final HttpOptions OPTIONS =
      HttpOptions.listen("127.0.0.1", 0).withConnections(TOTAL, PER_ADDRESS);

  @Test
  void addressWithTooManyConnectionsLeavesRoomForAnother() throws IOException {
    List<RawHttp2Client> greedy = new ArrayList<>();
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      try {
        for (int i = 0; i < 2 * TOTAL; i++) {
          greedy.add(connect(node, GREEDY));
          assertEquals(i < PER_ADDRESS ? 200 : 429, watch(greedy.getLast()).status());
        }
        try (RawHttp2Client modest = connect(node, MODEST)) {
          assertEquals(201, modest.send("PUT", "/v1/kv/a", "1").status());
        }
      } finally {
        for (RawHttp2Client connection : greedy) {
          connection.close();
        }
      }
    }
  }

  @Test
  void addressWithTooManyStreamsLeavesHalfForAnother() throws IOException {
    int share = 1 + TOTAL / 2; // The first stream of a connection does not count.
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS);
        RawHttp2Client greedy = connect(node, GREEDY);
        RawHttp2Client modest = connect(node, MODEST)) {
      for (int i = 0; i < share; i++) {
        assertEquals(200, watch(greedy).status());
      }
      for (int i = 0; i < TOTAL; i++) {
        assertEquals(Http2Error.REFUSED_STREAM, watch(greedy).awaitReset());
      }
      for (int i = 0; i < share; i++) {
        assertEquals(200, watch(modest).status());
      }
    }
  }

  private static RawHttp2Client connect(HttpTestNode node, String from) throws IOException {
    Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), node.port(), InetAddress.ofLiteral(from), 0);
    return new RawHttp2Client(socket, 1 << 20);
  }

  private static Call watch(RawHttp2Client client) throws IOException {
    return client.request("GET", "/v1/watch/a", "Accept: application/x-ndjson");
  }
}
