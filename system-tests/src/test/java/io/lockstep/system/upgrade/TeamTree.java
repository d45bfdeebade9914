package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.zookeeper.RawSession;
import io.lockstep.system.zookeeper.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.SetACLRequest;
import org.jspecify.annotations.Nullable;

/**
 * The subtree of one user, with each kind of node, and with an open, a removed and a closed
 * session. Keys hold the ids and passwords of the sessions.
 */
final class TeamTree {
  static final int DAY_MILLIS = 86_400_000;

  private static final byte[] DATA = "data".getBytes(UTF_8);
  private static final int QUEUED = 12;

  private final Client administrator;
  private final String root;
  private final String user;

  TeamTree(Client administrator, String name, String user) {
    this.administrator = administrator;
    this.root = "/" + name;
    this.user = user;
  }

  /** Call before the start. Lets a node serve sessions that outlast any test. */
  static TestNodeProcess serveOn(TestNodeProcess node) {
    return node.withZooKeeper().argument("--zookeeper-timeout-max", "24h");
  }

  /** Returns the targets of the requests that read the state. */
  List<String> write(String token) throws IOException {
    try (RawSession session = open(token)) {
      writeNodes(session);
      revertAndImport(session);
      hold(session, "closed");
      session.require(Request.of(OpCode.closeSession));
    }
    try (RawSession session = open(token)) {
      hold(session, "removed");
      administrator.expect(
          200, "DELETE", "/v1/tree/sessions/0x" + Long.toHexString(session.id()), "");
    }
    try (RawSession session = open(token)) {
      hold(session, "open");
    }
    try (RawSession session = resume("open")) {
      logIn(session, token);
      // The session stores the outcome of its last write.
      session.require(Request.ofSteps(OpCode.multi, Collections.nCopies(QUEUED, enqueue())));
    }
    List<String> reads = new ArrayList<>();
    for (String name :
        List.of("", "/private", "/fixed", "/null", "/ttl", "/queue", "/reverted", "/imported")) {
      reads.add("/v1/tree/nodes" + root + name);
    }
    reads.add("/v1/tree/sizes" + root);
    reads.add("/v1/tree/holders" + root);
    reads.add("/v1/tree/changes" + root + "?subtree");
    reads.add("/v1/tree/sessions");
    return reads;
  }

  private void writeNodes(RawSession session) throws IOException {
    for (String name : List.of("", "/fixed", "/null", "/reverted")) {
      session.require(
          Request.create(root + name, CreateMode.PERSISTENT, DATA, Ids.OPEN_ACL_UNSAFE));
    }
    session.require(
        Request.create(root + "/private", CreateMode.PERSISTENT, DATA, Ids.CREATOR_ALL_ACL));
    session.require(
        Request.of(OpCode.setACL, new SetACLRequest(root + "/fixed", Ids.READ_ACL_UNSAFE, 0)));
    session.require(Request.setData(root + "/null", null, 0));
    session.require(Request.createWithTtl(root + "/ttl", DAY_MILLIS));
    session.require(Request.create(root + "/queue", CreateMode.CONTAINER));
  }

  private void revertAndImport(RawSession session) throws IOException {
    long deleted = session.require(Request.delete(root + "/reverted")).zxid();
    administrator.post(
        "/v1/tree/revert" + root,
        "{\"to_revision\":%d,\"preview_revision\":%d}".formatted(deleted - 1, deleted));
    administrator.post(
        "/v1/tree/import",
        """
        {"nodes":[{"path":"%s/imported","data":"data","czxid":2,"mzxid":3,"pzxid":4,"version":3,
          "ctime_ms":1700000000000,"mtime_ms":1700000001000,"children_created":7}]}
        """
            .formatted(root));
  }

  private void hold(RawSession session, String name) throws IOException {
    session.require(Request.create(root + "/" + name, CreateMode.EPHEMERAL));
    String secret = session.id() + " " + HexFormat.of().formatHex(session.password());
    administrator.expect(201, "PUT", "/v1/kv" + root + "/" + name, secret);
  }

  /** Uses the persistent nodes. Can be repeated. */
  void assertNodesWork(String token) throws IOException {
    try (RawSession session = open(token)) {
      for (String name : List.of("/private", "/reverted", "/imported")) {
        assertArrayEquals(DATA, dataOf(session, name), name);
      }
      assertNull(dataOf(session, "/null"));
      assertEquals(Code.NOAUTH, set(session, root + "/fixed", DATA));
      assertEquals(Code.NOAUTH, set(session, "/", DATA));
      assertEquals(Code.QUOTAEXCEEDED, set(session, root, new byte[64 << 10]));
      String item = session.require(enqueue()).body(Create2Response.class).getPath();
      assertTrue(Integer.parseInt(item.substring(item.lastIndexOf('-') + 1)) >= QUEUED, item);
      session.require(Request.of(OpCode.closeSession));
    }
  }

  /** Uses the sessions, which a restore ends. Can be repeated. */
  void assertSessionsWork(String token) throws IOException {
    try (RawSession session = resume("open")) {
      assertFalse(session.isExpired());
      logIn(session, token);
      Stat stat =
          session
              .require(Request.setData(root + "/open", DATA, Request.ANY_VERSION))
              .body(Stat.class);
      assertEquals(session.id(), stat.getEphemeralOwner());
      session.require(Request.exists(root + "/removed", false));
      assertEquals(Code.NONODE, set(session, root + "/closed", DATA));
    }
    for (String name : List.of("removed", "closed")) {
      try (RawSession session = resume(name)) {
        assertTrue(session.isExpired(), name);
      }
    }
  }

  private Request enqueue() {
    return Request.create(root + "/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL);
  }

  private byte @Nullable [] dataOf(RawSession session, String name) throws IOException {
    return session
        .require(Request.getData(root + name, false))
        .body(GetDataResponse.class)
        .getData();
  }

  private static Code set(RawSession session, String path, byte[] data) throws IOException {
    return session.call(Request.setData(path, data, Request.ANY_VERSION)).outcome();
  }

  private RawSession open(String token) throws IOException {
    RawSession session =
        RawSession.connect(administrator.zookeeperPort, 0, new byte[16], DAY_MILLIS);
    logIn(session, token);
    return session;
  }

  private void logIn(RawSession session, String token) throws IOException {
    session.require(Request.auth("digest", user + ":" + token));
  }

  private RawSession resume(String name) throws IOException {
    String[] secret =
        administrator
            .expect(200, "GET", "/v1/kv" + root + "/" + name, "")
            .text("value")
            .split(" ", -1);
    return RawSession.connect(
        administrator.zookeeperPort,
        Long.parseLong(secret[0]),
        HexFormat.of().parseHex(secret[1]),
        DAY_MILLIS);
  }
}
