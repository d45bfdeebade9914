package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.LeaseKeepAliveRequest;
import io.lockstep.etcd.proto.LeaseKeepAliveResponse;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.Waiting;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientHandOverTest {
  private static final String LINES = "Accept: application/x-ndjson";

  private final Trio trio = new Trio();
  private final HttpTestNode node = trio.follower;
  private final List<RawHttpClient.Connection> connections = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (RawHttpClient.Connection connection : connections) {
      connection.close();
    }
    trio.close();
  }

  private RawHttpClient.Connection connect() throws IOException {
    connections.add(node.client().connect());
    return connections.getLast();
  }

  private static int probe(RawHttpClient.Connection connection) throws IOException {
    connection.send("GET", "/v1/cluster", new byte[0]);
    return connection.answer(false).status();
  }

  @Test
  void fewClientsDoNotDelayTheStop() throws IOException {
    for (int i = 0; i < 100; i++) {
      assertEquals(200, probe(connect()));
    }
    assertTrue(node.http.handOverClients(10_000).succeeded());
  }

  @Test
  void manyClientsLeaveInTurnAndAreServedUntilThen() throws Exception {
    try (GrpcClient grpc = new GrpcClient(node.port())) {
      GrpcClient.Call renewals = grpc.start("/etcdserverpb.Lease/LeaseKeepAlive");
      renewals.send(LeaseKeepAliveRequest.getDefaultInstance());
      renewals.next(LeaseKeepAliveResponse.getDefaultInstance());
      var single = new RawHttpClient.Stream(connect(), "/v1/watch/a", LINES);
      String body = "{'watches':[{'id':'1','key':'a'},{'id':'2','key':'b'}]}".replace('\'', '"');
      var several =
          new RawHttpClient.Stream(connect(), "POST", "/v1/watch", body, new String[] {LINES});
      for (int i = 0; i < 200; i++) {
        assertEquals(200, probe(connect()));
      }
      node.clock.stop();
      Future<Void> handedOver = node.http.handOverClients(500); // less than they would take
      Waiting.until(
          "all loops have begun",
          () -> node.http.loops().stream().allMatch(ClientHandOverTest::hasBegun));
      assertThrows(ConnectException.class, this::connect);

      RawHttpClient.Connection holder = connections.get(180);
      String lease = trio.leader.client().post("/v1/leases", "{}").json().get("id").asText();
      holder.send("POST", "/v1/leases/" + lease + ":renew", new byte[0]);
      assertEquals(200, holder.answer(false).status());

      node.clock.advance(250);
      assertTrue(holder.closedByPeer(), "a client that has just renewed leaves early");
      assertEquals(new GrpcClient.Status(14, "etcdserver: server stopped"), renewals.status());
      for (RawHttpClient.Stream watch : List.of(single, several)) {
        Waiting.until("the goodbye", () -> watch.next().contains("goodbye"));
      }
      assertTrue(connections.get(50).closedByPeer());
      assertEquals(200, probe(connections.get(150)));
      assertFalse(handedOver.isComplete());

      node.clock.advance(250);
      assertTrue(connections.getLast().closedByPeer());
      Waiting.until("the end of the hand-over", handedOver::succeeded);
    }
  }

  private static boolean hasBegun(HttpLoop loop) {
    return Future.<Boolean>future(
            read -> loop.context().runOnContext(_ -> read.complete(loop.stopAnnounced())))
        .await();
  }
}
