package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.tls.CertificateName;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.raft.vertx.VertxInternals;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.net.NetSocket;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between members. The certificate must name the member; host names are not checked.
 *
 * <p>This class adds TLS to TCP connections that are already open. That way a failed handshake is
 * logged with the address of the peer, and new connections use a renewed certificate. Loading
 * certificates and handshakes are slow (the first handshake takes a second), so they run on worker
 * threads and do not delay heartbeats on the event loop. Vert.x's own socket upgrade is not used,
 * because it stops reading during the upgrade, which makes some handshakes hang.
 */
final class PeerTls {
  private static final String PROTOCOL = "TLSv1.3";
  private static final long HANDSHAKE_MILLIS = 10_000;
  private static final int THREADS = 4;

  private final Vertx vertx;
  private final PeerLogger log;
  private final TlsSource source;
  private final WorkerExecutor threads;
  private volatile @Nullable Contexts contexts;

  /** The TLS settings for accepted and for dialed connections. */
  private record Contexts(SslContext server, SslContext client) {}

  PeerTls(Vertx vertx, PeerLogger log, TlsSource source) {
    this.vertx = vertx;
    this.log = log;
    this.source = source;
    this.threads = vertx.createSharedWorkerExecutor("lockstep-tls", THREADS);
  }

  /** Loads the certificate now, and again whenever it is renewed. */
  Future<Void> prepare() {
    source.onChange(next -> {
      Contexts made = contexts(next);
      return () -> {
        contexts = made;
        log.info("new connections to peers use the new certificate");
      };
    });
    return threads
        .executeBlocking(() -> contexts(source.current()))
        .onSuccess(made -> contexts = made)
        .mapEmpty();
  }

  private Contexts contexts(TlsIdentity identity) {
    try {
      return build(identity);
    } catch (Exception unusable) {
      throw new IllegalStateException("the peer port cannot use it: " + unusable, unusable);
    }
  }

  private Contexts build(TlsIdentity identity) throws Exception {
    SslContext server =
        SslContextBuilder.forServer(identity.keyCert().getKeyManagerFactory(vertx))
            .trustManager(identity.trust().getTrustManagerFactory(vertx))
            .clientAuth(ClientAuth.REQUIRE)
            .protocols(PROTOCOL)
            .sslProvider(TlsProvider.of(source.engine()))
            .build();
    SslContext client =
        SslContextBuilder.forClient()
            .keyManager(identity.keyCert().getKeyManagerFactory(vertx))
            .trustManager(identity.trust().getTrustManagerFactory(vertx))
            .endpointIdentificationAlgorithm(null)
            .protocols(PROTOCOL)
            .sslProvider(TlsProvider.of(source.engine()))
            .build();
    return new Contexts(server, client);
  }

  /**
   * Does the TLS handshake of an accepted connection. Must be called on the event loop of the
   * socket, before anything is read.
   */
  Future<Void> accept(NetSocket socket) {
    return begin(socket, prepared().server());
  }

  /**
   * Does the TLS handshake of a dialed connection. Must be called on the event loop of the socket,
   * before anything is read.
   */
  Future<Void> dial(NetSocket socket) {
    return begin(socket, prepared().client());
  }

  private Contexts prepared() {
    Contexts made = contexts;
    if (made == null) {
      throw new IllegalStateException("prepare() has not completed");
    }
    return made;
  }

  private Future<Void> begin(NetSocket socket, SslContext context) {
    Promise<Void> done = Promise.promise();
    // A failed handshake fails both the socket and the handshake future. Only the first counts.
    socket.exceptionHandler(done::tryFail);
    Channel channel = VertxInternals.channel(socket);
    SslHandler handler = context.newHandler(channel.alloc(), this::run);
    handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
    handler
        .handshakeFuture()
        .addListener(ended -> {
          if (ended.isSuccess()) {
            done.tryComplete();
          } else {
            done.tryFail(ended.cause());
          }
        });
    channel.pipeline().addFirst("ssl", handler);
    return done.future();
  }

  private void run(Runnable task) {
    threads.executeBlocking(
        () -> {
          task.run();
          return true;
        },
        false);
  }

  Future<Void> close() {
    return threads.close();
  }

  /** Returns a rejection if the certificate of the other side does not name {@code peer}. */
  @Nullable Rejection check(NetSocket socket, NodeId peer) {
    String cluster = source.current().name().cluster();
    CertificateName expected = new CertificateName(cluster, CertificateName.Kind.NODE, peer.text());
    CertificateName shown = name(socket);
    return expected.equals(shown)
        ? null
        : new Rejection(
            RejectionReason.WRONG_CERTIFICATE,
            "the certificate belongs to "
                + (shown == null ? "no member" : shown)
                + ", not to "
                + expected
                + ". Create the right one: lockstep certs node "
                + peer
                + " --ca CA --out DIR");
  }

  private static @Nullable CertificateName name(NetSocket socket) {
    try {
      Certificate first = socket.peerCertificates().getFirst();
      return first instanceof X509Certificate certificate ? CertificateName.of(certificate) : null;
    } catch (SSLPeerUnverifiedException none) {
      return null;
    }
  }
}
