package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MessageCodec;
import io.lockstep.raft.identity.Introduction;
import io.lockstep.raft.os.LoopbackTrust;
import io.lockstep.raft.peer.FrameReader.BadFrame;
import io.lockstep.raft.peer.FrameReader.Frame;
import io.lockstep.raft.peer.Hello.Purpose;
import io.lockstep.raft.spi.Transport.Receiver;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One accepted connection. It passes messages on only after the handshake, and closes at the first
 * frame that breaks the protocol. Owned by the event loop.
 */
final class IncomingConnection {
  /** The maximum size of the length prefix of a service message. */
  private static final int LENGTH_BYTES_MAX = 4;

  private final PeerContext local;
  private final Acceptor acceptor;
  private final SnapshotStreams snapshots;
  private final NetSocket socket;
  private final FrameReader reader = new FrameReader(Hello.FRAME_BYTES_MAX);
  private final FrameWriter frames = new FrameWriter();
  private final ByteWriter bytes = new ByteWriter(256);
  private State state = new State.AwaitingHello();

  /** The number of consecutive ping intervals in which no bytes have arrived. */
  private int silentIntervals;

  private long timer = PeerContext.NO_TIMER;

  private sealed interface State {
    /** No frame has arrived. */
    record AwaitingHello() implements State {}

    /** A probe was answered: the dialer closes the connection next. */
    record Probed() implements State {}

    /** The handshake succeeded: messages of {@code peer} go to {@code receiver}. */
    record Linked(NodeId peer, Receiver receiver) implements State {}

    /** The peer sends a snapshot. */
    record ReceivingSnapshot(IncomingSnapshot snapshot) implements State {}

    /** Closed by either side. Bytes that still arrive are ignored. */
    record Closed() implements State {}
  }

  IncomingConnection(
      PeerContext local, Acceptor acceptor, SnapshotStreams snapshots, NetSocket socket) {
    this.local = local;
    this.acceptor = acceptor;
    this.snapshots = snapshots;
    this.socket = socket;
  }

  void begin() {
    socket.handler(this::onBytes);
    socket.exceptionHandler(failure -> {});
    socket.closeHandler(closed -> onClosed());
    timer =
        local.vertx.setTimer(local.options.times().handshakeMillis(), id -> onHandshakeTimeout());
  }

  /** Closes the connection without giving the peer a reason. */
  void close() {
    if (!(state instanceof State.Closed)) {
      acceptor.onClosed(this, linkedPeer());
      State before = state;
      state = new State.Closed();
      local.vertx.cancelTimer(timer);
      socket.close();
      if (before instanceof State.ReceivingSnapshot(IncomingSnapshot snapshot)) {
        snapshot.onConnectionClosed();
      }
    }
  }

  private @Nullable NodeId linkedPeer() {
    return state instanceof State.Linked(NodeId peer, Receiver ignored) ? peer : null;
  }

  /**
   * Closes the connection if no hello has arrived in time, or if the peer has not closed it after a
   * probe.
   */
  private void onHandshakeTimeout() {
    if (state instanceof State.AwaitingHello) {
      giveUp(
          new Rejection(
              RejectionReason.HANDSHAKE_TIMEOUT, "the peer did not send a hello in time"));
    } else {
      close();
    }
  }

  private void onBytes(Buffer chunk) {
    local.counters.bytesIn.add(chunk.length());
    silentIntervals = 0;
    if (state instanceof State.Closed) {
      return;
    }
    if (state instanceof State.ReceivingSnapshot(IncomingSnapshot snapshot)) {
      snapshot.onProgress();
    }
    reader.feed(chunk);
    readFrames();
  }

  private boolean isReading() {
    return switch (state) {
      case State.Closed _ -> false;
      case State.ReceivingSnapshot(IncomingSnapshot snapshot) -> !snapshot.isWriting();
      case State.AwaitingHello _ -> true;
      case State.Probed _ -> true;
      case State.Linked _ -> true;
    };
  }

