package io.lockstep.http.accept;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.http.fixture.Waiting;
import io.lockstep.raft.vertx.VertxInternals;
import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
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
  void startingNodeTakesABurstThenOneInEachIntervalAndAllWhenItHasStarted() throws Exception {
    starting.set(true);
    Port port = new Port(gate(1_000), false);
    port.connect(PortAcceptor.START_BURST + 50);
    port.assertPausesAt(PortAcceptor.START_BURST);
    now.addAndGet(3 * PortAcceptor.START_INTERVAL_NANOS);
    port.assertPausesAt(PortAcceptor.START_BURST + 3);
    starting.set(false);
    port.awaitAccepted(PortAcceptor.START_BURST + 50);

    starting.set(true); // A node that has lost its leader does not start again.
    port.connect(50);
    port.awaitAccepted(PortAcceptor.START_BURST + 100);
  }

  @Test
  void startThatDoesNotEndDelaysConnectionsForALimitedTime() throws Exception {
    starting.set(true);
    Port port = new Port(gate(1_000), false);
    port.connect(3 * PortAcceptor.START_BURST);
    port.assertPausesAt(PortAcceptor.START_BURST);
    now.set(AcceptGate.START_NANOS_MAX);
    port.awaitAccepted(3 * PortAcceptor.START_BURST);
  }

  @Test
  void portsShareTheLimitOnSocketsAndResumeWhenOneCloses() throws Exception {
    AcceptGate gate = gate(40);
    Port first = new Port(gate, false);
    Port second = new Port(gate, false);
    for (int count = 1; count <= 39; count++) {
      first.connect(1);
      first.awaitAccepted(count);
      AcceptGate.admitted(first.accepted.getLast());
    }
    second.connect(1);
    second.assertPausesAt(1);
    AcceptGate.admitted(second.accepted.getLast());
    second.connect(2);
    second.assertPausesAt(1);

    clients.getFirst().close();
    second.assertPausesAt(2);
  }

  @Test
  void newSocketReplacesTheOldestThatIsNotAdmittedOnAnyPort() throws Exception {
    AcceptGate gate = gate(40);
    Port first = new Port(gate, false);
    Port second = new Port(gate, false);
    first.connect(35);
    first.awaitAccepted(35);
    AcceptGate.admitted(first.accepted.getFirst());

    second.connect(1);

    assertEquals(-1, clients.get(1).getInputStream().read());
    second.awaitAccepted(1);
    assertEquals(34, first.accepted.stream().filter(Channel::isOpen).count());
    second.connect(200);
    second.awaitAccepted(201);
    assertTrue(first.accepted.getFirst().isOpen());
  }

  @Test
  void clientThatGaveUpInTheQueueDoesNotReachTheLoop() throws Exception {
    assumeTrue(Epoll.isAvailable(), "only the native transport knows the state of a socket");
    Port port = new Port(gate(1_000), true);
    port.connect(WINDOW + 20);
    port.assertPausesAt(WINDOW);
    for (Socket impatient : clients.subList(WINDOW, WINDOW + 19)) {
      impatient.getOutputStream().write('G');
      impatient.close();
    }
    long gaveUp = System.nanoTime();
    long ageNanos = TimeUnit.MILLISECONDS.toNanos(PortAcceptor.ABANDONED_MILLIS_MIN + 50);
    Waiting.until("the kernel's clock has moved", () -> System.nanoTime() - gaveUp > ageNanos);

    port.finishRound();

    Waiting.until(
        "the patient client is accepted",
        () -> port.remotePorts.contains(clients.getLast().getLocalPort()));
    assertEquals(WINDOW + 1, port.accepted.size());
  }

  private AcceptGate gate(int socketsMax) {
    AcceptGate gate = new AcceptGate(socketsMax, 1, now::get);
    gate.startsWhile(starting::get);
    return gate;
  }

  private final class Port {
    final List<Channel> accepted = new CopyOnWriteArrayList<>();
    final List<Integer> remotePorts = new CopyOnWriteArrayList<>();
    private final Queue<Runnable> afterRound = new ConcurrentLinkedQueue<>();
    private final int number;

    /** A busy loop ends a round only in {@link #finishRound}. */
    Port(AcceptGate gate, boolean isBusy) {
      gate.guardPortsOf(loop);
      Promise<NetServer> listening = Promise.promise();
      loop.runOnContext(
          _ ->
              vertx
                  .createNetServer(new NetServerOptions().setAcceptBacklog(1_024))
                  .connectHandler(
                      socket -> {
                        Channel channel = VertxInternals.channel(socket);
                        AcceptGate.arrived(channel, isBusy ? afterRound::add : Runnable::run);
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

    void finishRound() {
      for (int left = afterRound.size(); left > 0; left--) {
        afterRound.remove().run();
      }
    }

    void awaitAccepted(int count) {
      Waiting.until(count + " connections are accepted", () -> accepted.size() >= count);
    }

    /** The port must reach this count, and must not read its queue afterwards. */
    void assertPausesAt(int count) throws Exception {
      awaitAccepted(count);
      Channel listening = accepted.getFirst().parent();
      assertFalse(listening.eventLoop().submit(() -> listening.config().isAutoRead()).get());
      VertxInternals.eventLoop(loop).submit(() -> {}).get();
      assertEquals(count, accepted.size());
    }
  }
}
