package io.lockstep.zookeeper.session;

import static io.lockstep.zookeeper.session.TestClient.addWatch;
import static io.lockstep.zookeeper.session.TestClient.delete;
import static io.lockstep.zookeeper.session.TestClient.multi;
import static io.lockstep.zookeeper.session.TestClient.newNode;
import static io.lockstep.zookeeper.session.TestClient.read;
import static io.lockstep.zookeeper.session.TestClient.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.session.TestClient.Call;
import io.lockstep.zookeeper.session.TestClient.Reply;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.SetWatches2;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The order of requests, replies and events, and each kind of watch. */
class OrderTest {
  @AutoClose private final TestNode node = TestLoop.loneNode();
  private final TestLoop loop = new TestLoop(node);
  private final TestClient client = TestClient.open(loop);
  private final TestClient other = TestClient.open(loop);

  private void write(Call... calls) {
    Stream.of(calls).forEach(call -> assertEquals(0, other.call(call).error()));
  }

  @Test
  void stepsOfAMultiReadSetNoWatch() {
    List<Call> steps =
        List.of(read(OpCode.GET_DATA, "/", true), read(OpCode.GET_CHILDREN, "/", true));
    assertEquals(0, client.call(multi(OpCode.MULTI_READ, steps)).error());
    write(set("/", 1), newNode("/a", 0));
    assertEquals(List.of(), client.seen());
  }

  @Test
  void readSeesTheWritesBeforeItAndNoneBehindIt() {
    write(newNode("/a", 0));
    client.send(
        IntStream.range(0, 100)
            .boxed()
            .flatMap(i ->
                Stream.of(read(OpCode.GET_DATA, "/a", false), delete("/none"), set("/a", i + 1)))
            .toList());
    for (int i = 0; i < 100; i++) {
      assertEquals(i, client.next().body().getInt());
      assertEquals(TreeError.NO_NODE.code(), client.next().error());
      assertEquals(3 * i + 3, client.next().xid());
    }
  }

  @Test
  void consecutiveWritesShareEntriesAndTheRestOfAnEntryIsSubmittedAgain() {
    long index = node.coordinator.view().appliedIndex();
    client.send(Collections.nCopies(3_000, newNode("/n-", 2)));
    for (int i = 0; i < 3_000; i++) {
      assertEquals("/n-%010d".formatted(i), client.next().text());
    }
    assertTrue(node.coordinator.view().appliedIndex() - index < 30);

    // The state machine stops before the third, because an entry has at most 20,000 steps.
    Call checks =
        multi(
            OpCode.MULTI,
            Collections.nCopies(7_000, new Call(OpCode.CHECK, new CheckVersionRequest("/", -1))));
    client.send(Collections.nCopies(3, checks));
    assertEquals(List.of("reply 3001", "reply 3002", "reply 3003"), client.summaries(3));
  }

  @Test
  void eventsAndTheRepliesOfOneEntryComeInTheOrderOfTheirRevisions() {
    client.call(addWatch("/a", false));
    client.send(newNode("/a", 0), set("/a", 1), delete("/none"), delete("/a"));
    assertEquals(
        List.of(
            "CREATED /a",
            "reply 2",
            "DATA_CHANGED /a",
            "reply 3",
            "reply 4",
            "DELETED /a",
            "reply 5"),
        client.summaries(7));
  }

  @Test
  void eventComesBehindTheLongReplyThatHasSetItsWatch() {
    write(newNode("/a", 0), multi(OpCode.MULTI, Collections.nCopies(10_000, newNode("/a/n-", 2))));
    client.send(read(OpCode.GET_CHILDREN, "/a", true));
    loop.until("the watch is set", () -> loop.parts.stats().watches() == 1);
    assertTrue(client.frames.isEmpty());
    TreeWrite write = TreeWrite.of(new TreeStep.Delete("/a/n-0000009999", -1));
    BulkWrites.apply(node, new Command.WriteTree(other.session, 1, List.of(), List.of(write)));

    Reply children = client.next();
    assertEquals(10_000, children.body().getInt());
    assertEquals("n-0000009999", Stream.generate(children::text).limit(10_000).toList().getLast());
    assertEquals("CHILDREN_CHANGED /a", client.next().summary());
  }

