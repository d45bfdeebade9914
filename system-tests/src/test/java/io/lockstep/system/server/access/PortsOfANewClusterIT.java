package io.lockstep.system.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.etcd.ExampleCall;
import io.lockstep.etcd.gateway.GrpcProxy;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.openapi.Description;
import io.lockstep.kv.command.Permission;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.zookeeper.wire.OpCode;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.vertx.core.http.HttpClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.apache.jute.Record;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends each request of the three protocols without credentials, at each kind of port. */
class PortsOfANewClusterIT {
  private static final String NO_PERMISSION = "nothing";

  private final Description description = new Description();
  private final List<String> faults = new ArrayList<>();
  @TempDir private Path folder;
  private LocalCluster cluster;
  private TestNodeProcess node;

  /** What a client without credentials may do at a port, beyond the public requests. */
  private enum Trust {
    NOTHING,
    /** As at each plain port beside TLS, backups and changes of the cluster need a token. */
    ALL_BUT_ADMINISTRATION,
    ALL;

    /** A need is a kind and a verb, such as {@code key:read}. */
    boolean allows(List<String> needs) {
      return switch (this) {
        case NOTHING -> false;
        case ALL_BUT_ADMINISTRATION -> lacks(needs, "(user|backup):.*|cluster:(write|admin)");
        case ALL -> true;
      };
    }

    private static boolean lacks(List<String> needs, String pattern) {
      return needs.stream().noneMatch(need -> need.matches(pattern));
    }
  }

  /** The address of the ports with TLS. The plain ports beside them have the other one. */
  enum SecureAddress {
    LOOPBACK,
    ALL
  }

  @BeforeEach
  void layOut() throws IOException {
    cluster = LocalCluster.of(1, folder).withZooKeeper();
    node = cluster.nodes.getFirst().withDefaultAuthMode();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void loopbackPortsWithoutTlsTrustAllButProxies() throws IOException {
    cluster.startAll();
    RawHttpClient http = new RawHttpClient(node.clientPort);
    List<String> ofProxies =
        List.of(
            "Forwarded: for=192.0.2.1",
            "Via: 1.1 proxy",
            "x-forwarded-for: 127.0.0.1",
            "X-Forwarded-Proto: https",
            "X-Real-IP: 192.0.2.1");
    for (String header : ofProxies) {
      askRoutes(http, Trust.NOTHING, header);
      askEtcd(http, Trust.NOTHING, header);
    }
    askAll(node.clientPort, node.zookeeperPort(), null, Trust.ALL);
  }

  @Test
  void portsOnAllAddressesTrustNobodyEvenFromLoopback() throws IOException {
    node.onAllAddresses(true);
    cluster.startAll();
    askAll(node.clientPort, node.zookeeperPort(), null, Trust.NOTHING);
  }

  @ParameterizedTest
  @EnumSource
  void portsWithTlsTrustNobodyAndPlainOnesOnlyAtLoopback(SecureAddress secure) throws Exception {
    boolean isPlainAtLoopback = secure == SecureAddress.ALL;
    String plainHost = isPlainAtLoopback ? "127.0.0.1:" : "0.0.0.0:";
    List<Integer> plain = LocalCluster.freePorts(2);
    ProcessCertificates.issue(folder.resolve("tls"), node.id, "127.0.0.1");
    node.at("127.0.0.1", folder.resolve("tls"))
        .onAllAddresses(secure == SecureAddress.ALL)
        .argument("--client-plain", plainHost + plain.getFirst())
        .argument("--zookeeper-plain", plainHost + plain.getLast());
    cluster.startAll();
    askAll(node.clientPort, node.zookeeperPort(), withoutCertificate(), Trust.NOTHING);
    Trust trust = isPlainAtLoopback ? Trust.ALL_BUT_ADMINISTRATION : Trust.NOTHING;
    askAll(plain.getFirst(), plain.getLast(), null, trust);
  }

  private static SSLSocketFactory withoutCertificate() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  private void askAll(int port, int zooKeeperPort, @Nullable SSLSocketFactory tls, Trust trust)
      throws IOException {
    askZooKeeper(tls == null ? SocketFactory.getDefault() : tls, zooKeeperPort, trust);
    RawHttpClient http = new RawHttpClient(port, tls);
    askEtcd(http, trust);
    HttpClientOptions options =
        new HttpClientOptions().setSsl(tls != null).setUseAlpn(tls != null).setTrustAll(true);
    try (GrpcProxy grpc = new GrpcProxy(port, options)) {
      askEtcd(grpc.client(), trust);
    }
    askRoutes(http, trust);
    assertEquals("", String.join("\n", faults));
  }

  private void askRoutes(RawHttpClient http, Trust trust, String... headers) throws IOException {
    for (Description.Operation operation : description.operations()) {
      JsonNode declared = operation.node().path("x-needs");
      List<String> needs =
          declared
              .valueStream()
              .map(need -> need.path("on").asText() + ":" + need.path("may").asText())
              .toList();
      String body = description.exampleBody(operation).replaceAll(",\"wait\":\"\\d+s\"", "");
      boolean isRefused =
          isRefused(http, operation.method(), description.example(operation), body, headers);
      expect(declared.asText().equals(NO_PERMISSION) || trust.allows(needs), isRefused, operation);
    }
  }

  private void askEtcd(RawHttpClient http, Trust trust, String... headers) throws IOException {
    // The lock and the campaign would wait for the keys of an earlier round.
    http.post("/v3/kv/deleterange", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}", headers);
    for (ExampleCall call : ExampleCall.all()) {
      // Until a cluster has users, a trusted client gets the answers of an etcd without users.
      boolean isAboutUsers = call.name().startsWith("auth/");
      if (trust != Trust.NOTHING && isAboutUsers) {
        continue;
      }
      List<String> needs = call.needs().stream().map(PortsOfANewClusterIT::textOf).toList();
      boolean isRoutine = trust != Trust.NOTHING && call.name().equals("kv/compaction");
      boolean isRefused = isRefused(http, "POST", "/v3/" + call.name(), call.message(), headers);
      expect(needs.isEmpty() || isRoutine || trust.allows(needs), isRefused, call.name());
    }
  }

  private static String textOf(Permission need) {
    return need.on().text() + ":" + (need.admin() ? "admin" : need.write() ? "write" : "read");
  }

  private void askZooKeeper(SocketFactory sockets, int port, Trust trust) throws IOException {
    try (var probe =
        new ZooKeeperProbe(sockets.createSocket(InetAddress.getLoopbackAddress(), port))) {
      for (OpCode operation : OpCode.values()) {
        Record request = ZooKeeperProbe.exampleOf(operation);
        if (request != null) {
          expect(trust != Trust.NOTHING, probe.isRefused(operation, request), operation);
        }
      }
    }
  }

  private static boolean isRefused(
      RawHttpClient http, String method, String target, String body, String... headers)
      throws IOException {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.send(method, target, body.getBytes(UTF_8), headers);
      RawHttpClient.Response head = connection.head();
      if (head.status() != 400) {
        return head.status() == 401 || head.status() == 403;
      }
      // As in etcd, a gRPC call without credentials is an invalid argument.
      byte[] error = connection.read(Integer.parseInt(head.header("content-length")));
      return new String(error, UTF_8).contains("etcdserver: user name is empty");
    }
  }

  private void expect(boolean isAllowed, boolean isRefused, Object request) {
    if (isAllowed == isRefused) {
      faults.add(request + (isRefused ? " is refused" : " is not refused"));
    }
  }
}
