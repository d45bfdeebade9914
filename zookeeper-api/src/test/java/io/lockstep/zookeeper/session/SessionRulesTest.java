package io.lockstep.zookeeper.session;

import static io.lockstep.zookeeper.session.TestClient.addWatch;
import static io.lockstep.zookeeper.session.TestClient.newNode;
import static io.lockstep.zookeeper.session.TestClient.read;
import static io.lockstep.zookeeper.session.TestClient.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.TreeError;
import io.lockstep.zookeeper.session.TestClient.Call;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * The rules of ADR 42. With a timeout of 300 s, the margin is 1 s and a renewal lasts 303 s. The
 * node writes for 102 s after it, and closes the connection after 203 s if the next one is open.
 */
class SessionRulesTest {
  private static final int TIMEOUT = 300_000;

  @AutoClose private final TestNode node = TestLoop.loneNode();
  private final TestLoop loop = new TestLoop(node);
  private final TestClient client = TestClient.open(loop, TIMEOUT);

  @Test
  void onlyAFrameBeyondTheMarginRenewsAndItsPingWaitsForTheCommit() {
    Runnable resume = node.pauseApplying();
    try {
      loop.advance(1_000);
      client.ping();
      assertEquals(TestClient.PING, client.next().xid());
      loop.advance(50_000);
      client.ping();
      loop.settle();
      assertTrue(client.frames.isEmpty());
    } finally {
      resume.run();
    }
    assertEquals(TestClient.PING, client.next().xid());
  }

  @Test
  void eventWaitsForARenewalWhenTooLittleIsLeft() {
    TestClient other = TestClient.open(loop);
    client.call(addWatch("/", false));
    loop.advance(101_999);
    other.call(set("/", 1));
    assertEquals("DATA_CHANGED /", client.next().summary());
    loop.advance(1);
    other.call(set("/", 2));
    loop.until("the event waits", () -> loop.parts.unsent().count() > 0);
    loop.settle();
    assertTrue(client.frames.isEmpty());
    client.ping();
    assertEquals(List.of("DATA_CHANGED /", "reply -2"), client.summaries(2));
  }

  @Test
  void renewalCountsFromItsSubmission() {
    loop.advance(2_000);
    Runnable resume = node.pauseApplying();
    client.ping();
    loop.advance(5_000);
    resume.run();
    client.next();
    loop.advance(302_000 - 5_000 - 1);
    assertFalse(client.closed);
    loop.advance(1);
    assertTrue(client.closed && loop.hasLogged("has sent nothing for its timeout"));
  }

  @Test
  void openRenewalClosesTheConnectionWhenAThirdIsLeft() {
    Runnable resume = node.pauseApplying();
    try {
      loop.advance(100_000);
      client.ping();
      loop.advance(102_999);
      assertFalse(client.closed);
      loop.advance(1);
      assertTrue(client.closed && client.frames.isEmpty() && loop.hasLogged("no majority"));
    } finally {
      resume.run();
    }
  }

  @Test
  void bytesInAFullSocketAreDroppedWhenTooLittleIsLeft() {
    client.stalls = true;
    client.call(newNode("/a", 0));
    loop.advance(101_999);
    assertFalse(client.closed);
    loop.advance(1);
    assertTrue(client.closed && loop.hasLogged("does not read"));
  }

  @Test
  void pingOvertakesWritesThatWait() {
    Runnable resume = node.pauseApplying();
    try {
      client.send(newNode("/a", 0));
      client.ping();
      assertEquals(TestClient.PING, client.next().xid());
    } finally {
      resume.run();
    }
    assertEquals(1, client.next().xid());
  }

  @Test
  void connectionThatIsNotReadKeepsItsSessionAndHearsFromTheNode() {
    TestLoop tight = new TestLoop(node, 1 << 20, 1 << 20);
    TestClient waiting = TestClient.open(tight, TIMEOUT);
    assertTrue(tight.parts.memory().resizeRequests(0, 2 << 20));
    waiting.send(set("/", 100_000));
    assertFalse(waiting.reading);
    for (int i = 0; i < 4; i++) {
      tight.advance(TIMEOUT / 2);
      assertEquals(TestClient.PING, waiting.next().xid());
    }
    tight.parts.memory().resizeRequests(2 << 20, 0);
    tight.advance(50);
    assertEquals(1, waiting.next().xid());
    assertTrue(waiting.reading);
  }

  @Test
  void laterConnectionTakesTheSessionAndAWrongPasswordChangesNothing() {
    client.call(newNode("/mine", 1));
    TestClient thief =
        new TestClient(loop).hello(0, TIMEOUT, client.session, new byte[16]).awaitSession();
    assertEquals(0, thief.timeoutMillis);
    thief.awaitClosed();
    assertEquals(0, client.call(read(OpCode.EXISTS, "/mine", false)).error());

    TestClient later = client.resumeAt(loop);
    client.send(new Call(OpCode.CLOSE_SESSION));
    client.awaitClosed();
    assertTrue(client.frames.isEmpty());
    assertEquals(0, later.call(read(OpCode.EXISTS, "/mine", false)).error());
    assertEquals(0, later.call(new Call(OpCode.CLOSE_SESSION)).error());
    later.awaitClosed();
    assertNull(node.coordinator.view().tree().node("/mine"));
    assertEquals(0, later.resumeAt(loop).timeoutMillis);
  }

  @Test
  void timeoutIsBounded() {
    assertEquals(4_000, TestClient.open(loop, -5).timeoutMillis);
    assertEquals(600_000, TestClient.open(loop, Integer.MAX_VALUE).timeoutMillis);
  }

  @Test
  void enforcedPermissionsReachASessionThatIsOpen() {
    client.call(newNode("/a", 0));
    BulkWrites.apply(node, new Command.ChangeAccess(0, new AccessChange.SetMode(AuthMode.ENFORCE)));
    assertEquals(TreeError.NO_AUTH.code(), client.call(read(OpCode.GET_DATA, "/a", false)).error());
    assertEquals(TreeError.NO_AUTH.code(), client.call(set("/a", 1)).error());
  }

  @Test
  void stopAnswersTheSubmittedWriteAndBeginsNoOther() {
    client.send(newNode("/a", 0), read(OpCode.EXISTS, "/a", false), newNode("/b", 0));
    loop.sessions.stop();
    client.awaitClosed();
    assertEquals(List.of("reply 1"), client.summaries(client.frames.size()));
    assertNull(node.coordinator.view().tree().node("/b"));
    assertTrue(loop.sessions.isEmpty());
  }
}
