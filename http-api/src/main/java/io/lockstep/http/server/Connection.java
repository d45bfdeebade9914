package io.lockstep.http.server;

import io.lockstep.http.tls.ClientIdentity;
import io.lockstep.http.tls.ClientPortTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.VertxConnection;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A client's connection and its open request, if any. Owned by its loop. */
public final class Connection {
  private static final long LINGER_MILLIS = 1_000;

  private final HttpConnection connection;
  private final HttpLoop loop;
  private final UnsentBytes unsent;
  private final int limitReached;
  private long idleSinceNanos;

  /** The last time at which the client read data or had nothing left to read. */
  private long lastReadNanos;

  private boolean sawRequest;
  private boolean closeWhenIdle;
  private boolean closeAnnounced;
  private boolean lingering;

  /** The open request; null for none. */
  private @Nullable Exchange exchange;

  private @Nullable HttpServerRequest lastRequest;
  private @Nullable ClientIdentity identity;

  /**
   * Creates the state of a new connection.
   *
   * @param limitReached the connection limit that this connection exceeds; 0 if it exceeds none
   */
  public Connection(HttpConnection connection, HttpLoop loop, int limitReached, long nowNanos) {
    this.connection = connection;
    this.loop = loop;
    this.limitReached = limitReached;
    this.idleSinceNanos = nowNanos;
    this.lastReadNanos = nowNanos;
    this.unsent = new UnsentBytes(connection, loop.unsent());
    loop.addConnection(this);
  }

  /** The connection limit that this connection exceeds; 0 if it exceeds none. */
  public int limitReached() {
    return limitReached;
  }

  /** Called when the connection has closed. Cancels its open request. */
  public void closed() {
    loop.removeConnection(this);
    Exchange cancelled = exchange;
    exchange = null;
    if (cancelled != null) {
      cancelled.disconnected();
    }
  }

  /** Identifies the client by its certificate, which is checked at the first call. */
  ClientIdentity identity(@Nullable ClientPortTls tls) {
    ClientIdentity identified = identity;
    if (identified == null) {
      SSLSession session = connection.sslSession();
      identified =
          tls == null || session == null ? new ClientIdentity.Anonymous() : tls.identify(session);
      identity = identified;
    }
    return identified;
  }

  /** Whether the connection uses TLS. */
  public boolean isSecure() {
    return connection.isSsl();
  }

  boolean hasOpenRequest() {
    return exchange != null;
  }

  /**
   * Records that the response to the open request has {@code Connection: close}. Later requests on
   * this connection are ignored.
   */
  void announceClose() {
    closeAnnounced = true;
  }

  /** Whether a response had {@code Connection: close}. If so, new requests must be ignored. */
  public boolean hasAnnouncedClose() {
    return closeAnnounced;
  }

  /** Closes the connection after the response to the open request. */
  void closeAfterAnswer() {
    closeWhenIdle = true;
  }

  /** Closes the connection now if it is idle, otherwise after the open request. */
  void closeWhenIdle() {
    closeWhenIdle = true;
    if (exchange == null) {
      connection.close();
    }
  }

  /**
   * Closes the connection shortly after the client has sent the rest of its request. Closing it at
   * once would reset it, and the client could lose the response.
   */
  void linger() {
    Vertx vertx = loop.context().owner();
    HttpServerRequest answered = lastRequest;
    if (answered == null || answered.isEnded()) {
      vertx.setTimer(LINGER_MILLIS, timer -> abort());
    } else if (!lingering) {
      lingering = true;
      new RequestDrainer(vertx, answered, () -> vertx.setTimer(LINGER_MILLIS, timer -> abort()))
          .start();
    }
  }

  /** Closes the connection when everything written has been sent. */
  public void close() {
    connection.close();
  }

  /**
   * Closes the connection and drops everything unsent. {@link #close} would wait forever for a
   * client that does not read.
   */
  public void abort() {
    if (connection instanceof VertxConnection vertxConnection) {
      ChannelHandlerContext context = vertxConnection.channelHandlerContext();
      ChannelHandlerContext tls = context.pipeline().context(SslHandler.class);
      // tls.close() skips the TLS handler. That handler would first send a closing message, and
      // wait for a client that does not read.
      var _ = tls != null && unsent.isAny() ? tls.close() : context.close();
    } else {
      connection.close();
    }
  }

  /**
   * Resets the connection of a client that does not read. This also frees the send buffer of the
   * operating system, which may hold some megabytes and would otherwise stay for minutes.
   */
  void reset() {
    if (connection instanceof VertxConnection vertxConnection) {
      Channel channel = vertxConnection.channelHandlerContext().channel();
      if (channel.isOpen()) {
        channel.config().setOption(ChannelOption.SO_LINGER, 0);
      }
    }
    abort();
  }

  /** Ends a waiting or streaming request if its client has lost a required permission. */
  public void recheckPermissions() {
    Exchange open = exchange;
    if (open != null) {
      open.access().tokenIsInUse();
      open.access().recheck();
    }
  }

  public void begin(Exchange begun) {
    exchange = begun;
    lastRequest = begun.request();
    sawRequest = true;
  }

  void end(Exchange ended, long nowNanos) {
    if (exchange == ended) {
      exchange = null;
      idleSinceNanos = nowNanos;
      if (closeWhenIdle) {
        linger();
      }
    }
  }

  /** The data that the client has not read yet. */
  UnsentBytes unsent() {
    return unsent;
  }

  /** How long data has been waiting without the client reading any of it. */
  long stalledNanos(long nowNanos) {
    return nowNanos - lastReadNanos;
  }

  /** Closes the connection if its client has stalled, or has been idle for too long. */
  void sweep(long nowNanos) {
    if (unsent.hasProgressed()) {
      lastReadNanos = nowNanos;
    }
    long stalledMillis = TimeUnit.NANOSECONDS.toMillis(stalledNanos(nowNanos));
    if (stalledMillis > loop.options().times().streamStalledMillisMax()) {
      reset();
      return;
    }
    if (unsent.isAny()) {
      idleSinceNanos = nowNanos;
    }
    if (exchange != null || lingering) {
      return;
    }
    long limitMillis =
        sawRequest
            ? loop.options().times().idleMillisMax()
            : loop.options().times().firstRequestMillisMax();
    if (nowNanos - idleSinceNanos > TimeUnit.MILLISECONDS.toNanos(limitMillis)) {
      abort();
    }
  }
}
