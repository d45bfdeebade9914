package io.lockstep.zookeeper.session;

import static io.lockstep.zookeeper.session.TestClient.addWatch;
import static io.lockstep.zookeeper.session.TestClient.newNode;
import static io.lockstep.zookeeper.session.TestClient.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.fixture.TestTrio;
import io.lockstep.testing.Waiting;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Sessions at the followers of a cluster. */
class FailoverTest {
  @AutoClose private final TestTrio<TestNode> trio = TestTrio.withoutRoutes();

  @Test
  void writesWithAnUnknownOutcomeTakeEffectOnceAndKeepTheConnection() {
    TestLoop loop = new TestLoop(trio.follower);
    TestClient client = TestClient.open(loop);
    client.call(addWatch("/", true));
    // The leader commits the writes, but never reports their outcomes.
    Runnable resume = trio.leader.pauseApplying();
    try {
      client.send(newNode("/n-", 2), newNode("/n-", 2));
      Waiting.until(
          "the follower has both",
          () -> trio.follower.coordinator.view().tree().totals().nodes() == 6);
      trio.network.disconnect(trio.leader.id);
      assertEquals(
          List.of("CREATED /n-0000000000", "reply 2", "CREATED /n-0000000001", "reply 3"),
          client.summaries(4));
      assertEquals(List.of(), client.seen());
      assertEquals(6, trio.follower.coordinator.view().tree().totals().nodes());
    } finally {
      resume.run();
    }
  }

  @Test
  void sessionResumesAtAnotherNodeWhoseReadsAreCurrent() {
    TestClient first = TestClient.open(new TestLoop(trio.leader));
    TestClient writer = TestClient.open(first.loop);
    first.call(newNode("/mine", 1));
    TestClient second = first.resumeAt(new TestLoop(trio.follower));
    assertEquals(first.session, second.session);
    first.send(read(OpCode.EXISTS, "/mine", false));
    first.awaitClosed();

    Runnable resume = trio.follower.pauseApplying();
    try {
      writer.call(newNode("/new", 0));
      second.send(read(OpCode.EXISTS, "/new", false));
      second.loop.settle();
    } finally {
      resume.run();
    }
    assertEquals(0, second.next().error());
  }

  @Test
  void nodeThatHasLostItsLeaderRefusesAHandshakeAtOnce() {
    TestClient first = TestClient.open(new TestLoop(trio.leader));
    trio.network.disconnect(trio.follower.id);
    Waiting.until("the leader is lost", trio.follower.coordinator::hasLostLeader);
    TestLoop loop = new TestLoop(trio.follower);
    TestClient second = new TestClient(loop);
    second.hello(0, first.timeoutMillis, first.session, first.password);
    assertTrue(second.closed && loop.hasLogged("reaches no leader"), loop.log::toString);
  }
}
