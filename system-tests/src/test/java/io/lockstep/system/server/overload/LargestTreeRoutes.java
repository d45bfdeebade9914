package io.lockstep.system.server.overload;

import static io.lockstep.kv.command.TreeLimits.ACL_ENTRIES_MAX;
import static io.lockstep.kv.command.TreeLimits.EPHEMERALS_MAX;
import static io.lockstep.kv.command.TreeLimits.ID_BYTES_MAX;
import static io.lockstep.kv.command.TreeLimits.PATH_BYTES_MAX;
import static io.lockstep.system.server.overload.LargestTreeRequests.CHILDREN;
import static io.lockstep.system.server.overload.LargestTreeRequests.STEPS_OF_A_BATCH;
import static io.lockstep.system.server.overload.LargestTreeRequests.child;
import static io.lockstep.system.server.overload.LargestTreeRequests.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.ImportBatch;
import io.lockstep.system.harness.Http;
import io.lockstep.system.zookeeper.RawSession;
import io.lockstep.system.zookeeper.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/**
 * Sends the largest requests of {@code /v1/tree} to the largest subtrees, for which a {@link
 * FullState} has no room. A {@link CheckedCluster} judges their turns.
 */
final class LargestTreeRoutes {
  private static final int PAGE = 1_000;
  private static final int DELETED = 24_000;
  private static final int LARGE_NODES = 20;
  private static final String LONG_USER = "u".repeat(ID_BYTES_MAX - 40);

  /** The most credentials. Their ids differ from those in the largest ACL only at their ends. */
  private static final String DIGESTS =
      FullState.list(
          8, i -> Base64.getEncoder().encodeToString((LONG_USER + ":" + i).getBytes(UTF_8)));

  private final CheckedCluster cluster;

  private interface Writes {
    void to(RawSession session) throws IOException;
  }

  LargestTreeRoutes(CheckedCluster cluster) {
    this.cluster = cluster;
  }

  void sendAll() throws IOException {
    manyChildren();
    deepestSubtree();
    largestNodes();
    mostEphemerals();
    largestImport();
    delete("/many");
    cluster.assertNoFaults();
  }

  void sendNodeOf(int bytes) throws IOException {
    change(session -> {
      session.require(Request.create("/huge", CreateMode.PERSISTENT));
      session.require(LargestTreeRequests.writeOfLength("/huge", bytes - 1));
    });
    send(
        "PUT",
        "nodes/huge",
        "{\"data_base64\":\""
            + Base64.getEncoder().encodeToString(new byte[bytes]).replace('A', 'w')
            + "\"}");
    cluster.assertNoFaults();
  }

  /** The preview takes more than one batch of paths, and the revert several steps. */
  private void manyChildren() throws IOException {
    long good =
        change(session -> {
          session.require(Request.create("/many", CreateMode.PERSISTENT));
          write(
              session,
              CHILDREN,
              STEPS_OF_A_BATCH,
              i -> Request.create(child(i), CreateMode.PERSISTENT));
        });
    view("/many", CHILDREN + 1);
    change(session -> write(session, DELETED, STEPS_OF_A_BATCH, i -> Request.delete(child(i))));
    revert("/many", good, DELETED);
  }

  private void deepestSubtree() throws IOException {
    String top = "/" + "d".repeat(31);
    int depth = PATH_BYTES_MAX / top.length();
    long good =
        change(session ->
            write(
                session, depth, 50, i -> Request.create(top.repeat(i + 1), CreateMode.PERSISTENT)));
    view(top, depth);
    view(top.repeat(depth), 1);
    change(session -> write(session, depth, 50, i -> Request.delete(top.repeat(depth - i))));
    revert(top, good, depth);
    delete(top);
  }

  /** Each node has the largest ACL, and the data that is longest in JSON. */
  private void largestNodes() throws IOException {
    List<ACL> acl = new ArrayList<>();
    for (int i = 1; i < ACL_ENTRIES_MAX; i++) {
      acl.add(new ACL(Perms.ALL, new Id("digest", LONG_USER + ":%028d".formatted(i))));
    }
    acl.add(new ACL(Perms.CREATE | Perms.DELETE | Perms.WRITE, Ids.ANYONE_ID_UNSAFE));
    acl.set(0, new ACL(Perms.READ, new Id("ip", "127.0.0.1")));
    long good =
        change(session -> {
          session.require(Request.create("/large", CreateMode.PERSISTENT, new byte[0], acl));
          for (int i = 0; i < LARGE_NODES; i++) {
            String path = "/large/" + i;
            session.require(Request.create(path, CreateMode.PERSISTENT, new byte[0], acl));
            session.require(
                LargestTreeRequests.writeOfLength(path, LargestTreeRequests.FRAME_BYTES_MAX));
          }
        });
    view("/large/0", 1);
    change(session -> write(session, LARGE_NODES, 1, i -> Request.delete("/large/" + i)));
    view("/large", 1);
    revert("/large", good, LARGE_NODES);
    delete("/large");
  }

