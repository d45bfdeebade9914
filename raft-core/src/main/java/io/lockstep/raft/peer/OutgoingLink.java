package io.lockstep.raft.peer;

import io.lockstep.raft.FullLink;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.peer.Hello.Purpose;
import io.lockstep.raft.spi.Transport.Receiver;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection to a peer open. After a failure it dials again, with exponential backoff and
 * jitter. If a long-lived connection breaks, it dials again immediately. Any thread may send
 * messages and read {@link #stats}; all else runs on the event loop.
 */
final class OutgoingLink {
  private final PeerContext local;
  private final Context loop;
  private final Dialer dialer;
  private final NodeId peer;
  private final Predicate<NodeId> isConnected;
  private volatile @Nullable OutgoingConnection connection;
  private volatile PeerStats.@Nullable Denial denial;
  private volatile long startingUntilNanos = System.nanoTime();
  private State state = State.IDLE;
  private long pauseMillis;
  private long timer = PeerContext.NO_TIMER;
  private long upNanos;

  /** Whether this link has already logged that the peer is unreachable. */
  private boolean reported;

  private enum State {
    /** Not started. */
    IDLE,
    /** Waiting to dial again. */
    PAUSING,
    /** Waiting for the dialer. */
    DIALING,
    /** Connected. */
    UP,
    /** Permanently closed. */
    CLOSED
  }

  /** {@code isConnected} tells whether the peer has a connection open to this node. */
  OutgoingLink(
      PeerContext local, Context loop, Dialer dialer, NodeId peer, Predicate<NodeId> isConnected) {
    this.local = local;
    this.loop = loop;
    this.dialer = dialer;
    this.peer = peer;
    this.isConnected = isConnected;
    this.pauseMillis = local.options.times().reconnectMillisMin();
  }

  /** Sends a message, or drops and counts it. Any thread. */
  void send(Message message) {
    OutgoingConnection current = connection;
    if (current == null || !current.offer(message)) {
      local.counters.messagesDropped.increment();
    }
  }

  /** Sends a service message; false if it was not sent. Any thread. */
  boolean sendService(Bytes payload) {
    OutgoingConnection current = connection;
    return current != null && current.offer(payload);
  }

  /** Null unless this link is full. Any thread. */
  @Nullable FullLink fullLink() {
    OutgoingConnection current = connection;
    return current == null ? null : current.fullLink();
  }

  /** Whether the peer has said within two of the longest pauses that it starts. Any thread. */
  boolean isPeerStarting() {
    return System.nanoTime() - startingUntilNanos < 0;
  }

  /** The current metrics of this link. Any thread may call this. */
  PeerStats.Link stats() {
    OutgoingConnection current = connection;
    return new PeerStats.Link(
        current != null,
        current == null ? 0 : current.waitingBytes(),
        current == null ? RoundTrips.UNKNOWN : current.roundTripNanos(),
        denial);
  }

  /**
   * Dials now instead of waiting for the backoff to end. Called at the start, and when the peer has
   * connected to this node.
   */
  void dialNow() {
    if (state == State.IDLE || state == State.PAUSING) {
      local.vertx.cancelTimer(timer);
      dial();
    }
  }

  /** Replaces the connection, because the peer has moved to another address. */
  void reconnect() {
    OutgoingConnection current = connection;
    if (current == null) {
      dialNow();
    } else {
      pauseMillis = local.options.times().reconnectMillisMin();
      current.close();
      dialNow();
    }
  }

  void close() {
    State before = state;
    state = State.CLOSED;
    local.vertx.cancelTimer(timer);
    OutgoingConnection current = connection;
    if (before == State.UP && current != null) {
      current.close();
    }
  }

  private void dial() {
    state = State.DIALING;
    dialer.dial(peer, Purpose.LINK).compose(this::probeIfRejected).onSuccess(this::onAnswer);
  }

  /** A rejection does not name the cluster of its sender, but the answer to a probe does. */
  private Future<Dialer.Answer> probeIfRejected(Dialer.Answer answer) {
    boolean mayBeSuccessor =
        answer instanceof Dialer.Answer.RejectedByPeer(Rejection rejection)
            && (rejection.reason().deniesMembership()
                || rejection.reason() == RejectionReason.WRONG_NODE);
    if (!mayBeSuccessor || state == State.CLOSED || !local.heedsSuccessors()) {
      return Future.succeededFuture(answer);
    }
    return dialer
        .dial(peer, Purpose.PROBE)
        .map(probed -> {
          if (probed instanceof Dialer.Answer.Welcome welcome) {
            welcome.socket().close();
          }
          return answer;
        });
  }

  private void onAnswer(Dialer.Answer answer) {
    local.successors.recordEndOfDial(peer);
    denial = denialAfter(denial, answer);
    switch (answer) {
      case Dialer.Answer.Welcome welcome -> {
        Rejection rejection = local.checkHello(welcome.hello());
        if (state == State.CLOSED) {
          welcome.socket().close();
        } else if (rejection != null) {
          local.rejected(rejection, peer);
          welcome.reject(rejection);
          pauseAfter(rejection);
        } else {
          up(welcome);
        }
      }
      case Dialer.Answer.RejectedByPeer(Rejection rejection) -> pauseAfter(rejection);
      case Dialer.Answer.RejectedByThisNode(Rejection rejection) -> pauseAfter(rejection);
      case Dialer.Answer.Unreachable unreachable -> {
        local.counters.dialsFailed.increment();
        reportIfStillUnreachable(unreachable);
        pause(pauseMillis);
        if (!unreachable.listening()) {
          reportIfGone();
        }
      }
    }
  }

  /**
   * Logs once that the peer is unreachable. It does so only when the backoff has reached its
   * maximum, so that a quick restart of the peer is not logged.
   */
  private void reportIfStillUnreachable(Dialer.Answer.Unreachable unreachable) {
    if (!reported
        && state != State.CLOSED
        && pauseMillis >= local.options.times().reconnectMillisMax()) {
      reported = true;
      local.log.unreachable(peer, local.addresses(peer), unreachable.why());
    }
  }

  /**
   * Called when the port of the peer is closed. If the peer has no connection to this node either,
   * its process has probably ended.
   */
  private void reportIfGone() {
    Receiver receiver = local.receiver();
    if (receiver != null && state != State.CLOSED && !isConnected.test(peer)) {
      receiver.onGone(peer);
    }
  }

  private static PeerStats.@Nullable Denial denialAfter(
      PeerStats.@Nullable Denial before, Dialer.Answer answer) {
    return answer instanceof Dialer.Answer.RejectedByPeer(Rejection rejection)
            && rejection.reason().deniesMembership()
        ? new PeerStats.Denial(rejection.reason(), before == null ? 1 : before.times() + 1)
        : null;
  }

  private void up(Dialer.Answer.Welcome welcome) {
    state = State.UP;
    upNanos = System.nanoTime();
    reported = false;
    pauseMillis = local.options.times().reconnectMillisMin();
    OutgoingConnection opened = new OutgoingConnection(local, loop, peer, welcome, this::onDown);
    connection = opened;
    local.counters.connects.increment();
    local.log.info("connected to peer {}", peer);
    opened.begin();
  }

  private void onDown() {
    connection = null;
    if (state == State.CLOSED) {
      return;
    }
    local.log.info("lost the connection to peer {}", peer);
    if (System.nanoTime() - upNanos > local.options.times().reconnectMillisMax() * 1_000_000) {
      dial();
    } else {
      pause(pauseMillis);
    }
    Receiver receiver = local.receiver();
    if (receiver != null) {
      receiver.onDisconnected(peer);
    }
  }

  /**
   * Pauses before the next dial. The pause is long, because an operator must remove the cause of
   * most rejections. It is short if one of the nodes is still starting or may lack log entries.
   */
  private void pauseAfter(Rejection rejection) {
    long millisMax = local.options.times().reconnectMillisMax();
    boolean starting = rejection.reason() == RejectionReason.NOT_READY;
    if (starting) {
      startingUntilNanos = System.nanoTime() + 2 * millisMax * 1_000_000;
    }
    pause(starting || rejection.reason() == RejectionReason.UNCONFIRMED ? pauseMillis : millisMax);
  }

  private void pause(long millis) {
    if (state == State.CLOSED) {
      return;
    }
    state = State.PAUSING;
    long jittered = millis - ThreadLocalRandom.current().nextLong(millis / 2 + 1);
    pauseMillis = Math.min(2 * pauseMillis, local.options.times().reconnectMillisMax());
    timer = local.vertx.setTimer(Math.max(1, jittered), id -> dial());
  }
}
