package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Join;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.peer.Ports;
import io.lockstep.raft.tls.CertificateAuthority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Whole nodes, in this process, that join a cluster. */
@Isolated("a joining node lowers the priority of its whole process")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@ExtendWith(FailOnStall.class)
class JoiningNodeTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");

  private final Queue<NodeProcess> running = new ConcurrentLinkedQueue<>();
  @TempDir private Path directory;

  @AfterEach
  void stopAll() {
    running.forEach(NodeProcess::stop);
  }

  private static PeerAddress freePeer() {
    return new PeerAddress("127.0.0.1", Ports.free());
  }

  private NodeConfig config(
      NodeId id, Map<NodeId, PeerAddress> founders, @Nullable Join join, @Nullable Path tls) {
    return NodeConfig.small(
        id,
        directory.resolve(id.text()),
        new Address("127.0.0.1", Ports.free()),
        founders.getOrDefault(id, freePeer()),
        new TreeMap<>(founders),
        NodeConfig.Journal.FILE,
        join,
        tls == null ? null : new TlsFolders(tls, null));
  }

  private NodeProcess start(NodeConfig config) throws Exception {
    NodeProcess node = NodeProcess.start(config);
    running.add(node);
    return node;
  }

  private Future<NodeProcess> startInBackground(NodeConfig config) {
    FutureTask<NodeProcess> started = new FutureTask<>(() -> start(config));
    Thread.ofPlatform().daemon().start(started);
    return started;
  }

  private void stop(NodeProcess node) {
    running.remove(node);
    node.stop();
  }

  private static void await(String description, Callable<Boolean> condition) {
    Awaitility.await(description).atMost(Duration.ofMinutes(2)).until(condition);
  }

  private static JsonNode cluster(NodeConfig node) throws Exception {
    String socket = node.data().resolve("admin.sock").toString();
    return JsonMapper.builder()
        .build()
        .readTree(Curl.run("--unix-socket", socket, "http://node/v1/cluster"));
  }

  @Test
  void nodeJoinsAClusterThatEnforcesPermissionsWithATokenFile() throws Exception {
    NodeConfig n1 = config(N1, Map.of(N1, freePeer()), null, null);
    start(n1);
    await("users are possible", () -> cluster(n1).get("level").asInt() > 1);
    String role = "{\"permissions\":[{\"on\":\"cluster\",\"may\":[\"read\",\"admin\"]}]}";
    Curl.administrate(n1.data(), "PUT", "/v1/users/alice", "{\"roles\":[\"root\"]}");
    Curl.administrate(n1.data(), "POST", "/v1/users/alice:issue", "{}");
    Curl.administrate(n1.data(), "PUT", "/v1/roles/join", role);
    Curl.administrate(n1.data(), "PUT", "/v1/users/join", "{\"roles\":[\"join\"]}");
    String issued = Curl.administrate(n1.data(), "POST", "/v1/users/join:issue", "{}");
    Curl.administrate(n1.data(), "POST", "/v1/auth", "{\"mode\":\"enforce\"}");
    assertTrue(Curl.run(n1.clientUrl() + "/v1/cluster").contains("unauthenticated"));

    Path token = Files.writeString(directory.resolve("token"), issued);
    NodeConfig n2 =
        config(N2, Map.of(), new Join(URI.create(n1.clientUrl()), true, null, token), null);
    NodeProcess joined = start(n2);
    assertEquals("observer", cluster(n1).at("/members/1/role").asText());

    stop(joined);
    Files.delete(token);
    start(n2);
    assertEquals("n1", cluster(n2).get("leader").asText(), "a member needs no token file");
  }

  @Test
  void founderWithAnEmptyDirectoryWaitsUntilTheUrlOfJoinAnswers() throws Exception {
    NodeId n3 = new NodeId("n3");
    Map<NodeId, PeerAddress> founders = Map.of(N1, freePeer(), N2, freePeer(), n3, freePeer());
    NodeConfig first = config(N1, founders, null, null);
    NodeConfig second = config(N2, founders, null, null);
    Future<NodeProcess> stopped = startInBackground(first);
    Future<NodeProcess> lost = startInBackground(config(n3, founders, null, null));
    start(second);
    stop(lost.get());
    await(
        "n3 is removed",
        () -> {
          Curl.administrate(second.data(), "DELETE", "/v1/cluster/members/n3", "");
          return cluster(second).get("members").size() == 2
              && !cluster(second).get("change_in_flight").asBoolean();
        });
    stop(stopped.get());
    Files.move(directory.resolve("n3"), directory.resolve("lost"));

    NodeConfig emptied =
        config(n3, founders, new Join(URI.create(first.clientUrl()), false, null), null);
    Future<NodeProcess> again = startInBackground(emptied);
    await("n3 has tried to join", () -> again.isDone() || isRetrying(emptied));
    start(first);
    again.get();
    await("n3 is a voter", () -> cluster(second).at("/members/2/voter").asBoolean());
  }

  private static boolean isRetrying(NodeConfig node) throws InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(node.clientUrl() + "/readyz")).build();
      return client.send(request, BodyHandlers.ofString()).body().contains("cannot connect");
    } catch (IOException notListeningYet) {
      return false;
    }
  }

  @Test
  void clusterPageWarnsOfMembersWithCertificatesOfDifferentCas() throws Exception {
    CertificateAuthority old = CertificateAuthority.create(directory.resolve("ca"), "prod");
    CertificateAuthority next = old.successor();
    Path forgotten = old.node("n1").writeTo(directory.resolve("tls1"));
    Path renewed = next.node("n2").writeTo(directory.resolve("tls2"));
    Files.writeString(forgotten.resolve("ca.crt"), Files.readString(renewed.resolve("ca.crt")));
    NodeConfig n1 = config(N1, Map.of(N1, freePeer()), null, forgotten);
    start(n1);
    start(config(N2, Map.of(), new Join(URI.create(n1.clientUrl()), true, null), renewed));
    await("n2 has reported", () -> cluster(n1).at("/members/1").has("report_age_ms"));
    JsonNode page = cluster(n1);
    assertEquals(
        List.of("CN=prod CA 1", "CN=prod CA 2"), page.findValuesAsText("certificate_issuer"));
    assertEquals(1, page.get("warnings").size(), page::toString);
    assertTrue(
        page.at("/warnings/0").asText().contains("from different CAs (n1 versus n2)"),
        page::toString);
  }
}