  /** The session gets no pings, so only a few requests may follow its last write. */
  private void mostEphemerals() throws IOException {
    change(session -> {
      session.require(Request.create("/e", CreateMode.PERSISTENT));
      Request create = Request.create("/e/", CreateMode.EPHEMERAL_SEQUENTIAL);
      write(session, EPHEMERALS_MAX, STEPS_OF_A_BATCH, _ -> create);
      String route = "sessions/0x" + Long.toHexString(session.id());
      assertEquals(EPHEMERALS_MAX, get("holders/e?limit=" + PAGE).get("count").asInt());
      assertEquals(PAGE, get(route + "?limit=" + PAGE).get("ephemerals").size());
      assertEquals(EPHEMERALS_MAX, send("DELETE", route, "").get("ephemeral_count").asInt());
    });
  }

  private void largestImport() throws IOException {
    String name = "i".repeat(900);
    String nodes =
        FullState.list(ImportBatch.NODES_MAX, i -> "{\"path\":\"/many/" + name + i + "\"}");
    String body = "{\"nodes\":[" + nodes + "]}";
    assertEquals(ImportBatch.NODES_MAX, send("POST", "compare", body).get("states").size());
    assertEquals(ImportBatch.NODES_MAX, send("POST", "import", body).get("written").asInt());
  }

  /** Returns the revision of the last write. */
  private long change(Writes writes) throws IOException {
    cluster.begin("changing the tree");
    try (RawSession session = RawSession.open(cluster.founder.zookeeperPort())) {
      writes.to(session);
      return session.lastZxid();
    }
  }

  private void view(String path, int nodes) throws IOException {
    String page = path + "?limit=" + PAGE;
    assertEquals(nodes, get("nodes" + page).get("nodes").asInt());
    assertEquals(nodes, get("sizes" + page + "&depth=16").get("nodes").asInt());
    get("holders" + page);
    get("changes" + page);
    get("changes" + page + "&subtree&order=newest");
  }

  private void revert(String path, long revision, int deleted) throws IOException {
    JsonNode preview = get("revert" + path + "?limit=" + PAGE + "&to=" + revision);
    assertEquals(deleted, preview.get("created").asInt());
    String body = "{\"to_revision\":" + revision + ",\"preview_revision\":%s,\"from\":\"%s\"}";
    int created = 0;
    for (String from = path; !from.isEmpty(); ) {
      JsonNode step = send("POST", "revert" + path, body.formatted(preview.get("revision"), from));
      created += step.get("created").asInt();
      from = step.path("next").asText();
    }
    assertEquals(deleted, created);
  }

  private void delete(String path) throws IOException {
    JsonNode preview = get("subtrees" + path + "?limit=" + PAGE);
    int deleted = 0;
    for (boolean more = true; more; ) {
      JsonNode step =
          send("DELETE", "subtrees" + path + "?preview_revision=" + preview.get("revision"), "");
      deleted += step.get("deleted").asInt();
      more = step.get("more").asBoolean();
    }
    assertEquals(preview.get("nodes").asInt(), deleted);
  }

  private JsonNode get(String route) throws IOException {
    return send("GET", route, "");
  }

  private JsonNode send(String method, String route, String body) throws IOException {
    String activity = method + " /v1/tree/" + route.substring(0, Math.min(route.length(), 80));
    cluster.begin(activity);
    Http.Answer answer =
        Http.send(
            method,
            cluster.founder.uri("/v1/tree/" + route),
            body,
            Duration.ofMillis(CheckedCluster.ANSWER_MILLIS),
            "Request-Timeout",
            "60s",
            "Lockstep-Digest",
            DIGESTS);
    assertEquals(200, answer.status(), () -> activity + ": " + answer);
    return answer.json();
  }
}
