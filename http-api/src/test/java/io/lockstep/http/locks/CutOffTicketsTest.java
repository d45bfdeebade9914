package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.Waiting;
import java.io.EOFException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests durable tickets at a node without a majority: it must not report that they still wait. */
@Timeout(60)
class CutOffTicketsTest {
  private final Trio trio = new Trio();
  private final RawHttpClient followerClient = trio.follower.client();

  @AfterEach
  void stop() {
    trio.close();
  }

  private String queue() throws Exception {
    assertEquals(200, followerClient.post("/v1/locks/l:acquire", "{\"ttl\":\"10m\"}").status());
    Response queued = followerClient.post("/v1/locks/l:acquire", "{\"keep\":true}");
    assertEquals(202, queued.status(), queued.text());
    return queued.header("Location");
  }

  @Test
  void pollIsRefusedAtItsDeadlineWhenTheNodeIsDisconnected() throws Exception {
    String ticket = queue();
    assertEquals(202, followerClient.get(ticket + "&wait=100ms").status());
    try (RawHttpClient.Connection waiting = followerClient.connect()) {
      waiting.send("GET", ticket + "&wait=1500ms", new byte[0], "Request-Timeout: 500ms");
      Waiting.until(
          "the poll waits", () -> trio.follower.coordinator.openRequests().lockWaits() == 1);
      trio.network.disconnect(trio.follower.id);
      Response refused = waiting.answer(false);
      // As for any read, the node either has no leader or cannot confirm it with a majority.
      assertTrue(refused.status() == 503 || refused.status() == 504, refused.text());
      assertEquals("not_applied", refused.json().get("outcome").asText());
    }
    trio.network.reconnect(trio.follower.id);
    assertEquals(202, followerClient.get(ticket).status(), "the ticket still waits");
  }

  @Test
  void streamEndsWithGoodbyeWhenTheNodeIsDisconnected() throws Exception {
    String ticket = queue();
    try (RawHttpClient.Stream stream =
        new RawHttpClient.Stream(followerClient.connect(), ticket, "Accept: text/event-stream")) {
      assertTrue(stream.next().startsWith("event: queued"));
      trio.network.disconnect(trio.follower.id);
      String last = stream.next();
      assertTrue(last.startsWith("event: goodbye"), last);
      assertThrows(EOFException.class, stream::next);
    }
  }

  @Test
  void renewalIsRefusedAndItsConnectionClosedWhenTheLeaderIsLost() throws Exception {
    String lease = followerClient.post("/v1/locks/l:acquire", "{}").json().get("lease").asText();
    trio.network.disconnect(trio.follower.id);
    Waiting.until("the leader is lost", trio.follower.coordinator::hasLostLeader);
    try (RawHttpClient.Connection holder = followerClient.connect()) {
      holder.send("POST", "/v1/leases/" + lease + ":renew", new byte[0], "Request-Timeout: 5s");
      Response refused = holder.answer(false);
      assertEquals("no-leader", refused.json().get("code").asText());
      assertTrue(holder.closedByPeer());
    }
  }
}
