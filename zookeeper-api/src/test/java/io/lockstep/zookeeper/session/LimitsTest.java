package io.lockstep.zookeeper.session;

import static io.lockstep.zookeeper.session.TestClient.addWatch;
import static io.lockstep.zookeeper.session.TestClient.multi;
import static io.lockstep.zookeeper.session.TestClient.newNode;
import static io.lockstep.zookeeper.session.TestClient.read;
import static io.lockstep.zookeeper.session.TestClient.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.kv.command.TreeError;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.zookeeper.session.TestClient.Call;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SyncRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Back-pressure, the limits on memory, and large work in steps. */
class LimitsTest {
  @AutoClose private final TestNode node = TestLoop.loneNode();

  private static List<String> paths(String prefix, int from, int count) {
    return IntStream.range(from, from + count).mapToObj(i -> prefix + (1_000_000 + i)).toList();
  }

  private static void createAll(TestClient client, String prefix, int count, int flags) {
    for (int from = 0; from < count; from += 10_000) {
      client.call(
          multi(
              OpCode.MULTI,
              paths(prefix, from, 10_000).stream().map(path -> newNode(path, flags)).toList()));
    }
  }

  private static Call restore(List<String> existing, List<String> missing) {
    return new Call(
        OpCode.SET_WATCHES, new SetWatches(Long.MAX_VALUE, existing, missing, List.of()));
  }

  @Test
  void clientThatDoesNotReadIsNotReadAndThenGetsAllReplies() {
    TestLoop loop = new TestLoop(node);
    TestClient client = TestClient.open(loop);
    client.call(set("/", 1_000));
    client.stalls = true;
    client.send(Collections.nCopies(5_000, read(OpCode.GET_DATA, "/", false)));
    loop.until("the replies wait", () -> loop.parts.unsent().count() > 256 << 10);
    loop.settle();
    assertFalse(client.reading);
    assertEquals(RequestQueue.REQUESTS_MAX, loop.parts.stats().outstanding());
    assertTrue(loop.parts.unsent().count() < 512 << 10);

    client.resumeReading();
    assertEquals("reply 5001", client.summaries(5_000).getLast());
    assertTrue(client.reading);
    assertEquals(0, loop.parts.unsent().count());
  }

  @Test
  void closeReturnsAllMemory() {
    TestLoop loop = new TestLoop(node, 16 << 20, 16 << 20);
    TestClient client = TestClient.open(loop);
    client.call(set("/", 500_000));
    client.stalls = true;
    client.send(read(OpCode.GET_DATA, "/", true), set("/", 500_000));
    loop.until("the reply waits", () -> loop.parts.unsent().count() > 0);
    assertFalse(loop.parts.memory().resizeRequests(0, 1 << 30));
    client.connection.close();
    assertEquals(0, loop.parts.unsent().count() + loop.parts.stats().outstanding());
    assertTrue(loop.parts.memory().resizeRequests(0, 1 << 30));
    assertTrue(loop.parts.memory().resizeTreeWatches(32 << 20));
  }

  @Test
  void unreadEventsCloseTheirConnectionWhenMemoryIsUsedUp() {
    TestLoop loop = new TestLoop(node, 16 << 20, 256 << 10);
    TestClient client = TestClient.open(loop);
    TestClient other = TestClient.open(loop);
    client.call(addWatch("/", true));
    client.stalls = true;
    createAll(other, "/n", 10_000, 0);
    client.awaitClosed();
    assertTrue(loop.hasLogged("no memory for more"));
    assertEquals(List.of(), other.seen());
  }

  @Test
  void stalledClientMakesRoomForTheLargeReplyOfAnother() {
    TestLoop loop = new TestLoop(node, 16 << 20, 400_000);
    TestClient stalled = TestClient.open(loop);
    TestClient other = TestClient.open(loop);
    other.call(set("/", 500_000));
    stalled.stalls = true;
    stalled.send(read(OpCode.GET_DATA, "/", false));
    loop.until("the reply waits", () -> loop.parts.unsent().count() > 0);
    other.send(read(OpCode.GET_DATA, "/", false));
    loop.advance(1_001);
    assertTrue(stalled.closed);
    loop.advance(50);
    assertEquals(500_000, other.next().body().getInt());
  }

  @Test
  void watchAboveTheLimitIsRefusedAndARestoreCloses() {
    TestLoop loop = new TestLoop(node, WatchTable.WATCH_BYTES + WatchTable.PATH_BYTES + 4, 1 << 20);
    TestClient client = TestClient.open(loop);
    assertEquals(0, client.call(addWatch("/a", false)).error());
    assertEquals(0, client.call(addWatch("/b", false)).error());
    assertEquals(
        TreeError.QUOTA_EXCEEDED.code(), client.call(read(OpCode.EXISTS, "/c", true)).error());
    client.send(restore(List.of(), List.of("/c")));
    client.awaitClosed();
    assertTrue(loop.hasLogged("no memory for more watches"));
  }

  @Test
  void replyAboveTheLimitBecomesAnError() {
    TestClient client = TestClient.open(new TestLoop(node));
    client.call(set("/", 1_000_000));
    Call reads =
        multi(OpCode.MULTI_READ, Collections.nCopies(34, read(OpCode.GET_DATA, "/", false)));
    assertEquals(ErrorCodes.MARSHALLING, client.call(reads).error());
    assertEquals(List.of(), client.seen());
  }

  @Test
  @InGroup(Group.ZOOKEEPER)
  void millionWatchesOfDifferentPathsFitAndEndInSteps() {
    TestLoop loop = new TestLoop(node);
    TestClient client = TestClient.open(loop);
    for (int from = 0; from < 1_000_000; from += 50_000) {
      client.call(restore(List.of(), paths("/w", from, 50_000)));
    }
    assertEquals(1_000_000, loop.parts.stats().watches());
    loop.execute(client.connection::close);
    loop.until("all watches are removed", () -> loop.parts.stats().watches() == 0);
    assertTrue(
        loop.watchesInOneTask < 50_000, () -> "watches in one task: " + loop.watchesInOneTask);
  }

  @Test
  @InGroup(Group.ZOOKEEPER)
  void endOfASessionFiresAMillionWatchesInSteps() {
    TestLoop loop = new TestLoop(node);
    TestClient owner = TestClient.open(loop);
    createAll(owner, "/e", 50_000, 1);
    createAll(owner, "/p", 50_000, 0);
    List<TestClient> clients = Stream.generate(() -> TestClient.open(loop)).limit(20).toList();
    Call watchAll = restore(paths("/e", 0, 50_000), List.of());
    for (TestClient client : clients) {
      client.dropsEvents = true;
      client.call(watchAll);
    }
    List<TestClient> readers = clients.subList(0, 2);
    readers.forEach(reader -> reader.send(read(OpCode.GET_CHILDREN, "/", false)));
    readers.forEach(reader -> assertEquals(100_001, reader.next().body().getInt()));
    assertEquals(
        50_000, owner.call(new Call(OpCode.GET_EPHEMERALS, new SyncRequest("/e"))).body().getInt());

    owner.call(new Call(OpCode.CLOSE_SESSION));
    for (TestClient client : clients) {
      client.seen();
      assertEquals(50_000, client.events);
    }
    assertTrue(
        loop.watchesInOneTask < 50_000, () -> "watches in one task: " + loop.watchesInOneTask);
  }
}