  private void readFrames() {
    try {
      while (isReading()) {
        Frame frame = reader.next();
        if (frame == null) {
          return;
        }
        onFrame(frame);
      }
    } catch (BadFrame e) {
      if (e.reason() == RejectionReason.PLAIN_TEXT) {
        acceptor.onTlsMismatch(socket, e.reason());
      }
      if (e.reason() == RejectionReason.WRONG_VERSION || e.reason() == RejectionReason.PLAIN_TEXT) {
        reject(e.rejection());
      } else {
        giveUp(e.rejection());
      }
    }
  }

  private void onFrame(Frame frame) throws BadFrame {
    switch (state) {
      case State.AwaitingHello _ -> {
        if (frame.kind() != FrameKind.HELLO) {
          throw new BadFrame(
              RejectionReason.UNEXPECTED, "received " + frame.kind() + " instead of HELLO");
        }
        Hello hello = Hello.decode(frame.payload());
        switch (local.tls == null ? PeerUser.of(socket) : LoopbackTrust.Verdict.TRUSTED) {
          case TRUSTED -> onHello(hello);
          case UNTRUSTED -> reject(PeerUser.rejection());
          case CLOSED -> close();
        }
      }
      case State.Probed _ ->
          throw new BadFrame(
              RejectionReason.UNEXPECTED, "received " + frame.kind() + " after a probe");
      case State.Linked(NodeId peer, Receiver receiver) -> onLinked(peer, receiver, frame);
      case State.ReceivingSnapshot(IncomingSnapshot snapshot) -> {
        local.counters.framesIn.increment();
        snapshot.onFrame(frame);
      }
      case State.Closed _ -> {}
    }
  }

  private void onHello(Hello hello) {
    boolean replaced = local.isFromPredecessor(hello);
    if (replaced) {
      recordPredecessor(hello.introduction());
    }
    PeerTls tls = local.tls;
    Rejection wrong = tls == null ? null : tls.check(socket, hello.introduction().node());
    // A predecessor must recognize this node also at the address of a member with another name.
    if (wrong == null && !(replaced && hello.purpose() == Purpose.PROBE)) {
      wrong = HandshakeCheck.checkIntended(local.identity(), hello);
    }
    if (wrong != null) {
      reject(wrong);
      return;
    }
    local.checkForExistingCluster(hello.introduction());
    Rejection rejection = local.checkHello(hello);
    switch (hello.purpose()) {
      case PROBE -> {
        if (rejection != null && rejection.reason() != RejectionReason.NOT_READY) {
          local.rejected(rejection, socket.remoteAddress());
        }
        answer(hello, 0);
        state = new State.Probed();
      }
      case LINK, SNAPSHOT -> {
        Receiver receiver = local.receiver();
        if (rejection != null) {
          reject(replaced ? asReplaced(rejection, hello.introduction().node()) : rejection);
        } else if (receiver == null) {
          reject(local.starting());
        } else if (hello.purpose() == Purpose.LINK) {
          link(hello, receiver);
        } else {
          receiveSnapshot(hello, receiver);
        }
      }
    }
  }

  private void recordPredecessor(Introduction peer) {
    String host = socket.remoteAddress().hostAddress();
    if (host != null && peer.cluster() != null) {
      local.predecessors.recordHello(host, peer.node(), peer.cluster());
    }
  }

  /** Both nodes log this text. The reason stays, so the peer reacts as to any other cluster. */
  private Rejection asReplaced(Rejection rejection, NodeId peer) {
    return new Rejection(
        rejection.reason(),
        "a restore or a recovery has replaced the cluster of "
            + peer
            + " by cluster "
            + local.identity().cluster()
            + ". Unless that was a mistake, stop "
            + peer
            + " and disable its service");
  }

  private void link(Hello hello, Receiver receiver) {
    NodeId peer = hello.introduction().node();
    beginSession(hello, local.options.limits().frameBytesMax());
    state = new State.Linked(peer, receiver);
    boolean moved =
        local.recordIncomingLink(hello, String.valueOf(socket.remoteAddress().hostAddress()));
    armSilenceTimer();
    acceptor.onLinked(peer, this, moved);
  }

