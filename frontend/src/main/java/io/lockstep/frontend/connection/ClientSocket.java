package io.lockstep.frontend.connection;

import io.lockstep.raft.os.LoopbackTrust;
import io.lockstep.raft.vertx.VertxInternals;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The socket of a client: counts its unsent data, and closes it. Owned by its loop. */
public final class ClientSocket implements SendQueue {
  private static final long LINGER_MILLIS = 1_000;

  private final HttpConnection connection;
  private final ChannelHandlerContext handlerContext;
  private final Vertx vertx;
  private final String address;
  private final UnsentLimit limit;
  private final SocketProgress progress;

  /**
   * The bytes written that this process has not sent yet. Vert.x has no limit in bytes: it reports
   * a full write queue only when sixteen more messages are waiting for a full socket.
   */
  private long unsentBytes;

  /** The last time at which the client read data or had nothing left to read. */
  private long lastReadNanos;

  private long stalledNanos;
  private boolean closeAnnounced;
  private boolean lingering;
  private @Nullable HttpServerRequest lastRequest;
  private LoopbackTrust.@Nullable Verdict owner;

  /**
   * Wraps a new connection.
   *
   * @param limit counts the unsent bytes of all sockets
   */
  public ClientSocket(
      HttpConnection connection, Vertx vertx, String address, UnsentLimit limit, long nowNanos) {
    this.connection = connection;
    this.handlerContext = VertxInternals.handlerContext(connection);
    this.vertx = vertx;
    this.address = address;
    this.limit = limit;
    this.progress = new SocketProgress(handlerContext.channel());
    this.lastReadNanos = nowNanos;
  }

  /** The address of the client; empty for a Unix socket. */
  public String address() {
    return address;
  }

  /** Whether root or the node's user owns the other end. The first call asks the kernel. */
  public boolean hasTrustedOwner() {
    if (owner == null) {
      Channel channel = handlerContext.channel();
      owner = LoopbackTrust.ofPeer(channel.localAddress(), channel.remoteAddress());
    }
    return owner == LoopbackTrust.Verdict.TRUSTED;
  }

  /** Whether the socket uses TLS. */
  public boolean isSecure() {
    return connection.isSsl();
  }

  /** The TLS session; null without TLS. */
  public @Nullable SSLSession tlsSession() {
    return connection.sslSession();
  }

  /** The subject of the certificate that the client has sent; null if it has sent none. */
  public @Nullable String peerSubject() {
    SSLSession session = tlsSession();
    try {
      return session == null ? null : session.getPeerPrincipal().getName();
    } catch (SSLPeerUnverifiedException none) {
      return null;
    }
  }

  Channel channel() {
    return handlerContext.channel();
  }

  /** Records the latest request of HTTP/1.1, whose rest {@link #linger} waits for. */
  void received(HttpServerRequest request) {
    lastRequest = request;
  }

  void announceClose() {
    closeAnnounced = true;
  }

  /** Whether a response had {@code Connection: close}. If so, new requests must be ignored. */
  public boolean hasAnnouncedClose() {
    return closeAnnounced;
  }

  void addUnsent(int length) {
    unsentBytes += length;
    limit.add(length);
  }

  void removeUnsent(int length) {
    unsentBytes -= length;
    limit.remove(length);
  }

  /** Whether the node's limit on unsent bytes allows more for this client. */
  boolean takesMore() {
    return !limit.refuses(unsentBytes);
  }

  /** Whether the node's limit on unsent bytes is reached, and this client has a large part. */
  boolean exhaustsLimit() {
    return limit.isExhaustedBy(unsentBytes);
  }

  @Override
  public long unsentBytes() {
    return unsentBytes;
  }

  /** Whether any data waits for the client, including small responses, which are not counted. */
  public boolean hasUnsent() {
    return progress.hasUnsent();
  }

  @Override
  public long stalledNanos() {
    return stalledNanos;
  }

  /** Checks whether the client has read since the last call. */
  public void sweep(long nowNanos) {
    if (progress.hasProgressed()) {
      lastReadNanos = nowNanos;
    }
    stalledNanos = nowNanos - lastReadNanos;
  }

  /**
   * Closes the socket shortly after the client has sent the rest of its request. Closing it at once
   * would reset it, and the client could lose the response.
   */
  public void linger() {
    if (lingering || !channel().isOpen()) {
      return;
    }
    lingering = true;
    Runnable abortSoon = () -> vertx.setTimer(LINGER_MILLIS, _ -> abort());
    HttpServerRequest answered = lastRequest;
    if (answered == null || answered.isEnded()) {
      abortSoon.run();
    } else {
      new RequestDrainer(vertx, answered, abortSoon).start();
    }
  }

  /** Whether {@link #linger} will close the socket. */
  public boolean isLingering() {
    return lingering;
  }

  /** Closes the socket when everything written has been sent. */
  public void close() {
    connection.close();
  }

  /**
   * Closes the socket and drops everything unsent. {@link #close} would wait forever for a client
   * that does not read.
   */
  public void abort() {
    ChannelHandlerContext tls = handlerContext.pipeline().context(SslHandler.class);
    // tls.close() skips the TLS handler. That handler would first send a closing message, and wait
    // for a client that does not read.
    var _ = tls != null && hasUnsent() ? tls.close() : handlerContext.close();
  }

  /**
   * Resets the socket of a client that does not read. This also frees the send buffer of the
   * operating system, which may hold some megabytes and would otherwise stay for minutes.
   */
  @Override
  public void reset() {
    if (channel().isOpen()) {
      channel().config().setOption(ChannelOption.SO_LINGER, 0);
    }
    abort();
  }
}