  @Test
  void watchOfAReadFiresOnceAndOnlyExistsWatchesAMissingNode() {
    client.call(read(OpCode.EXISTS, "/a", true));
    client.call(read(OpCode.GET_DATA, "/b", true));
    client.call(read(OpCode.GET_CHILDREN, "/b", true));
    write(newNode("/a", 0), set("/a", 1), newNode("/b", 0), newNode("/b/c", 0));
    assertEquals(List.of("CREATED /a"), client.seen());

    client.call(read(OpCode.GET_DATA, "/a", true));
    client.call(read(OpCode.GET_CHILDREN2, "/a", true));
    client.call(read(OpCode.GET_CHILDREN, "/", true));
    write(delete("/a"), newNode("/a", 0));
    assertEquals(List.of("DELETED /a", "CHILDREN_CHANGED /"), client.seen());
    assertEquals(0, loop.parts.stats().watches());
  }

  @Test
  void lastingWatchesReportEachStepOnce() {
    write(newNode("/a", 0), newNode("/ab", 0));
    client.call(addWatch("/a", true));
    client.call(addWatch("/a/b", true));
    client.call(addWatch("/a/b", false));
    write(
        multi(
            OpCode.MULTI,
            List.of(
                newNode("/a/b", 0),
                newNode("/a/b/c", 0),
                set("/a/b/c", 1),
                set("/a", 1),
                set("/ab", 1))));
    assertEquals(
        List.of(
            "CREATED /a/b",
            "CREATED /a/b/c",
            "CHILDREN_CHANGED /a/b",
            "DATA_CHANGED /a/b/c",
            "DATA_CHANGED /a"),
        client.seen());
    client.call(addWatch("/", true));
    write(delete("/ab"));
    assertEquals(List.of("DELETED /ab"), client.seen());
  }

  @Test
  void removedWatchIsGoneAndOtherKindsStay() {
    client.call(addWatch("/a", false));
    client.call(read(OpCode.EXISTS, "/a", true));
    assertEquals(
        0, client.call(new Call(OpCode.REMOVE_WATCHES, new CheckWatchesRequest("/a", 4))).error());
    assertEquals(
        ErrorCodes.NO_WATCHER,
        client.call(new Call(OpCode.CHECK_WATCHES, new CheckWatchesRequest("/a", 4))).error());
    assertEquals(
        0, client.call(new Call(OpCode.CHECK_WATCHES, new CheckWatchesRequest("/a", 2))).error());
    write(newNode("/a", 0), delete("/a"));
    assertEquals(List.of("CREATED /a"), client.seen());
  }

  @Test
  void restoredWatchesFireByThePresentState() {
    write(newNode("/same", 0), newNode("/set", 0));
    long zxid = node.coordinator.view().revision();
    write(set("/set", 1), newNode("/new", 0));
    client.send(
        new Call(
            OpCode.SET_WATCHES2,
            new SetWatches2(
                zxid,
                List.of("/same", "/set", "/gone"),
                List.of("/new"),
                List.of("/"),
                List.of("/set"),
                List.of())));
    assertEquals(
        List.of(
            "DATA_CHANGED /set", "DELETED /gone", "CREATED /new", "CHILDREN_CHANGED /", "reply 1"),
        client.summaries(5));
    write(set("/same", 1), set("/set", 2));
    assertEquals(List.of("DATA_CHANGED /same", "DATA_CHANGED /set"), client.seen());
  }

