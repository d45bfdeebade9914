package io.lockstep.system.server.overload;

import static io.lockstep.kv.command.TreeLimits.ACL_ENTRIES_MAX;
import static io.lockstep.kv.command.TreeLimits.EPHEMERALS_MAX;
import static io.lockstep.kv.command.TreeLimits.EPHEMERAL_CHARACTERS_MAX;
import static io.lockstep.kv.command.TreeLimits.IDENTITIES_MAX;
import static io.lockstep.kv.command.TreeLimits.ID_BYTES_MAX;
import static io.lockstep.kv.command.TreeLimits.PATH_BYTES_MAX;
import static io.lockstep.kv.command.TreeLimits.STEPS_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.zookeeper.Frame;
import io.lockstep.system.zookeeper.RawSession;
import io.lockstep.system.zookeeper.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetWatches;

/** The largest requests of ZooKeeper's protocol. A {@link CheckedCluster} judges their turns. */
final class LargestTreeRequests {
  /** The largest length that a frame may declare. */
  static final int FRAME_BYTES_MAX = (1 << 20) - 1;

  static final int CHILDREN = 100_000;
  static final int STEPS_OF_A_BATCH = 2_000;

  private static final int WATCHERS = 10;
  private static final Request BARRIER = Request.exists("/", false);

  private final CheckedCluster cluster;
  private final int port;

  private interface Conversation {
    void with(RawSession session) throws Exception;
  }

  LargestTreeRequests(CheckedCluster cluster) {
    this.cluster = cluster;
    port = cluster.founder.zookeeperPort();
  }

  void sendAll() throws Exception {
    run("the largest frame", this::largestFrame);
    run("the longest paths", this::longestPaths);
    run("the largest multi", this::largestMulti);
    run("the largest ACLs and the most identities", this::largestAcls);
    run("100,000 children", this::manyChildren);
    run("the largest multiRead", this::largestMultiRead);
    run("1,000,000 watches", this::manyWatches);
    run("the end of a session with the most ephemeral nodes", this::mostEphemerals);
    cluster.assertNoFaults();
  }

  private void run(String activity, Conversation conversation) throws Exception {
    cluster.begin(activity);
    long start = System.nanoTime();
    try (RawSession session = RawSession.open(port)) {
      conversation.with(session);
    } catch (IOException | AssertionError e) {
      throw new AssertionError(activity + ": " + e + "\n" + cluster.local.logs(), e);
    }
    System.out.println(activity + ": " + (System.nanoTime() - start) / 1_000_000 + " ms");
  }

  /** A write whose frame declares this length. */
  static Request writeOfLength(String path, int length) throws IOException {
    int empty = Request.setData(path, new byte[0], -1).toBytes(1).length - Integer.BYTES;
    return Request.setData(path, new byte[length - empty], Request.ANY_VERSION);
  }

  private void largestFrame(RawSession session) throws IOException {
    session.require(Request.create("/large", CreateMode.PERSISTENT));
    Stat stat = session.call(writeOfLength("/large", FRAME_BYTES_MAX)).body(Stat.class);
    GetDataResponse read =
        session.call(Request.getData("/large", false)).body(GetDataResponse.class);
    assertEquals(stat.getDataLength(), read.getData().length);
    session.sendBytes(ByteBuffer.allocate(Integer.BYTES).putInt(FRAME_BYTES_MAX + 1).array());
    assertEquals(Optional.empty(), session.receiveUnlessClosed());
  }

  private void longestPaths(RawSession session) throws IOException {
    String longest = "/" + "p".repeat(PATH_BYTES_MAX - 1);
    session.require(Request.create(longest, CreateMode.PERSISTENT));
    session.require(Request.getData(longest, true));
    for (String path : List.of(longest + "p", "/p".repeat(FRAME_BYTES_MAX / 2 - 100))) {
      assertEquals(
          Code.BADARGUMENTS, session.call(Request.create(path, CreateMode.EPHEMERAL)).error());
      assertNotEquals(Code.OK, session.call(Request.exists(path, true)).error());
    }
    // Each ancestor of a deep node can have a recursive watch.
    String top = "/deep-one";
    session.require(Request.addWatch(top, AddWatchMode.PERSISTENT_RECURSIVE));
    int depth = PATH_BYTES_MAX / top.length();
    int perBatch = FRAME_BYTES_MAX / (PATH_BYTES_MAX + 100);
    IntFunction<Request> create = i -> Request.create(top.repeat(i + 1), CreateMode.PERSISTENT);
    assertEquals(depth, write(session, depth, perBatch, create));
    Request touch = Request.setData(top.repeat(depth), null, Request.ANY_VERSION);
    assertEquals(10 * perBatch, write(session, 10 * perBatch, perBatch, _ -> touch));
    assertEquals(depth - 1, descendants(session, top));
  }

