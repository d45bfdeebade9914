package io.lockstep.bench.regions;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DelayingRelaysTest {
  private static final Duration ONE_WAY = Duration.ofMillis(20);
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private final DelayingRelays relays = new DelayingRelays(ONE_WAY.multipliedBy(2));
  private ServerSocket server;
  private Socket caller;
  private Socket target;

  @BeforeEach
  void connect() throws IOException {
    server = new ServerSocket(0, 1, LOOPBACK);
    server.setSoTimeout(TIMEOUT_MILLIS);
    caller = dial(relays.open(0, server.getLocalPort()));
    target = server.accept();
    target.setSoTimeout(TIMEOUT_MILLIS);
    target.setTcpNoDelay(true);
  }

  private static Socket dial(int port) throws IOException {
    Socket socket = new Socket(LOOPBACK, port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    return socket;
  }

  @AfterEach
  void close() throws IOException {
    relays.close();
    caller.close();
    target.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachByteTakesAtLeastHalfARoundTrip(boolean fromCaller) throws IOException {
    for (int value = 0; value < 3; value++) {
      long begin = System.nanoTime();
      (fromCaller ? caller : target).getOutputStream().write(value);
      assertEquals(value, (fromCaller ? target : caller).getInputStream().read());
      long nanos = System.nanoTime() - begin;
      assertTrue(nanos >= ONE_WAY.toNanos(), nanos + " ns");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void allBytesArriveInOrderBeforeTheEnd(boolean fromCaller) throws IOException {
    byte[] bytes = new byte[1_000_000];
    new Random(1).nextBytes(bytes);
    try (Socket sender = fromCaller ? caller : target) {
      for (int at = 0; at < bytes.length; at += 500) {
        sender.getOutputStream().write(bytes, at, 500);
      }
    }
    assertArrayEquals(bytes, (fromCaller ? target : caller).getInputStream().readAllBytes());
  }

  @Test
  void aTargetThatRefusesEndsTheConnection() throws IOException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(LOOPBACK, 0));
      try (Socket refused = dial(relays.open(0, notListening.getLocalPort()))) {
        assertEquals(-1, refused.getInputStream().read());
      }
    }
  }

  @Test
  void closingTheRelaysEndsBothSides() throws IOException {
    target.getOutputStream().write(1);
    assertEquals(1, caller.getInputStream().read());
    relays.close();
    assertEquals(-1, caller.getInputStream().read());
    assertEquals(-1, target.getInputStream().read());
  }

  @Test
  void aPortInUseNamesTheOption() {
    int used = server.getLocalPort();
    IOException refusal = assertThrows(IOException.class, () -> relays.open(used, used));
    assertTrue(refusal.getMessage().contains("--base-port"), refusal.getMessage());
  }
}