  @Test
  void clientKeepsItsZxidAfterEachPartOfItsWatches() {
    write(newNode("/a", 0));
    long seen = node.coordinator.view().revision();
    write(set("/a", 1));
    assertEquals(seen, restoreMissing(seen, List.of("/short")));
    assertEquals(seen, restoreMissing(seen, Collections.nCopies(128, "/" + "n".repeat(1_023))));
    assertEquals(seen + 1, client.call(read(OpCode.EXISTS, "/a", false)).zxid());
  }

  private long restoreMissing(long zxid, List<String> paths) {
    SetWatches2 request = new SetWatches2(zxid, List.of(), paths, List.of(), List.of(), List.of());
    return client.call(new Call(OpCode.SET_WATCHES2, request)).zxid();
  }

  @Test
  void watchOmitsANodeUntilItsClientMayReadIt() {
    Call auth =
        new Call(OpCode.AUTH, new AuthPacket(0, "digest", Bytes.utf8("ann:word").toArray()));
    List<ACL> own = List.of(new ACL(AclEntry.ALL, new Id("auth", "")));
    client.call(addWatch("/a", false));
    write(auth, new Call(OpCode.CREATE, new CreateRequest("/a", null, own, 0)));
    assertEquals(List.of(), client.seen());
    client.call(auth);
    write(set("/a", 1));
    assertEquals(List.of("DATA_CHANGED /a"), client.seen());
  }

  @Test
  void compactionOfUndeliveredEventsClosesOnlyConnectionsWithWatches() {
    client.call(addWatch("/a", false));
    loop.settle();
    TreeWrite write = TreeWrite.of(new TreeStep.SetData("/", null, -1));
    long revision =
        BulkWrites.apply(
            node, new Command.WriteTree(other.session, 1, List.of(), List.of(write, write)));
    Compaction.keepRevisions(node, 1);
    Compaction.compactTo(node, revision - 1);
    client.awaitClosed();
    assertTrue(loop.hasLogged("no longer has the events"));
    write(newNode("/a", 0));
  }

  @Test
  void raisedRevisionKeepsAConnectionAndItsWatches() {
    client.call(read(OpCode.GET_DATA, "/", true));
    BulkWrites.apply(node, new Command.RaiseRevision(5_000));
    assertEquals(List.of(), client.seen());
    write(set("/", 1));
    Reply event = client.next();
    assertEquals("DATA_CHANGED /", event.summary());
    assertEquals(5_001, event.zxid());
  }

  @Test
  void undeliveredEventsAroundRaisesOfTheRevisionArriveInOrder() {
    write(newNode("/1", 0), newNode("/2", 0), newNode("/3", 0));
    client.call(addWatch("/", true));
    loop.settle();
    for (int i = 1; i <= 3; i++) {
      TreeWrite write = TreeWrite.of(new TreeStep.Delete("/" + i, -1));
      BulkWrites.apply(node, new Command.WriteTree(other.session, 1, List.of(), List.of(write)));
      BulkWrites.apply(node, new Command.RaiseRevision(5_000L * i));
    }
    assertEquals(List.of("DELETED /1", "DELETED /2", "DELETED /3"), client.seen());
  }

  @Test
  void clientWithAZxidFromBeforeARaiseRestoresItsWatches() {
    write(newNode("/same", 0), newNode("/set", 0));
    long zxid = node.coordinator.view().revision();
    write(set("/set", 1));
    BulkWrites.apply(node, new Command.RaiseRevision(5_000));
    TestClient again =
        new TestClient(loop)
            .hello(zxid, client.timeoutMillis, client.session, client.password)
            .awaitSession();
    List<String> none = List.of();
    again.send(
        new Call(
            OpCode.SET_WATCHES2,
            new SetWatches2(zxid, List.of("/same", "/set"), none, none, none, none)));
    assertEquals(List.of("DATA_CHANGED /set", "reply 1"), again.summaries(2));
    write(set("/same", 1));
    assertEquals(List.of("DATA_CHANGED /same"), again.seen());
  }
}
