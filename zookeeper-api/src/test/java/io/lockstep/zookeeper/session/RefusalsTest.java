package io.lockstep.zookeeper.session;

import static io.lockstep.zookeeper.session.TestClient.multi;
import static io.lockstep.zookeeper.session.TestClient.newNode;
import static io.lockstep.zookeeper.session.TestClient.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.session.TestClient.Call;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bad frames, operations that Lockstep lacks, and nodes that serve no session. */
class RefusalsTest {
  @AutoClose private static final TestNode NODE = TestLoop.loneNode();

  private final TestLoop loop = new TestLoop(NODE);

  @ParameterizedTest
  @CsvSource({
    "false, 00000401, the limit is 1024",
    "false, 1603010200, TLS",
    "false, 000000020000, no handshake",
    "true, 00100000, the limit is 1048575",
    "true, ffffffff, a frame of -1 bytes",
    "true, 00000000, ends too early",
    "true, 0000000c00000001000000047fffffff, of the operation get_data",
    "true, 00000011000000010000000e0000000400ffffffff, a multi with the operation get_data"
  })
  void badFrameClosesOnlyItsConnection(boolean hasSession, String hex, String line) {
    TestClient other = TestClient.open(loop);
    TestClient client = hasSession ? TestClient.open(loop) : new TestClient(loop);
    for (byte one : HexFormat.of().parseHex(hex)) {
      client.connection.received(new byte[] {one});
    }
    assertTrue(client.closed && loop.hasLogged(line), loop.log::toString);
    assertEquals(List.of(), other.seen());
    assertEquals(1, loop.parts.stats().connections());
  }

  @ParameterizedTest
  @CsvSource({"999, 999, -6, true", "13, check, -6, true", "16, reconfig, -123, false"})
  void missingOperationGetsZooKeepersErrorAndALogLine(
      int code, String name, int error, boolean closes) {
    TestClient client = TestClient.open(loop);
    assertEquals(error, client.call(new Call(code, List.of())).error());
    assertEquals(closes, client.closed);
    assertTrue(loop.hasLogged("the operation " + name + ","));
  }

  @Test
  void saslGetsNoTokenAndTheSessionGoesOn() {
    TestClient client = TestClient.open(loop);
    TestClient.Reply reply = client.call(new Call(OpCode.SASL, new GetSASLRequest(new byte[0])));
    assertEquals(List.of(0, -1), List.of(reply.error(), reply.body().getInt()));
    assertEquals(List.of(), client.seen());
    assertTrue(loop.hasLogged("the operation sasl"));
  }

  @Test
  void identityAboveTheLimitFailsAndCloses() {
    TestClient client = TestClient.open(loop);
    for (int i = 2; i <= TreeLimits.IDENTITIES_MAX + 1; i++) {
      Call auth =
          new Call(OpCode.AUTH, new AuthPacket(0, "digest", Bytes.utf8("ann:" + i).toArray()));
      assertEquals(
          i > TreeLimits.IDENTITIES_MAX ? ErrorCodes.AUTH_FAILED : 0, client.call(auth).error());
    }
    assertTrue(client.closed);
  }

  @Test
  void requestsAboveALimitGetBadArguments() {
    TestClient client = TestClient.open(loop);
    int bad = TreeError.BAD_ARGUMENTS.code();
    String path = "/" + "a".repeat(TreeLimits.PATH_BYTES_MAX);
    assertEquals(bad, client.call(read(OpCode.EXISTS, path, true)).error());
    assertEquals(bad, client.call(TestClient.addWatch(path, true)).error());
    List<Call> reads =
        Collections.nCopies(TreeLimits.STEPS_MAX + 1, read(OpCode.GET_DATA, "/", true));
    assertEquals(bad, client.call(multi(OpCode.MULTI_READ, reads)).error());
    assertEquals(0, loop.parts.stats().watches());

    // Each invalid byte becomes three, so this path does not fit into an entry.
    Call large = newNode("a".repeat(900_000), 0);
    byte[] frame =
        TestClient.frame(List.of(new RequestHeader(9, large.code()), large.fields().getFirst()));
    Arrays.fill(frame, 16, 900_016, (byte) 0xff);
    client.connection.received(frame);
    assertEquals(bad, client.next().error());
  }

  @Test
  void missingHandshakeAndUnfinishedFrameTimeOut() {
    TestClient silent = new TestClient(loop);
    TestClient slow = TestClient.open(loop);
    slow.connection.received(new byte[] {0, 1, 0, 0, 0});
    loop.advance(9_999);
    assertFalse(silent.closed || slow.closed);
    loop.advance(1);
    assertTrue(silent.closed && slow.closed);
  }

  @Test
  void clientThatHasSeenALaterZxidGetsNoAnswer() {
    TestClient client = new TestClient(loop).hello(1L << 40, 4_000, 0, new byte[16]);
    client.awaitClosed();
    assertTrue(client.frames.isEmpty() && loop.hasLogged("has seen the zxid"));
  }

  @Test
  void nodeThatIsNotReadyServesNoSession() {
    NODE.recovery = RecoveryStatus.REPLAYING;
    try {
      new TestClient(loop).hello(0, 4_000, 0, new byte[16]).awaitClosed();
      assertTrue(loop.hasLogged("still applying"));
      assertEquals(List.of("imok", "null"), List.of(word("ruok"), word("isro")));
    } finally {
      NODE.recovery = null;
    }
  }

  @Test
  void nodeThatLoadsASnapshotSendsReadersAndNewClientsElsewhere() {
    TestClient reader = TestClient.open(loop);
    TestClient idle = TestClient.open(loop);
    Runnable endLoad = NODE.beginLoad();
    try {
      assertEquals("null", word("isro"));
      reader.send(read(OpCode.EXISTS, "/", false));
      reader.awaitClosed();
      new TestClient(loop).hello(0, 4_000, 0, new byte[16]).awaitClosed();
      assertTrue(loop.hasLogged("loading a snapshot"));
    } finally {
      endLoad.run();
    }
    assertEquals(0, idle.call(read(OpCode.EXISTS, "/", false)).error());
  }

  @Test
  void nodeThatHasFallenBehindSendsReadersAndNewClientsElsewhere() {
    TestClient reader = TestClient.open(loop);
    TestClient idle = TestClient.open(loop);
    NODE.behind = true;
    try {
      reader.send(read(OpCode.EXISTS, "/", false));
      reader.awaitClosed();
      new TestClient(loop).hello(0, 4_000, 0, new byte[16]).awaitClosed();
      assertTrue(loop.hasLogged("fallen behind"));
    } finally {
      NODE.behind = false;
    }
    assertEquals(0, idle.call(read(OpCode.EXISTS, "/", false)).error());
  }

  @Test
  void wordsReportTheNode() {
    TestClient.open(loop).call(read(OpCode.EXISTS, "/none", true));
    assertTrue(
        word("mntr")
            .lines()
            .toList()
            .containsAll(
                List.of(
                    "zk_server_state\tstandalone", "zk_watch_count\t1", "zk_packets_received\t1")));
    assertTrue(word("conf").contains("clientPort=2181\n"));
    assertTrue(word("envi").contains("\nzookeeper.version=3.9."));
    assertTrue(word("stat").contains("Connections: 2\n"));
    assertTrue(word("dump").contains("not in the whitelist"));
    assertEquals(1, loop.parts.stats().requests(OpCode.EXISTS));
  }

  private String word(String word) {
    TestClient client = new TestClient(loop);
    client.connection.received(Bytes.utf8(word + "\n").toArray());
    assertTrue(client.closed);
    return client.rawText();
  }
}
