package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.os.LoopbackTrust;
import io.lockstep.raft.peer.FrameReader.BadFrame;
import io.lockstep.raft.peer.FrameReader.Frame;
import io.lockstep.raft.peer.Hello.Purpose;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Opens connections to peers and does the handshake. Owned by the event loop. */
final class Dialer {
  private final PeerContext local;
  private final HostResolver resolver;
  private final NetClient client;

  /** How a dial ended. */
  sealed interface Answer {
    /** The peer sent a hello. The caller must check it with {@link PeerContext#checkHello}. */
    record Welcome(NetSocket socket, FrameReader reader, FrameWriter writer, Hello hello)
        implements Answer {
      /** Tells the peer why this node rejects it, and closes the connection. */
      void reject(Rejection rejection) {
        ByteWriter bytes = new ByteWriter(64);
        writer.write(FrameKind.REFUSED, bytes, rejection::encode);
        socket.end(Buffer.buffer(bytes.toArray()));
      }
    }

    /** The peer rejected this node. */
    record RejectedByPeer(Rejection rejection) implements Answer {}

    /** This node rejected the process that answered, or that process sent no hello in time. */
    record RejectedByThisNode(Rejection rejection) implements Answer {}

    /**
     * The address of the peer is unknown, no connection could be opened, or the connection closed
     * during the handshake.
     *
     * @param listening false if every dialed address refused the connection
     */
    record Unreachable(String why, boolean listening) implements Answer {}
  }

  Dialer(PeerContext local, HostResolver resolver) {
    this.local = local;
    this.resolver = resolver;
    this.client =
        local.vertx.createNetClient(
            new NetClientOptions()
                .setConnectTimeout((int) local.options.times().connectMillis())
                .setTcpNoDelay(true));
  }

  /**
   * Dials the known addresses of {@code peer}, one after the other, until the peer answers. The
   * future always succeeds, on the event loop.
   */
  Future<Answer> dial(NodeId peer, Purpose purpose) {
    return new Search(peer, purpose).next();
  }

  /**
   * Tries the addresses of a peer one after the other. A host name can have several IP addresses.
   */
  private final class Search {
    private final NodeId peer;
    private final Purpose purpose;
    private final Iterator<PeerAddress> addresses;
    private final Set<InetSocketAddress> dialed = new LinkedHashSet<>();
    private Iterator<InetAddress> ipAddresses = Collections.emptyIterator();

    /** The peer address that was resolved to {@link #ipAddresses}; null before the first lookup. */
    private @Nullable PeerAddress address;

    private Answer latest;

    /** Whether a process might be listening at one of the dialed addresses. */
    private boolean listening;

    Search(NodeId peer, Purpose purpose) {
      this.peer = peer;
      this.purpose = purpose;
      this.addresses = local.addresses(peer).iterator();
      this.latest = new Answer.Unreachable("its address is unknown: add it to --cluster", true);
    }

    Future<Answer> next() {
      PeerAddress current = address;
      if (current != null && ipAddresses.hasNext()) {
        return dial(current, new InetSocketAddress(ipAddresses.next(), current.port()));
      }
      if (!addresses.hasNext()) {
        return Future.succeededFuture(
            listening && latest instanceof Answer.Unreachable(String why, boolean _)
                ? new Answer.Unreachable(why, true)
                : latest);
      }
      PeerAddress following = addresses.next();
      address = following;
      return resolver
          .addresses(following.host())
          .compose(
              found -> {
                ipAddresses = found.iterator();
                return next();
              },
              unresolved -> unreachable(String.valueOf(unresolved.getMessage())));
    }

    private Future<Answer> unreachable(String why) {
      record(new Answer.Unreachable(why, true));
      return next();
    }

    private void record(Answer answer) {
      latest = answer;
      listening |= !(answer instanceof Answer.Unreachable unreachable) || unreachable.listening();
    }

    private Future<Answer> dial(PeerAddress current, InetSocketAddress target) {
      if (!dialed.add(target)) {
        return next();
      }
      if (isOwn(target)) {
        return unreachable("this is the address of this node itself: check --cluster");
      }
      if (local.tls == null && !target.getAddress().isLoopbackAddress()) {
        return unreachable(current.needsTls());
      }
      return client
          .connect(SocketAddress.inetSocketAddress(target))
          .compose(
              socket -> greet(current, target, socket),
              failure -> {
                record(notConnected(failure));
                return next();
              });
    }

    private Future<Answer> greet(PeerAddress current, InetSocketAddress target, NetSocket socket) {
      Promise<Answer> answer = Promise.promise();
      Handshake handshake = new Handshake(peer, purpose, socket, answer);
      TcpKeepAlive.enable(socket);
      PeerTls tls = local.tls;
      if (tls == null) {
        // The peer's end has no owner until it is accepted, nor after the peer has sent a refusal.
        handshake.ifTrusted(LoopbackTrust.ofListener(target), handshake::begin);
      } else {
        tls.dial(socket).onSuccess(done -> handshake.begin()).onFailure(handshake::failed);
      }
      return answer
          .future()
          .compose(outcome -> {
            record(outcome);
            if (outcome instanceof Answer.Welcome welcome) {
              local.addresses.recordAnswer(peer, current, welcome.hello());
            }
            return isFinal(outcome) ? Future.succeededFuture(outcome) : next();
          });
    }
  }

  /**
   * Whether this node itself listens on {@code address}. This can happen if the node has taken over
   * the former address of a peer.
   */
  private boolean isOwn(InetSocketAddress address) {
    PeerAddress own = local.options.listen();
    return address.getPort() == own.port()
        && (own.isWildcard()
            ? address.getAddress().isLoopbackAddress()
            : address.getAddress().getHostAddress().equals(own.host()));
  }

