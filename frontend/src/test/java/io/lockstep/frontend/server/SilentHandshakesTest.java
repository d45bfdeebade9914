package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.raft.tls.TlsEngine;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import io.vertx.core.Vertx;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that fall silent in their handshake, beside a good client of the same address. */
class SilentHandshakesTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final SSLSocketFactory SOCKETS =
      TestCertificates.sockets(TestCertificates.PROD.user(), VERTX);

  /** The header of a record, without its 512 bytes. */
  private static final byte[] HEADER = {0x16, 3, 1, 2, 0};

  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @AfterAll
  static void stop() {
    var _ = VERTX.close();
  }

  /** No time limit ends a handshake, so a place that a silent client held would never be free. */
  private static HttpOptions options(TlsEngine engine) {
    HttpOptions.Times patient =
        RecordCopy.of(HttpOptions.Times.DEFAULT)
            .with(HttpOptions.Times::firstRequestMillisMax, 3_600_000)
            .build();
    return new HttpOptions("127.0.0.1", 0, 1, HttpOptions.Sizes.DEFAULT, patient, List.of())
        .withTls(TlsSource.of(TestCertificates.PROD.node(), engine));
  }

  @Test
  void hundredsOfUnfinishedHellosAllBeginAndLeaveRoom() throws Exception {
    try (TestNode node = TestNode.withoutRoutes(options(TlsEngine.FASTEST))) {
      long before = node.http.handshakes().begun().sum();
      for (int i = 0; i < 1_500; i++) {
        connect(node, 1).getOutputStream().write(HEADER);
      }
      Waiting.until("all have begun", () -> node.http.handshakes().begun().sum() >= before + 1_500);
      assertEquals(404, node.client().get("/v1/kv/none").status());
      assertEquals(0, node.http.handshakes().abandoned().sum());
    }
  }

  @ParameterizedTest
  @InGroup(Group.LIMITS)
  @CsvSource({"FASTEST,TLSv1.3", "FASTEST,TLSv1.2", "JAVA,TLSv1.3", "JAVA,TLSv1.2"})
  void silenceBeforeOrWithinEachRecordHoldsNoPlace(TlsEngine engine, String protocol)
      throws Exception {
    try (TestNode node = TestNode.withoutRoutes(options(engine))) {
      int records;
      try (FallingSilent complete = new FallingSilent(node.port(), Integer.MAX_VALUE, false)) {
        shakeHands(complete, protocol);
        records = complete.records;
      }
      for (int record = 0; record < records; record++) {
        // More clients than there are places, for steps or for an address, on all loops.
        for (int i = 0; i <= node.http.loops().size() * HandshakeQueue.PER_ADDRESS_MAX; i++) {
          FallingSilent silent = new FallingSilent(node.port(), record, record == 0 || i % 2 == 0);
          sockets.add(silent);
          assertThrows(IOException.class, () -> shakeHands(silent, protocol));
        }
        assertEquals(404, node.client().get("/v1/kv/none").status());
      }
      assertEquals(0, node.http.handshakes().abandoned().sum());
    }
  }

  @Test
  void addressAtItsLimitReplacesOnlyItsOwnOldestHandshake() throws Exception {
    HttpOptions few = options(TlsEngine.FASTEST).withConnections(8, 4);
    try (TestNode node = TestNode.withoutRoutes(few)) {
      Socket other = connect(node, 2);
      List<Socket> flood = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        flood.add(connect(node, 1));
      }
      assertEquals(-1, flood.get(15).getInputStream().read());
      assertEquals(404, node.client().get("/v1/kv/none").status());
      shakeHands(other, "TLSv1.3");
    }
  }

  @Test
  void burstAboveTheLimitOfItsAddressCompletesItsHandshakes() throws Exception {
    try (TestNode node =
        TestNode.withoutRoutes(options(TlsEngine.FASTEST).withConnections(100, 2))) {
      Socket first = connect(node, 2);
      for (int i = 0; i < 10; i++) {
        connect(node, 2);
      }
      assertEquals(404, node.client().get("/v1/kv/none").status());
      shakeHands(first, "TLSv1.3");
    }
  }

  private Socket connect(TestNode node, int host) throws IOException {
    InetAddress from = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host});
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port(), from, 0);
    sockets.add(socket);
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static void shakeHands(Socket plain, String protocol) throws IOException {
    SSLSocket tls = (SSLSocket) SOCKETS.createSocket(plain, "127.0.0.1", plain.getPort(), false);
    tls.setEnabledProtocols(new String[] {protocol});
    tls.startHandshake();
    tls.getSession().invalidate(); // The next client must not resume it.
  }

  /** Sends some records, and perhaps half of the next one. Then it fails, but stays connected. */
  private static final class FallingSilent extends Socket {
    private final int recordsMax;
    private final boolean sendsHalf;
    private int records;

    FallingSilent(int port, int recordsMax, boolean sendsHalf) throws IOException {
      super(InetAddress.getLoopbackAddress(), port);
      this.recordsMax = recordsMax;
      this.sendsHalf = sendsHalf;
      setSoTimeout(30_000);
      setTcpNoDelay(true);
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
      return new FilterOutputStream(super.getOutputStream()) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          if (records == recordsMax && sendsHalf) {
            out.write(bytes, offset, length / 2);
          }
          if (records++ >= recordsMax) {
            throw new IOException("silent");
          }
          out.write(bytes, offset, length);
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public void shutdownOutput() {}

    @Override
    public void shutdownInput() {}
  }
}
