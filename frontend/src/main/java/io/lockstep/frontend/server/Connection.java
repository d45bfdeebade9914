package io.lockstep.frontend.server;

import io.lockstep.frontend.connection.ClientSocket;
import io.lockstep.frontend.connection.Http2Session;
import io.lockstep.frontend.connection.RequestChannel;
import io.lockstep.frontend.connection.SendQueue;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.frontend.tls.ClientPortTls;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A client's connection and its open requests. Owned by its loop. */
public final class Connection {
  private final ClientSocket socket;
  private final HttpLoop loop;
  private final int limitReached;
  private final Set<Exchange> exchanges = LinkedHashSet.newLinkedHashSet(1);
  private long idleSinceNanos;
  private boolean hasRenewed;
  private long renewedNanos;

  /** A third of the default TTL, until the client has renewed twice. */
  private long renewalPeriodNanos = TimeUnit.SECONDS.toNanos(5);

  private boolean sawRequest;
  private boolean closeWhenIdle;
  private boolean dismissed;
  private boolean closed;
  private @Nullable ClientIdentity identity;

  /** The streams, if the client speaks HTTP/2. */
  private @Nullable Http2Session http2;

  /**
   * Creates the state of a new connection.
   *
   * @param limitReached the connection limit that this connection exceeds; 0 if it exceeds none
   */
  public Connection(ClientSocket socket, HttpLoop loop, int limitReached, long nowNanos) {
    this.socket = socket;
    this.loop = loop;
    this.limitReached = limitReached;
    this.idleSinceNanos = nowNanos;
    loop.addConnection(this);
  }

  public ClientSocket socket() {
    return socket;
  }

  /** The connection limit that this connection exceeds; 0 if it exceeds none. */
  public int limitReached() {
    return limitReached;
  }

  /** Records that the client speaks HTTP/2. */
  public void speaksHttp2(Http2Session session) {
    http2 = session;
  }

  /** Creates the exchange of a new request. */
  public Exchange begin(RequestChannel request, ServerContext parts) {
    Exchange exchange = new Exchange(request, this, loop, parts, null);
    exchanges.add(exchange);
    sawRequest = true;
    loop.connectionSweep().resume(this);
    request.onReset(() -> cancel(exchange));
    return exchange;
  }

  /** Called when the response of an exchange is complete. */
  void end(Exchange ended, long nowNanos) {
    if (exchanges.remove(ended) && exchanges.isEmpty()) {
      idleSinceNanos = nowNanos;
      if (closeWhenIdle && http2 == null) {
        socket.linger();
      }
    }
  }

  /** Called when the connection has closed. Cancels its open requests. */
  public void closed() {
    closed = true;
    loop.removeConnection(this);
    List.copyOf(exchanges).forEach(this::cancel);
  }

  private void cancel(Exchange exchange) {
    exchanges.remove(exchange);
    loop.attempt("canceling a request", exchange::disconnected);
  }

  /** Identifies the client by its certificate, which is checked at the first call. */
  ClientIdentity identity(@Nullable ClientPortTls tls) {
    ClientIdentity identified = identity;
    if (identified == null) {
      SSLSession session = socket.tlsSession();
      identified =
          tls == null || session == null ? new ClientIdentity.Anonymous() : tls.identify(session);
      identity = identified;
    }
    return identified;
  }

  int openExchanges() {
    return exchanges.size();
  }

  /** Closes the connection after the responses to the open requests. */
  void closeAfterAnswer() {
    closeWhenIdle = true;
  }

  /** Tells a client of HTTP/2 to send further requests elsewhere. */
  void announceStop() {
    if (http2 != null) {
      http2.announceStop();
    }
  }

  /** Sends the client to another node before this one stops. Only its streams end early. */
  void dismiss() {
    if (!closed) {
      dismissed = true;
      announceStop();
      List.copyOf(exchanges).forEach(Exchange::dismiss);
      closeWhenIdle();
    }
  }

  /** Whether new requests are refused. After a GOAWAY, those under way are still served. */
  public boolean isClosing() {
    return loop.closing() || dismissed && http2 == null;
  }

  boolean awaitsStopAcknowledgment() {
    return http2 != null && http2.awaitsStopAcknowledgment();
  }

  /** Tells a client of HTTP/2 that further requests are ignored. */
  void goAway() {
    if (http2 != null) {
      http2.goAway();
    }
  }

  /** Closes the connection now if it is idle, otherwise after the open requests. */
  void closeWhenIdle() {
    closeWhenIdle = true;
    if (exchanges.isEmpty() && http2 == null) {
      socket.close();
    }
  }

  /** Adds the open requests to {@code all}. */
  public void addExchangesTo(List<Exchange> all) {
    all.addAll(exchanges);
  }

  /** The unsent data of the socket, and that of each stream. */
  Stream<SendQueue> sendQueues() {
    return http2 == null
        ? Stream.of(socket)
        : Stream.concat(Stream.of(socket), http2.sendQueues().stream());
  }

  /** Closes the connection if its client has stalled, or has been idle for too long. */
  void sweep(long nowNanos) {
    HttpOptions.Times times = loop.options().times();
    long stalledNanosMax = TimeUnit.MILLISECONDS.toNanos(times.streamStalledMillisMax());
    socket.sweep(nowNanos);
    if (socket.stalledNanos() > stalledNanosMax) {
      socket.reset();
      return;
    }
    if (http2 != null) {
      http2.sweep(nowNanos, stalledNanosMax);
    }
    if (socket.hasUnsent()) {
      idleSinceNanos = nowNanos;
    }
    if (canTimeOut() && isIdleTooLongAt(nowNanos)) {
      socket.abort();
    }
  }

  /** Whether {@link #sweep} has nothing to do before that time, unless a request begins. */
  boolean needsNoSweepUntil(long nanos) {
    return sawRequest
        && http2 == null
        && exchanges.isEmpty()
        && socket.unsentBytes() == 0
        && !socket.hasUnsent()
        && !isIdleTooLongAt(nanos);
  }

  private boolean isIdleTooLongAt(long nanos) {
    HttpOptions.Times times = loop.options().times();
    long limitMillis = sawRequest ? times.idleMillisMax() : times.firstRequestMillisMax();
    return nanos - idleSinceNanos > TimeUnit.MILLISECONDS.toNanos(limitMillis);
  }

  /** Clients of gRPC expect an idle connection to stay open. TCP keep-alive finds dead ones. */
  private boolean canTimeOut() {
    boolean staysOpen = http2 != null && http2.isEstablished() && limitReached == 0;
    return exchanges.isEmpty() && !socket.isLingering() && !staysOpen;
  }

  void renewed(long nowNanos) {
    if (hasRenewed) {
      renewalPeriodNanos = nowNanos - renewedNanos;
    }
    hasRenewed = true;
    renewedNanos = nowNanos;
    loop.renewed(this);
  }

  /** The expected time of the client's next renewal; empty if it has sent none here. */
  OptionalLong nextRenewalNanos() {
    return hasRenewed ? OptionalLong.of(renewedNanos + renewalPeriodNanos) : OptionalLong.empty();
  }
}