  private void largestMulti(RawSession session) throws IOException {
    session.require(Request.create("/m", CreateMode.PERSISTENT));
    session.require(Request.addWatch("/m", AddWatchMode.PERSISTENT));
    Request set = Request.setData("/m", null, Request.ANY_VERSION);
    assertEquals(STEPS_MAX, write(session, STEPS_MAX, STEPS_MAX, _ -> set));
    Request create = Request.create("/m/", CreateMode.PERSISTENT_SEQUENTIAL);
    int fitting = Math.min(STEPS_MAX, FRAME_BYTES_MAX / create.toBytes(1).length - 1);
    assertEquals(fitting, write(session, fitting, fitting, _ -> create));
    Request tooMany = Request.ofSteps(OpCode.multi, Collections.nCopies(STEPS_MAX + 1, set));
    assertEquals(Code.BADARGUMENTS, session.call(tooMany).outcome());
  }

  /** Only the last entry of the ACL matches, and all ids differ only at their ends. */
  private void largestAcls(RawSession session) throws IOException {
    String user = "u".repeat(ID_BYTES_MAX - 40);
    for (int i = 1; i < IDENTITIES_MAX; i++) { // The address is an identity too.
      session.require(Request.auth("digest", user + ":" + i));
    }
    List<ACL> acl = new ArrayList<>();
    for (int i = 1; i < ACL_ENTRIES_MAX; i++) {
      acl.add(new ACL(Perms.ALL, new Id("digest", user + ":%028d".formatted(i))));
    }
    acl.add(new ACL(Perms.ALL, Ids.ANYONE_ID_UNSAFE));
    session.require(Request.create("/acl", CreateMode.PERSISTENT, new byte[0], acl));
    Frame read = session.call(Request.of(OpCode.getACL, new GetACLRequest("/acl")));
    assertEquals(acl, read.body(GetACLResponse.class).getAcl());
    session.require(Request.addWatch("/acl", AddWatchMode.PERSISTENT));
    Request set = Request.setData("/acl", null, Request.ANY_VERSION);
    Request expanding =
        Request.create("/acl/", CreateMode.PERSISTENT_SEQUENTIAL, new byte[0], Ids.CREATOR_ALL_ACL);
    for (Request step : List.of(set, expanding)) {
      for (int steps : List.of(10, 1_000, 15_000)) {
        Frame reply = session.call(Request.ofSteps(OpCode.multi, Collections.nCopies(steps, step)));
        assertTrue(reply.outcome() == Code.OK || (steps > 10 && isRefused(reply)), "" + steps);
      }
    }
    acl.add(new ACL(Perms.READ, new Id("ip", "10.0.0.1")));
    Request tooLong = Request.of(OpCode.setACL, new SetACLRequest("/acl", acl, -1));
    assertEquals(Code.INVALIDACL, session.call(tooLong).error());
    session.require(steps(OpCode.multiRead, 0, 100, _ -> Request.getData("/acl", false)));
    try (RawSession again = session.resume(port)) {
      for (int i = 1; i < IDENTITIES_MAX; i++) {
        again.require(Request.auth("digest", user + ":" + i));
      }
      assertEquals(Code.AUTHFAILED, again.call(Request.auth("digest", "one:more")).error());
    }
  }

  private void manyChildren(RawSession session) throws IOException {
    session.require(Request.create("/many", CreateMode.PERSISTENT));
    write(
        session, CHILDREN, STEPS_OF_A_BATCH, i -> Request.create(child(i), CreateMode.PERSISTENT));
    Request withStat = Request.of(OpCode.getChildren2, new GetChildren2Request("/many", true));
    for (Frame reply : session.exchange(Collections.nCopies(5, withStat))) {
      assertEquals(CHILDREN, reply.body(GetChildren2Response.class).getChildren().size());
    }
    assertEquals(CHILDREN, descendants(session, "/many"));
  }

  private void largestMultiRead(RawSession session) throws IOException {
    Frame reply =
        session.require(
            steps(OpCode.multiRead, 0, STEPS_MAX, i -> Request.getData(child(i), false)));
    assertEquals(STEPS_MAX, reply.all(GetDataResponse.class).size());
    for (Request step :
        List.of(Request.getData("/large", false), Request.getChildren("/many", false))) {
      try (RawSession own = RawSession.open(port)) {
        assertTrue(sendRepeatedReads(own, step), "gigabytes in one reply");
      }
    }
  }

