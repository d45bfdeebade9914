package io.lockstep.zookeeper.session;

import static io.lockstep.zookeeper.session.TestClient.addWatch;
import static io.lockstep.zookeeper.session.TestClient.delete;
import static io.lockstep.zookeeper.session.TestClient.multi;
import static io.lockstep.zookeeper.session.TestClient.newNode;
import static io.lockstep.zookeeper.session.TestClient.read;
import static io.lockstep.zookeeper.session.TestClient.set;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.http.fixture.BulkWrites;
import io.lockstep.http.fixture.Compaction;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.TestUsers;
import io.lockstep.http.fixture.Waiting;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.session.TestClient.Call;
import io.lockstep.zookeeper.session.TestClient.Reply;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.SetACLRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Reads between the writes of one entry show the state at their place. */
class PassedReadsTest {
  private static final List<String> PATHS = List.of("/a", "/a", "/a/x", "/a/y", "/a/x/z", "/b");
  private static final Call GET = read(OpCode.GET_DATA, "/a", false);

  /** The offsets of {@code ctime} and of {@code version} from the end of a {@code Stat}. */
  private static final int TIMES_FROM_END = 52;

  private static final int VERSION_FROM_END = 36;

  @AutoClose private final HttpTestNode node = TestLoop.loneNode();
  private final TestLoop loop = new TestLoop(node);
  private final TestClient client = TestClient.open(loop);
  private final TestClient other = TestClient.open(loop);

  @Test
  void setsAndGetsInTurnShareEntries() {
    other.call(newNode("/a", 0));
    long index = node.coordinator.view().appliedIndex();
    client.send(setsAndGets(2_000));
    for (int i = 0; i < 2_000; i++) {
      long zxid = client.next().zxid();
      Reply get = client.next();
      assertEquals(i % 100, get.body().getInt());
      assertEquals(zxid, get.zxid());
    }
    assertTrue(node.coordinator.view().appliedIndex() - index < 40);
  }

  /** Another session writes between the submission and the entry, and again before the replies. */
  @Test
  void repliesEqualThoseOfRequestsThatAreSentOneByOne() {
    try (HttpTestNode second = TestLoop.loneNode()) {
      TestClient oneByOne = TestClient.open(new TestLoop(second));
      TestClient late = TestClient.open(new TestLoop(node));
      Random random = new Random(7);
      for (int round = 0; round < 60; round++) {
        List<Call> before = writes(random);
        List<Call> own = new ArrayList<>(List.of(set("/", 1)));
        for (int i = 0; i < 12; i++) {
          OpCode operation = random.nextBoolean() ? OpCode.GET_DATA : OpCode.EXISTS;
          own.add(random.nextBoolean() ? write(random) : read(operation, path(random), false));
        }
        own.add(write(random));
        List<Call> after = writes(random);

        Runnable resume = node.pauseApplying();
        try {
          late.send(before);
          client.send(own);
        } finally {
          resume.run();
        }
        before.forEach(_ -> late.next());
        after.forEach(late::call);

        before.forEach(oneByOne::call);
        for (Call call : own) {
          String expected = withoutTimes(oneByOne.call(call));
          assertEquals(expected, withoutTimes(client.next()), "round " + round + ": " + call);
        }
        after.forEach(oneByOne::call);
      }
    }
  }

  @Test
  void eventsStayBetweenTheRepliesOfTheirRevisions() {
    other.call(newNode("/a", 0));
    client.call(addWatch("/a", false));
    client.send(set("/a", 1), GET, set("/a", 2), GET, delete("/a"));
    String set = "DATA_CHANGED /a";
    assertEquals(
        List.of(set, "reply 2", "reply 3", set, "reply 4", "reply 5", "DELETED /a", "reply 6"),
        client.summaries(8));
  }

  @Test
  void watchOfAGetSeesTheNextWriteOfItsSession() {
    other.call(newNode("/a", 0));
    client.send(set("/a", 1), read(OpCode.GET_DATA, "/a", true), set("/a", 2));
    assertEquals(List.of("reply 1", "reply 2", "DATA_CHANGED /a", "reply 3"), client.summaries(4));
  }

  @Test
  void readsBehindTheEarlyEndOfAnEntryWaitForTheirWrites() {
    other.call(newNode("/a", 0));
    TestUsers users = new TestUsers(node);
    users.user("ann");
    String header = users.token("ann");
    byte[] login = ("ann:" + header.substring(header.lastIndexOf(' ') + 1)).getBytes(UTF_8);
    assertEquals(0, client.call(new Call(OpCode.AUTH, new AuthPacket(0, "digest", login))).error());
    long entries = entriesOfClient();

    // The entry of a user ends at a write that gets NoAuth.
    Call refused = set(ZnodePaths.CONFIG, 1);
    client.send(set("/a", 1), GET, refused, GET, set("/a", 2), GET, set("/a", 3));
    assertEquals(0, client.next().error());
    assertEquals(1, client.next().body().getInt());
    assertEquals(TreeError.NO_AUTH.code(), client.next().error());
    assertEquals(1, client.next().body().getInt());
    assertEquals(0, client.next().error());
    assertEquals(2, client.next().body().getInt());
    assertEquals(0, client.next().error());
    assertEquals(entries + 2, entriesOfClient());
  }