  /** Whether the peer itself answered. If not, the other addresses are tried too. */
  private static boolean isFinal(Answer answer) {
    return switch (answer) {
      case Answer.Welcome _ -> true;
      case Answer.RejectedByPeer(Rejection rejection) ->
          rejection.reason() != RejectionReason.WRONG_NODE;
      case Answer.RejectedByThisNode _, Answer.Unreachable _ -> false;
    };
  }

  /**
   * Converts a failure to connect into an answer. Only the exception message distinguishes a
   * refused connection from other failures.
   */
  private static Answer notConnected(Throwable failure) {
    String why = String.valueOf(failure.getMessage());
    boolean refused = failure instanceof ConnectException && why.contains("Connection refused");
    return new Answer.Unreachable(why, !refused);
  }

  Future<Void> close() {
    return client.close();
  }

  /** The handshake on one open connection. */
  private final class Handshake {
    private final NodeId peer;
    private final Purpose purpose;
    private final NetSocket socket;
    private final Promise<Answer> answer;
    private final FrameReader reader = new FrameReader(Hello.FRAME_BYTES_MAX);
    private final FrameWriter writer = new FrameWriter();
    private long timer = PeerContext.NO_TIMER;

    Handshake(NodeId peer, Purpose purpose, NetSocket socket, Promise<Answer> answer) {
      this.peer = peer;
      this.purpose = purpose;
      this.socket = socket;
      this.answer = answer;
    }

    void ifTrusted(LoopbackTrust.Verdict verdict, Runnable next) {
      switch (verdict) {
        case TRUSTED -> next.run();
        case UNTRUSTED -> giveUp(PeerUser.rejection());
        case CLOSED -> {
          finish(new Answer.Unreachable(peer + " closed its port during the handshake", true));
          socket.close();
        }
      }
    }

    void begin() {
      socket.handler(this::onBytes);
      socket.exceptionHandler(this::failed);
      socket.closeHandler(closed -> finish(new Answer.Unreachable(closedEarly(), true)));
      timer = local.vertx.setTimer(local.options.times().handshakeMillis(), id -> onTimeout());
      ByteWriter bytes = new ByteWriter(256);
      writer.write(FrameKind.HELLO, bytes, local.hello(purpose, 0, peer)::encode);
      socket.write(Buffer.buffer(bytes.toArray()));
    }

    /**
     * Called when TLS fails. With TLS 1.3, the peer can still reject the certificate of this node
     * after the TLS handshake has succeeded on this side.
     */
    private void failed(Throwable failure) {
      if (local.tls != null && !answer.future().isComplete()) {
        switch (TlsFailure.of(failure)) {
          case TlsFailure.Own(Rejection rejection) -> giveUp(rejection);
          case TlsFailure.ByPeer(Rejection rejection) -> {
            local.rejectedByPeer(rejection, peer);
            finish(new Answer.RejectedByPeer(rejection));
          }
          case TlsFailure.Closed _ -> finish(new Answer.Unreachable(closedEarly(), true));
        }
        socket.close();
      }
    }

    private String closedEarly() {
      return peer
          + " closed the connection during the handshake. "
          + (local.tls == null
              ? "If it runs with --tls, start this node with --tls too"
              : "If its log does not mention this node's certificate, start it with --tls");
    }

    private void onTimeout() {
      giveUp(
          new Rejection(
              RejectionReason.HANDSHAKE_TIMEOUT, peer + " did not finish the handshake in time"));
    }

    private void onBytes(Buffer chunk) {
      local.counters.bytesIn.add(chunk.length());
      if (answer.future().isComplete()) {
        return;
      }
      reader.feed(chunk);
      try {
        Frame frame = reader.next();
        if (frame != null) {
          onFrame(frame);
        }
      } catch (BadFrame e) {
        giveUp(e.rejection());
      }
    }

    private void onFrame(Frame frame) throws BadFrame {
      switch (frame.kind()) {
        case HELLO -> {
          Hello hello = Hello.decode(frame.payload());
          ifTrusted(
              local.tls == null ? PeerUser.of(socket) : LoopbackTrust.Verdict.TRUSTED,
              () -> onHello(hello));
        }
        case REFUSED -> {
          Rejection rejection = Rejection.decode(frame.payload());
          local.rejectedByPeer(rejection, peer);
          finish(new Answer.RejectedByPeer(rejection));
          socket.close();
        }
        case PING, PONG, MESSAGE, SERVICE, SNAPSHOT, CHUNK, SNAPSHOT_END, SNAPSHOT_DONE ->
            throw new BadFrame(
                RejectionReason.UNEXPECTED, "received " + frame.kind() + " instead of HELLO");
      }
    }

    private void onHello(Hello hello) {
      NodeId sender = hello.introduction().node();
      PeerTls tls = local.tls;
      Rejection wrong = tls == null ? null : tls.check(socket, sender);
      if (purpose == Purpose.PROBE && wrong == null) {
        local.checkForSuccessor(peer, hello);
      }
      if (!sender.equals(peer)) {
        giveUp(
            new Rejection(
                RejectionReason.WRONG_NODE,
                sender
                    + " answers at the address of "
                    + peer
                    + ": check the addresses in --cluster"));
        return;
      }
      if (wrong != null) {
        giveUp(wrong);
        return;
      }
      reader.enter(hello.session(), Hello.FRAME_BYTES_MAX);
      writer.enter(hello.session());
      finish(new Answer.Welcome(socket, reader, writer, hello));
    }

    private void giveUp(Rejection rejection) {
      local.rejected(rejection, peer);
      finish(new Answer.RejectedByThisNode(rejection));
      socket.close();
    }

    private void finish(Answer outcome) {
      local.vertx.cancelTimer(timer);
      answer.tryComplete(outcome);
    }
  }
}
