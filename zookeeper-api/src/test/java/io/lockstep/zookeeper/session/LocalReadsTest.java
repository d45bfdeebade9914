package io.lockstep.zookeeper.session;

import static io.lockstep.zookeeper.session.TestClient.newNode;
import static io.lockstep.zookeeper.session.TestClient.read;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.fixture.TestTrio;
import io.lockstep.kv.command.TreeError;
import io.lockstep.testing.Waiting;
import io.lockstep.zookeeper.access.PortRules;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.SyncRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A session at a follower with {@code --zookeeper-local-reads}. */
class LocalReadsTest {
  private static final PortRules LOCAL =
      new PortRules(PortRules.DEFAULT.requestBytesMax(), PortRules.ClientAuth.NEED, true, null);

  @AutoClose private final TestTrio<TestNode> trio = TestTrio.withoutRoutes();
  private final TestClient writer = TestClient.open(new TestLoop(trio.leader));
  private final TestClient reader = TestClient.open(new TestLoop(trio.follower, LOCAL));

  @Test
  void readMissesTheWriteOfAnotherSessionUntilASync() {
    trio.follower.clock.stop();
    whileFollowerLags(() -> {
      writer.call(newNode("/new", 0));
      assertEquals(
          TreeError.NO_NODE.code(), reader.call(read(OpCode.EXISTS, "/new", true)).error());
      reader.send(
          new TestClient.Call(OpCode.SYNC, new SyncRequest("/")),
          read(OpCode.EXISTS, "/new", false));
    });
    assertEquals(List.of("CREATED /new", "reply 3"), reader.summaries(2));
    assertEquals(0, reader.next().error());
  }

  @Test
  void readWaitsForTheWriteOfItsOwnSession() {
    whileFollowerLags(() -> {
      reader.call(newNode("/new", 0));
      reader.send(read(OpCode.EXISTS, "/new", false));
    });
    assertEquals(0, reader.next().error());
  }

  @Test
  void resumedSessionSeesNoOlderStateThanBefore() {
    List<TestClient> resumed = new ArrayList<>();
    whileFollowerLags(() -> {
      writer.call(newNode("/new", 0));
      resumed.add(writer.resumeAt(reader.loop));
      resumed.getFirst().send(read(OpCode.EXISTS, "/new", false));
    });
    assertEquals(0, resumed.getFirst().next().error());
  }

  @Test
  void readAtANodeThatLagsForSecondsWaitsForACurrentState() {
    whileFollowerLags(() -> {
      writer.call(newNode("/new", 0));
      Waiting.until("the state is old", () -> !trio.follower.coordinator.local().within(5_000));
      reader.send(read(OpCode.EXISTS, "/new", false));
    });
    assertEquals(0, reader.next().error());
  }

  @Test
  void divergedNodeAnswersNoRead() {
    trio.follower.diverged = true;
    reader.send(read(OpCode.EXISTS, "/", false));
    reader.awaitClosed();
    assertEquals(0, reader.frames.size());
  }

  private void whileFollowerLags(Runnable steps) {
    assertEquals(List.of(), reader.seen());
    Runnable resume = trio.follower.pauseApplying();
    try {
      steps.run();
      reader.loop.settle();
    } finally {
      resume.run();
    }
  }
}
