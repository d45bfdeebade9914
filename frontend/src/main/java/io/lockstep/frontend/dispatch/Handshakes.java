package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.tls.ClientPortTls;
import io.lockstep.frontend.tls.TlsDetector;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Prepares new connections for requests. With TLS, this takes a handshake. During the handshake, a
 * connection does not count towards the limits on connections. The limit for all connections
 * applies separately to the open handshakes, to bound their memory. At that limit, a new handshake
 * replaces the oldest, or the oldest of its address if that address is at its own limit. Owned by
 * the loop.
 */
public final class Handshakes {
  /** Not a valid request: the HTTP decoder rejects it, and the client gets an error response. */
  private static final byte[] INVALID_REQUEST = "TLS\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private final HttpLoop loop;
  private final @Nullable ClientPortTls tls;
  private final int openMax;
  private final int openPerAddressMax;

  private record Open(String address, long sinceNanos) {}

  /** The open handshakes, oldest first. */
  private final SequencedMap<Channel, Open> open = new LinkedHashMap<>();

  private final Map<String, SequencedSet<Channel>> openByAddress = new HashMap<>();

  /**
   * Creates an instance for one event loop.
   *
   * @param tls null if the port uses plain HTTP
   */
  public Handshakes(HttpLoop loop, @Nullable ClientPortTls tls) {
    this.loop = loop;
    this.tls = tls;
    this.openMax = Math.max(1, loop.options().sizes().connectionsMax() / loop.options().loops());
    this.openPerAddressMax =
        Math.max(1, loop.options().sizes().connectionsPerAddressMax() / loop.options().loops());
    loop.onSweep(this::sweep);
    loop.onClosing(() -> List.copyOf(open.keySet()).forEach(this::close));
  }

  /**
   * Prepares a new connection.
   *
   * @param address the address of the client, for the log
   * @param connected runs before the first request arrives: at once without TLS; with TLS after the
   *     handshake, or when the client turns out to use plain HTTP
   */
  public void begin(Channel channel, String address, long nowNanos, Runnable connected) {
    ClientPortTls portTls = tls;
    if (portTls == null) {
      channel
          .pipeline()
          .addFirst(
              new TlsDetector((isTls, context, bytes) -> {
                if (isTls) {
                  bytes.skipBytes(bytes.readableBytes());
                  refuseTls(context, address);
                }
              }));
      connected.run();
      return;
    }
    if (loop.stopAnnounced()) {
      close(channel);
      return;
    }
    add(channel, address, nowNanos);
    channel.closeFuture().addListener(closed -> forget(channel));
    Runnable done =
        () -> {
          forget(channel);
          connected.run();
        };
    channel
        .pipeline()
        .addFirst(
            new TlsDetector((isTls, context, bytes) -> {
              if (isTls) {
                context
                    .pipeline()
                    .addAfter(context.name(), null, new HandshakeListener(loop, address, done))
                    .addAfter(context.name(), null, new WaitingHandshake(loop, portTls, address));
              } else {
                done.run();
              }
            }));
  }

  private void add(Channel channel, String address, long nowNanos) {
    SequencedSet<Channel> ofAddress = openByAddress.get(address);
    if (open.size() == openMax) {
      boolean floods = ofAddress != null && ofAddress.size() >= openPerAddressMax;
      close(ofAddress != null && floods ? ofAddress.getFirst() : open.firstEntry().getKey());
    }
    open.put(channel, new Open(address, nowNanos));
    openByAddress.computeIfAbsent(address, _ -> new LinkedHashSet<>()).add(channel);
  }

  private void forget(Channel channel) {
    Open removed = open.remove(channel);
    if (removed != null) {
      openByAddress.computeIfPresent(
          removed.address(),
          (_, channels) -> {
            channels.remove(channel);
            return channels.isEmpty() ? null : channels;
          });
    }
  }

  /** Logs the mistake and responds in plain HTTP, which some clients recognize and report. */
  private void refuseTls(ChannelHandlerContext context, String address) {
    loop.log()
        .client(
            address,
            "speaks TLS, but this port speaks plain HTTP: use http:// there, or start this node"
                + " with --tls",
            loop.sweptNanos());
    context.fireChannelRead(Unpooled.wrappedBuffer(INVALID_REQUEST));
  }

  private void sweep(long nowNanos) {
    long limitNanos = TimeUnit.MILLISECONDS.toNanos(loop.options().times().firstRequestMillisMax());
    Map.Entry<Channel, Open> oldest = open.firstEntry();
    while (oldest != null && nowNanos - oldest.getValue().sinceNanos() > limitNanos) {
      close(oldest.getKey());
      oldest = open.firstEntry();
    }
  }

  private void close(Channel channel) {
    forget(channel);
    var _ = channel.close();
  }
}