  @Test
  void getsOfANodeThatHasGrownWaitForAClientThatDoesNotRead() {
    other.call(newNode("/a", 0));
    int bytes = 300 << 10;
    Runnable resume = node.pauseApplying();
    try {
      other.send(set("/a", bytes));
      client.send(
          Collections.nCopies(50, List.of(set("/", 1), GET)).stream()
              .flatMap(List::stream)
              .toList());
    } finally {
      resume.run();
    }
    client.stalls = true;
    loop.until("a backlog", client.connection.outbox::isBacklogged);
    loop.settle();
    assertTrue(loop.parts.stats().outstanding.sum() >= 96);

    assertEquals(0, other.next().error());
    other.call(delete("/a"));
    client.resumeReading();
    for (int i = 0; i < 49; i++) {
      assertEquals(0, client.next().error());
      assertEquals(bytes, client.next().body().getInt());
    }
  }

  @Test
  void raisedRevisionBeforeTheRepliesKeepsTheReads() {
    other.call(newNode("/a", 0));
    client.send(set("/a", 1), GET, set("/a", 2));
    BulkWrites.apply(node, new Command.RaiseRevision(5_000));
    client.next();
    assertEquals(1, client.next().body().getInt());
  }

  @Test
  void shortHistoryKeepsWritesBehindReads() {
    other.call(newNode("/a", 0));
    Compaction.keepRevisions(node, 1);
    sendAndCompact();
    client.next();
    assertEquals(3, client.next().body().getInt());
  }

  @Test
  void lostHistoryClosesTheConnectionBeforeAnyReply() {
    other.call(newNode("/a", 0));
    client.send(set("/a", 1), GET, set("/a", 2));
    Compaction.keepRevisions(node, 1);
    Compaction.compactTo(node, node.coordinator.view().revision() - 1);
    client.awaitClosed();
    assertTrue(client.frames.isEmpty());
    assertTrue(loop.hasLogged("no longer has the nodes"));
  }

  /** Another session sets the node to 3 bytes, and a compaction follows, before any reply. */
  private void sendAndCompact() {
    client.send(set("/a", 1), GET, set("/a", 2));
    TreeWrite write = TreeWrite.of(new TreeStep.SetData("/a", Bytes.utf8("abc"), -1));
    long revision =
        BulkWrites.apply(node, new Command.WriteTree(other.session, 1, List.of(), List.of(write)));
    Waiting.until("the write is published", () -> node.coordinator.view().revision() >= revision);
    Compaction.compactTo(node, revision - 1);
  }

  private long entriesOfClient() {
    client.seen();
    return node.coordinator.view().tree().sessions().require(client.session).written().sequence();
  }

  private static List<Call> setsAndGets(int pairs) {
    return IntStream.range(0, pairs)
        .boxed()
        .flatMap(i -> Stream.of(set("/a", i % 100), GET))
        .toList();
  }

  private static String path(Random random) {
    return PATHS.get(random.nextInt(PATHS.size()));
  }

  private static List<Call> writes(Random random) {
    return Stream.generate(() -> write(random)).limit(1 + random.nextInt(4)).toList();
  }

  private static Call write(Random random) {
    String path = path(random);
    int rights = random.nextBoolean() ? AclEntry.ALL : AclEntry.ALL & ~AclEntry.READ;
    List<ACL> acl = List.of(new ACL(rights, ZooDefs.Ids.ANYONE_ID_UNSAFE));
    return switch (random.nextInt(8)) {
      case 0, 1 -> newNode(path, 0);
      case 2, 3 -> delete(path);
      case 4 -> new Call(OpCode.SET_ACL, new SetACLRequest(path, acl, -1));
      case 5 -> multi(OpCode.MULTI, List.of(newNode(path + "/m", 0), delete(path + "/m")));
      default -> set(path, random.nextInt(9));
    };
  }

  /** The two nodes differ in their wall clocks. Only a reply with a {@code Stat} is this long. */
  private static String withoutTimes(Reply reply) {
    byte[] body = new byte[reply.body().remaining()];
    reply.body().get(body);
    if (body.length > TIMES_FROM_END) {
      Arrays.fill(body, body.length - TIMES_FROM_END, body.length - VERSION_FROM_END, (byte) 0);
    }
    return reply.zxid() + " " + reply.error() + " " + HexFormat.of().formatHex(body);
  }
}
