package io.lockstep.etcd.grpc;

import static io.lockstep.etcd.grpc.GrpcTest.HEALTH;
import static io.lockstep.etcd.grpc.GrpcTest.KEEP_ALIVE;
import static io.lockstep.etcd.grpc.GrpcTest.PUT;
import static io.lockstep.etcd.grpc.GrpcTest.RANGE;
import static io.lockstep.etcd.grpc.GrpcTest.WATCH;
import static io.lockstep.etcd.grpc.GrpcTest.below;
import static io.lockstep.etcd.grpc.GrpcTest.bytes;
import static io.lockstep.etcd.grpc.GrpcTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.fixture.GrpcClient.Call;
import io.lockstep.etcd.fixture.GrpcClient.Status;
import io.lockstep.etcd.port.EtcdPaths;
import io.lockstep.etcd.proto.AuthenticateRequest;
import io.lockstep.etcd.proto.HealthCheckRequest;
import io.lockstep.etcd.proto.HealthCheckResponse;
import io.lockstep.etcd.proto.HealthCheckResponse.ServingStatus;
import io.lockstep.etcd.proto.LeaseKeepAliveRequest;
import io.lockstep.etcd.proto.LeaseKeepAliveResponse;
import io.lockstep.etcd.proto.RangeRequest;
import io.lockstep.etcd.proto.WatchCreateRequest;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.fixture.TestTrio;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.port.StartingService;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.peer.Ports;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.Waiting;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The statuses of gRPC calls while a node starts, stops, has no leader, or checks its clients. */
class GrpcNodeStateTest {
  private static final HttpOptions OPTIONS = HttpOptions.listen("127.0.0.1", 0);
  private static final Status NO_LEADER = new Status(14, "etcdserver: no leader");
  private static final Status DENIED = new Status(7, "etcdserver: permission denied");
  private static final HealthCheckRequest SERVER = HealthCheckRequest.getDefaultInstance();
  private static final WatchRequest CREATE =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("a")))
          .build();

  private static Call watch(GrpcClient grpc, String... metadata) {
    Call call = grpc.start(WATCH, metadata).send(CREATE);
    assertTrue(call.next(WatchResponse.getDefaultInstance()).getCreated());
    return call;
  }

  @Test
  void onlyCallsThatRequireALeaderEndWithoutOne() {
    try (TestTrio<TestNode> trio = EtcdNodes.trio();
        GrpcClient grpc = new GrpcClient(trio.follower.port())) {
      long start = System.nanoTime();
      Call strict = watch(grpc, "hasleader: true");
      Call patient = watch(grpc);
      trio.network.disconnect(trio.follower.id);
      Waiting.until("no leader", () -> trio.follower.coordinator.status().leader() == null);
      Call reopened = grpc.start(WATCH, "hasleader: true").send(CREATE);
      assertEquals(NO_LEADER, reopened.status());
      assertTrue(System.nanoTime() - start > 3e9, "a new stream waits for the election too");
      assertEquals(NO_LEADER, strict.status());
      RangeRequest local = below("a").toBuilder().setSerializable(true).build();
      try (GrpcClient next = new GrpcClient(trio.follower.port())) {
        assertEquals(Status.OK, next.call(RANGE, local).status());
        assertEquals(NO_LEADER, next.call(RANGE, local, "hasleader: true").status());
      }

      trio.network.reconnect(trio.follower.id);
      Waiting.until("a leader", () -> !trio.follower.coordinator.hasLostLeader());
      try (GrpcClient next = new GrpcClient(trio.follower.port())) {
        Waiting.until("a put succeeds", () -> next.call(PUT, put("a", "1")).status().code() == 0);
      }
      assertTrue(patient.next(WatchResponse.getDefaultInstance()).getEventsCount() > 0);
    }
  }

  @Test
  void healthFollowsTheNodeAndStreamsEndWhenItStops() {
    try (TestNode node = EtcdNodes.lone(OPTIONS);
        GrpcClient grpc = new GrpcClient(node.port())) {
      HealthCheckResponse empty = HealthCheckResponse.getDefaultInstance();
      Call health = grpc.call(HEALTH + "Watch", SERVER);
      assertEquals(ServingStatus.SERVING, health.next(empty).getStatus());
      node.diverged = true;
      assertEquals(ServingStatus.NOT_SERVING, health.next(empty).getStatus());
      node.diverged = false;
      assertEquals(ServingStatus.SERVING, health.next(empty).getStatus());

      Call watch = watch(grpc);
      Call renewals = grpc.start(KEEP_ALIVE).send(LeaseKeepAliveRequest.getDefaultInstance());
      renewals.next(LeaseKeepAliveResponse.getDefaultInstance());
      node.closeHttp();
      for (Call call : List.of(health, watch, renewals)) {
        assertEquals(new Status(14, "etcdserver: server stopped"), call.status());
      }
    }
  }

  @Test
  void startingNodeSendsItsSettingsOnlyAfterARequest() throws IOException {
    int port = Ports.free();
    Vertx vertx = Vertx.vertx();
    try {
      HttpOptions options = HttpOptions.listen("127.0.0.1", port);
      StartingService.listen(
              vertx,
              options,
              TestNode.newGate(),
              List.of(new EtcdPaths()),
              new NodeId("n1"),
              () -> "waits for n2")
          .await();
      try (RawHttp2Client probe = new RawHttp2Client(port)) {
        assertEquals(200, probe.request("GET", "/livez").status());
      }
      try (RawHttp2Client eager = new RawHttp2Client(port)) {
        var response = eager.request("POST", RANGE, "Content-Type: application/grpc").response();
        assertEquals("14", response.header("grpc-status"));
      }
      assertClosesWithoutSettings(port);
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void recoveringNodeCompletesNoConnection() throws IOException {
    try (TestNode node = EtcdNodes.lone(OPTIONS);
        GrpcClient grpc = new GrpcClient(node.port())) {
      node.recovery = RecoveryStatus.UNVERIFIED;
      assertClosesWithoutSettings(node.port());
      node.recovery = null;
      assertEquals(Status.OK, grpc.call(RANGE, below("a")).status());
    }
  }

  private static void assertClosesWithoutSettings(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        RawHttp2Client _ = new RawHttp2Client(socket, 1 << 16)) {
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  void tokenDecidesEachCallAndRefusalsAreCountedAndAudited() {
    try (TestNode node = EtcdNodes.lone(OPTIONS);
        GrpcClient grpc = new GrpcClient(node.port())) {
      TestUsers users = new TestUsers(node);
      users.administrator();
      Permission read = new Permission(ObjectKind.KEY, Permission.ALL_NAMES, true, false, false);
      String header = users.user("reader", read);
      String token = header.replace("Authorization: Bearer", "token:");
      users.mode(AuthMode.ENFORCE);

      assertEquals(Status.OK, grpc.call(RANGE, below("a"), token).status());
      assertEquals(Status.OK, grpc.call(RANGE, below("a"), header).status());
      assertEquals(
          new Status(3, "etcdserver: user name is empty"), grpc.call(RANGE, below("a")).status());
      assertEquals(
          new Status(16, "etcdserver: invalid auth token"),
          grpc.call(RANGE, below("a"), "token: from-etcd.17").status());
      assertEquals(DENIED, grpc.call(PUT, put("a", "1"), token).status());
      Waiting.until("the refusal is counted", () -> node.responses.contains("etcd gRPC 403"));
      String line = ".*\"user\":\"reader\".*\"route\":\"" + PUT + "\".*\"status\":403.*";
      Waiting.until("it is audited", () -> node.audit.stream().anyMatch(one -> one.matches(line)));

      Call watch = watch(grpc, token);
      users.apply(new AccessChange.PutRole(new Role("role-of-reader", List.of())));
      assertEquals(DENIED, watch.status());
    }
  }

  @Test
  void withTlsOnlyHealthChecksAndLoginsNeedNoCertificate() {
    TestCertificates certificates = TestCertificates.PROD;
    HttpClientOptions anonymous =
        new HttpClientOptions()
            .setSsl(true)
            .setUseAlpn(true)
            .setTrustOptions(certificates.user().trust());
    HttpClientOptions known =
        new HttpClientOptions(anonymous).setKeyCertOptions(certificates.user().keyCert());
    try (TestNode node = EtcdNodes.lone(OPTIONS.withTls(TlsSource.of(certificates.node())));
        GrpcClient stranger = new GrpcClient(node.port(), anonymous);
        GrpcClient alice = new GrpcClient(node.port(), known)) {
      assertEquals(Status.OK, alice.call(RANGE, below("a")).status());
      assertEquals(16, stranger.call(RANGE, below("a")).status().code());
      assertEquals(Status.OK, stranger.call(HEALTH + "Check", SERVER).status());
      AuthenticateRequest login = AuthenticateRequest.newBuilder().setName("a").build();
      assertEquals(
          new Status(9, "etcdserver: authentication is not enabled"),
          stranger.call("/etcdserverpb.Auth/Authenticate", login).status());
    }
  }
}