  private void receiveSnapshot(Hello hello, Receiver receiver) {
    beginSession(hello, IncomingSnapshot.FRAME_BYTES_MAX);
    IncomingSnapshot snapshot =
        new IncomingSnapshot(local, snapshots, this, hello.introduction().node(), receiver);
    state = new State.ReceivingSnapshot(snapshot);
    snapshot.begin();
  }

  private void beginSession(Hello hello, int frameBytesMax) {
    long session = ThreadLocalRandom.current().nextLong();
    answer(hello, session);
    reader.enter(session, frameBytesMax);
    frames.enter(session);
    local.vertx.cancelTimer(timer);
  }

  /** Stops reading from the socket until {@link #resume}. */
  void pause() {
    socket.pause();
  }

  /** Handles the frames that have arrived, and then reads from the socket again. */
  void resume() {
    readFrames();
    if (isReading()) {
      socket.resume();
    }
  }

  /** Sends a frame without payload. */
  void send(FrameKind kind) {
    send(kind, payload -> {});
  }

  private void answer(Hello hello, long session) {
    send(
        FrameKind.HELLO,
        local.hello(hello.purpose(), session, hello.introduction().node())::encode);
  }

  private void armSilenceTimer() {
    timer =
        local.vertx.setTimer(
            local.options.times().pingMillis(),
            id -> {
              if (silentIntervals > local.options.times().pingsUnansweredMax()) {
                giveUp(
                    new Rejection(
                        RejectionReason.SILENT, linkedPeer() + " sent nothing for too long"));
              } else {
                silentIntervals++;
                armSilenceTimer();
              }
            });
  }

  private void onLinked(NodeId peer, Receiver receiver, Frame frame) throws BadFrame {
    local.counters.framesIn.increment();
    try {
      switch (frame.kind()) {
        case MESSAGE -> receiver.onMessage(peer, MessageCodec.decode(frame.payload()));
        case SERVICE -> receiver.onService(peer, service(frame.payload()));
        case PING -> pong(frame.payload());
        case REFUSED -> {
          local.rejectedByPeer(Rejection.decode(frame.payload()), peer);
          close();
        }
        case HELLO, PONG, SNAPSHOT, CHUNK, SNAPSHOT_END, SNAPSHOT_DONE ->
            throw new BadFrame(
                RejectionReason.UNEXPECTED,
                "received " + frame.kind() + " on an incoming connection");
      }
    } catch (Malformed e) {
      throw FrameReader.malformed(e);
    }
  }

  private Bytes service(ByteReader payload) throws BadFrame {
    if (payload.remaining() > local.options.limits().serviceBytesMax() + LENGTH_BYTES_MAX) {
      throw new BadFrame(
          RejectionReason.OVERSIZED, "a service message of " + payload.remaining() + " bytes");
    }
    Bytes message = payload.bytes();
    payload.end();
    return message;
  }

  private void pong(ByteReader payload) {
    long number = payload.i64();
    payload.end();
    send(FrameKind.PONG, target -> target.i64(number));
  }

  private void send(FrameKind kind, Consumer<ByteWriter> payload) {
    frames.write(kind, bytes, payload);
    socket.write(Buffer.buffer(bytes.toArray()));
    bytes.clear();
  }

  /** Tells the peer why this node rejects it, and closes the connection. */
  void reject(Rejection rejection) {
    local.rejected(rejection, socket.remoteAddress());
    send(FrameKind.REFUSED, rejection::encode);
    close();
  }

  /** Closes the connection because of an error, without telling the peer. */
  private void giveUp(Rejection rejection) {
    local.rejected(rejection, socket.remoteAddress());
    close();
  }

  private void onClosed() {
    if (state instanceof State.Closed) {
      return;
    }
    if (reader.inFrame()) {
      local.rejected(
          new Rejection(RejectionReason.TRUNCATED, "the connection ended in the middle of a frame"),
          socket.remoteAddress());
    }
    close();
  }
}