  /** Returns whether the node has refused a {@code multiRead} with the most copies of a step. */
  private static boolean sendRepeatedReads(RawSession session, Request step) throws IOException {
    session.send(Request.ofSteps(OpCode.multiRead, Collections.nCopies(STEPS_MAX, step)));
    return session.receiveUnlessClosed().map(LargestTreeRequests::isRefused).orElse(true);
  }

  private static boolean isRefused(Frame reply) {
    return reply.outcome() == Code.BADARGUMENTS || reply.error() == Code.MARSHALLINGERROR;
  }

  /** Sets the watches twice: changes fire the first million, and closes drop the second. */
  private void manyWatches(RawSession writer) throws Exception {
    List<RawSession> watchers = new ArrayList<>();
    try {
      while (watchers.size() < WATCHERS) {
        watchers.add(RawSession.open(port));
      }
      watchChildren(watchers, writer);
      for (int from = 0; from < CHILDREN; from += STEPS_OF_A_BATCH) {
        int to = from + STEPS_OF_A_BATCH;
        writer.require(steps(OpCode.multi, from, to, i -> Request.setData(child(i), null, 0)));
        for (RawSession watcher : watchers) {
          assertEquals(STEPS_OF_A_BATCH + 1, watcher.exchange(List.of(BARRIER)).size());
        }
      }
      watchChildren(watchers, writer);
      for (RawSession watcher : watchers) {
        watcher.require(Request.of(OpCode.closeSession));
      }
    } finally {
      for (RawSession watcher : watchers) {
        watcher.close();
      }
    }
  }

  /** Each watcher watches each child, with the largest requests. The reads keep all alive. */
  private static void watchChildren(List<RawSession> watchers, RawSession writer)
      throws IOException {
    int perFrame = FRAME_BYTES_MAX / (Integer.BYTES + child(0).length()) - 10;
    List<String> paths = IntStream.range(0, CHILDREN).mapToObj(i -> child(i)).toList();
    for (RawSession watcher : watchers) {
      long zxid = writer.require(BARRIER).zxid();
      for (int from = 0; from < CHILDREN; from += perFrame) {
        List<String> part = paths.subList(from, Math.min(CHILDREN, from + perFrame));
        watcher.require(
            Request.of(OpCode.setWatches, new SetWatches(zxid, part, List.of(), List.of())));
      }
      for (RawSession each : watchers) {
        each.require(BARRIER);
      }
    }
  }

  private void mostEphemerals(RawSession owner) throws IOException {
    owner.require(Request.create("/e", CreateMode.PERSISTENT));
    String prefix = "/e/" + "e".repeat(EPHEMERAL_CHARACTERS_MAX / EPHEMERALS_MAX - 13);
    Request create = Request.create(prefix, CreateMode.EPHEMERAL_SEQUENTIAL);
    write(owner, EPHEMERALS_MAX, STEPS_OF_A_BATCH, _ -> create);
    assertEquals(Code.QUOTAEXCEEDED, owner.call(create).error());
    Frame listed = owner.call(Request.of(OpCode.getEphemerals, new GetEphemeralsRequest("/")));
    assertEquals(EPHEMERALS_MAX, listed.body(GetEphemeralsResponse.class).getEphemerals().size());
    try (RawSession watcher = RawSession.open(port)) {
      watcher.require(Request.addWatch("/e", AddWatchMode.PERSISTENT_RECURSIVE));
      owner.require(Request.of(OpCode.closeSession));
      assertEquals(EPHEMERALS_MAX + 1, watcher.exchange(List.of(BARRIER)).size());
      assertEquals(0, descendants(watcher, "/e"));
    }
  }

  /** Applies steps in batches. Returns the number of events that the session has received. */
  static int write(RawSession session, int count, int perBatch, IntFunction<Request> step)
      throws IOException {
    int events = 0;
    for (int from = 0; from < count; from += perBatch) {
      Request batch = steps(OpCode.multi, from, Math.min(count, from + perBatch), step);
      List<Frame> frames = session.exchange(List.of(batch));
      assertEquals(Code.OK, frames.getLast().outcome(), "the steps from " + from);
      events += frames.size() - 1;
    }
    return events;
  }

  private static Request steps(int type, int from, int to, IntFunction<Request> step) {
    return Request.ofSteps(type, IntStream.range(from, to).mapToObj(step).toList());
  }

  private static int descendants(RawSession session, String path) throws IOException {
    return session
        .call(Request.of(OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(path)))
        .body(GetAllChildrenNumberResponse.class)
        .getTotalNumber();
  }

  static String child(int number) {
    return "/many/" + (1_000_000 + number);
  }
}
