package io.lockstep.frontend.accept;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.raft.vertx.VertxInternals;
import io.lockstep.testing.Waiting;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test decides when the loop has finished its older work, and moves the clock of the gate. */
class PortAcceptorTest {
  private static final int WINDOW = PortAcceptor.SETUPS_PER_LOOP;

  private final Vertx vertx =
      Vertx.builder().withTransport(new AcceptTransport(AcceptTransport.preferred())).build();
  private final Context loop = vertx.getOrCreateContext();
  private final AtomicLong now = new AtomicLong();
  private final AtomicBoolean starting = new AtomicBoolean();
  private final List<Socket> clients = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    vertx.close().await();
  }

  @Test
  void busyLoopGetsOneWindowOfNewConnectionsInEachRound() throws Exception {
    Port port = new Port(gate(1_000), true);
    port.connect(2 * WINDOW + 1);
    port.assertPausesAt(WINDOW);
    port.finishRound();
    port.assertPausesAt(2 * WINDOW);
    port.finishRound();
    port.awaitAccepted(2 * WINDOW + 1);
  }

  @Test
  void stormAtOnePortDoesNotDelayAnother() throws Exception {
    AcceptGate gate = gate(1_000);
    Port crowded = new Port(gate, true);
    Port quiet = new Port(gate, true);
    crowded.connect(2 * WINDOW);
    crowded.assertPausesAt(WINDOW);
    quiet.connect(1);
    quiet.awaitAccepted(1);
  }

  @Test
  void startingNodeServesAnyNumberOfConnectionsThatFormNoQueue() throws Exception {
    starting.set(true);
    AcceptGate gate = gate(1_000);
    Port port = new Port(gate, false);
    for (int count = 1; count <= KernelQueue.CROWD + 50; count++) {
      port.connectAdmitted();
    }
    assertFalse(gate.holdsBackClients());
  }

  @Test
  void startingNodeLeavesACrowdInTheQueueUntilItHasStarted() throws Exception {
    assumeNativeTransport();
    starting.set(true);
    Port port = new Port(gate(1_000), true);
    port.admitsAll = true;
    int crowd = WINDOW + KernelQueue.CROWD + 2 * WINDOW;
    port.connect(crowd);
    port.assertPausesAt(WINDOW);
    awaitAge(100);

    port.stopBeingBusy();

    Waiting.until("the crowd is noticed", port.gate::holdsBackClients);
    port.assertPausesBy(WINDOW + KernelQueue.CROWD + 1);
    starting.set(false);
    port.awaitAccepted(crowd);
    starting.set(true); // A node that has lost its leader does not start again.
    assertFalse(port.gate.holdsBackClients());
  }

  @Test
  void manyHandshakesCloseTheGateOfAStartingNodeForALimitedTime() throws Exception {
    starting.set(true);
    Port port = new Port(gate(1_000), false);
    port.connect(300);
    Waiting.until("the crowd is noticed", port.gate::holdsBackClients);
    port.assertPausesBy(AcceptGate.HANDSHAKES_OF_CROWD + WINDOW + 1);
    now.set(AcceptGate.START_NANOS_MAX);
    port.awaitAccepted(300);
  }

  @Test
  void portsShareTheLimitOnSocketsAndResumeWhenOneCloses() throws Exception {
    AcceptGate gate = gate(40);
    Port first = new Port(gate, false);
    Port second = new Port(gate, false);
    for (int i = 0; i < 39; i++) {
      first.connectAdmitted();
    }
    second.admitsAll = true;
    second.connect(3);
    second.assertPausesAt(1);

    clients.getFirst().close();
    second.assertPausesAt(2);
  }

  @Test
  void newSocketReplacesTheOldestThatIsNotAdmittedOnAnyPort() throws Exception {
    AcceptGate gate = gate(40);
    Port first = new Port(gate, false);
    Port second = new Port(gate, false);
    first.connectAdmitted();
    first.admitsAll = false;
    first.connect(38);
    first.awaitAccepted(39);

    second.connect(1);

    assertEquals(-1, clients.get(1).getInputStream().read());
    second.awaitAccepted(1);
    assertEquals(38, first.accepted.stream().filter(Channel::isOpen).count());
    second.connect(200);
    second.awaitAccepted(201);
    assertTrue(first.accepted.getFirst().isOpen());
  }

  @Test
  void socketThatHasNotHadItsTurnIsNotReplaced() throws Exception {
    Port port = new Port(gate(40), true);
    port.connect(50);
    port.assertPausesAt(40);
    assertTrue(port.accepted.stream().allMatch(Channel::isOpen));
  }

  @Test
  void onlyAClientThatHasLeftBehindACrowdDoesNotReachTheLoop() throws Exception {
    assumeNativeTransport();
    Port port = new Port(gate(1_000), true);
    port.connect(WINDOW + 1);
    Socket halfClosed = clients.getLast();
    port.connect(KernelQueue.CROWD + 1);
    Socket impatient = clients.getLast();
    port.connect(1);
    Socket patient = clients.getLast();
    port.assertPausesAt(WINDOW);
    halfClosed.shutdownOutput();
    impatient.getOutputStream().write('G');
    impatient.close();
    awaitAge(KernelQueue.ABANDONED_MILLIS_MIN + 50);

    port.stopBeingBusy();

    Waiting.until("the last is accepted", () -> port.remotePorts.contains(patient.getLocalPort()));
    assertTrue(port.remotePorts.contains(halfClosed.getLocalPort()));
    assertFalse(port.remotePorts.contains(impatient.getLocalPort()));
  }

  @Test
  void fullQueueIsACrowdAlsoIfItHasRoomForFewClients() throws Exception {
    assumeNativeTransport();
    int backlog = 128;
    starting.set(true);
    Port port = new Port(gate(1_000), true, backlog);
    port.admitsAll = true;
    port.connect(WINDOW);
    port.assertPausesAt(WINDOW);
    port.connect(backlog);
    awaitAge(100);

    port.stopBeingBusy();

    Waiting.until("the crowd is noticed", port.gate::holdsBackClients);
  }

  @Test
  void clientThatStopsReadingTiesUpLittleOfTheKernelAndGetsAllDataLater() throws Exception {
    assumeNativeTransport();
    Port port = new Port(gate(1_000), false);
    Socket client = new Socket();
    clients.add(client);
    client.setReceiveBufferSize(16 << 10);
    client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port.number));
    port.awaitAccepted(1);
    Channel socket = port.accepted.getFirst();
    int length = 16 << 20;

    Callable<Long> write =
        () -> {
          var _ = socket.writeAndFlush(Unpooled.wrappedBuffer(new byte[length]));
          return socket.unsafe().outboundBuffer().currentProgress();
        };
    long inKernel = socket.eventLoop().submit(write).get();

    assertTrue(inKernel <= 128 << 10, inKernel + " bytes");
    assertEquals(length, client.getInputStream().readNBytes(length).length);
  }

  private static void assumeNativeTransport() {
    assumeTrue(Epoll.isAvailable(), "only the native transport has the options of Linux");
  }

  /** The kernel measures the age of a connection, and no test can move its clock. */
  private static void awaitAge(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    Waiting.until("the connections are older", () -> System.nanoTime() - end > 0);
  }

  private AcceptGate gate(int socketsMax) {
    AcceptGate gate = new AcceptGate(socketsMax, socketsMax, 1, now::get);
    gate.setStartingCheck(starting::get);
    return gate;
  }

  private final class Port {
    final List<Channel> accepted = new CopyOnWriteArrayList<>();
    final List<Integer> remotePorts = new CopyOnWriteArrayList<>();
    private final Queue<Runnable> afterRound = new ConcurrentLinkedQueue<>();
    private final int number;
    final AcceptGate gate;
    volatile boolean admitsAll;
    private volatile boolean isBusy;

    /** A busy loop ends a round only in {@link #finishRound}. */
    Port(AcceptGate gate, boolean isBusy) {
      this(gate, isBusy, 1_024);
    }

    Port(AcceptGate gate, boolean isBusy, int backlog) {
      this.gate = gate;
      this.isBusy = isBusy;
      gate.applyToPortsOf(loop);
      Promise<NetServer> listening = Promise.promise();
      loop.runOnContext(_ ->
          vertx
              .createNetServer(new NetServerOptions().setAcceptBacklog(backlog))
              .connectHandler(socket -> {
                Channel channel = VertxInternals.channel(socket);
                if (admitsAll) {
                  AcceptGate.admitted(channel);
                }
                AcceptGate.arrived(channel, this.isBusy ? afterRound::add : Runnable::run);
                accepted.add(channel);
                remotePorts.add(socket.remoteAddress().port());
              })
              .listen(0, "127.0.0.1")
              .onComplete(listening));
      number = listening.future().await().actualPort();
    }

    void connect(int count) throws IOException {
      for (int i = 0; i < count; i++) {
        clients.add(new Socket(InetAddress.getLoopbackAddress(), number));
        clients.getLast().setSoTimeout(30_000);
      }
    }

    void connectAdmitted() throws IOException {
      admitsAll = true;
      int count = accepted.size() + 1;
      connect(1);
      awaitAccepted(count);
    }

    void finishRound() throws Exception {
      Runnable finish =
          () -> {
            while (!afterRound.isEmpty()) {
              afterRound.remove().run();
            }
          };
      VertxInternals.eventLoop(loop).submit(finish).get();
    }

    void stopBeingBusy() throws Exception {
      isBusy = false;
      finishRound();
    }

    void awaitAccepted(int count) {
      Waiting.until(count + " connections are accepted", () -> accepted.size() >= count);
    }

    void assertPausesAt(int count) throws Exception {
      awaitAccepted(count);
      assertPausesBy(count);
    }

    /** The port stops reading its queue, and has accepted at most this many connections. */
    void assertPausesBy(int countMax) throws Exception {
      Channel listening = accepted.getFirst().parent();
      Waiting.until(
          "the port pauses",
          () -> !listening.eventLoop().submit(() -> listening.config().isAutoRead()).get());
      VertxInternals.eventLoop(loop).submit(() -> {}).get();
      assertTrue(accepted.size() <= countMax, accepted.size() + " connections");
    }
  }
}
