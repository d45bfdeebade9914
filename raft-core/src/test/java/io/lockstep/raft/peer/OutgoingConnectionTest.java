package io.lockstep.raft.peer;

import static io.lockstep.raft.peer.Members.N1;
import static io.lockstep.raft.peer.Members.N2;
import static io.lockstep.raft.peer.Members.member;
import static io.lockstep.raft.peer.TestNode.get;
import static io.lockstep.raft.peer.TestNode.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.peer.Hello.Purpose;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A connection that closes before it is used, and one whose peer does not read. */
@OverSockets
class OutgoingConnectionTest {
  private static final Identity OWN = member(N1, 1, 2);

  private final Vertx vertx = Vertx.vertx();

  /** Vert.x closes a client, and its sockets, when the garbage collector finds it unused. */
  private final NetClient client = vertx.createNetClient();

  private final AtomicInteger downs = new AtomicInteger();

  @AfterEach
  void close() throws Exception {
    get(vertx.close());
  }

  /** Such a socket sends no close event, so the link would stay up for ever. */
  @Test
  void closingAnAlreadyClosedSocketEndsTheConnection() throws Exception {
    NetServer server =
        get(vertx.createNetServer().connectHandler(socket -> {}).listen(0, "127.0.0.1"));
    NetSocket socket = get(client.connect(server.actualPort(), "127.0.0.1"));
    Promise<Void> closed = Promise.promise();
    socket.closeHandler(ignored -> closed.complete());
    get(socket.close());
    get(closed.future());
    Context loop = vertx.getOrCreateContext();
    Promise<Integer> seen = Promise.promise();
    loop.runOnContext(turn -> {
      OutgoingConnection connection = connection(loop, socket);
      connection.begin();
      connection.close();
      connection.close();
      seen.complete(downs.get());
    });
    assertEquals(1, get(seen.future()), "told once, although it was given up twice");
  }

  @Test
  void aPeerThatDoesNotReadLimitsTheQueue() throws Exception {
    NetServer server =
        get(vertx.createNetServer().connectHandler(NetSocket::pause).listen(0, "127.0.0.1"));
    Context loop = vertx.getOrCreateContext();
    Promise<NetSocket> opened = Promise.promise();
    loop.runOnContext(turn -> client.connect(server.actualPort(), "127.0.0.1").onComplete(opened));
    OutgoingConnection connection = connection(loop, get(opened.future()));
    loop.runOnContext(turn -> connection.begin());
    Bytes payload = Bytes.wrap(new byte[100 << 10]);
    int taken = 0;
    while (connection.offer(payload)) {
      taken++;
    }
    long limit = PeerOptions.Limits.DEFAULT.outgoingBytesMax();
    assertTrue(taken * (100L << 10) > limit - (200 << 10), "what has not left is bounded");
    until(() -> unsent(loop, connection) > 200 << 10);
    for (int i = 0; i < 20; i++) {
      assertTrue(unsent(loop, connection) <= 512 << 10);
    }
  }

  @Test
  void smallMessagePassesLargeServiceMessages() throws Exception {
    try (ServerSocket server = RawPeer.listen(Ports.free())) {
      Context loop = vertx.getOrCreateContext();
      Promise<NetSocket> opened = Promise.promise();
      loop.runOnContext(
          turn -> client.connect(server.getLocalPort(), "127.0.0.1").onComplete(opened));
      OutgoingConnection connection = connection(loop, get(opened.future()));
      loop.runOnContext(turn -> {
        for (int i = 0; i < 20; i++) {
          connection.offer(Bytes.wrap(new byte[300_000]));
        }
        connection.offer(Bytes.utf8("renewed"));
      });
      try (Socket peer = server.accept()) {
        byte[] first = peer.getInputStream().readNBytes(400_000);
        assertTrue(new String(first, StandardCharsets.ISO_8859_1).contains("renewed"));
      }
    }
  }

  private static long unsent(Context loop, OutgoingConnection connection) {
    Promise<Long> bytes = Promise.promise();
    loop.runOnContext(turn -> bytes.complete(connection.unsentBytes()));
    return get(bytes.future());
  }

  private OutgoingConnection connection(Context loop, NetSocket socket) {
    PeerOptions options = TestNode.options(N1, TestNode.freePorts(N1, N2));
    PeerContext local = new PeerContext(vertx, options, OWN);
    Hello hello = PeerIntruderTest.hello(member(N2, 1, 2), N1, Purpose.LINK, 1);
    return new OutgoingConnection(
        local,
        loop,
        N2,
        new Dialer.Answer.Welcome(
            socket, new FrameReader(Hello.FRAME_BYTES_MAX), new FrameWriter(), hello),
        downs::incrementAndGet);
  }
}
