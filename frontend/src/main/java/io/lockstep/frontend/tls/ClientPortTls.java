package io.lockstep.frontend.tls;

import io.lockstep.raft.peer.TlsProvider;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** TLS on the client port. New connections use the latest certificates. Thread-safe. */
public final class ClientPortTls {
  private static final String THREAD_POOL = "lockstep-tls";

  static {
    // With TLS 1.2 a client could demand one handshake after another on a connection. Java reads
    // this property when it first uses TLS.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
  }

  private final Vertx vertx;
  private final Certificates certificates;
  private final WorkerExecutor handshakes;
  private final HandshakeCounts counts = new HandshakeCounts();
  private volatile Loaded loaded;

  /**
   * The sources of the certificates.
   *
   * @param cluster the node's certificate and the CA of the cluster
   * @param clients a separate certificate for the client port and a separate CA for clients; null
   *     if the port uses the cluster's certificate and CA
   */
  public record Certificates(TlsSource cluster, @Nullable TlsSource clients) {}

  private record Loaded(SslContext context, ClientCertificateVerifier verifier) {}

  /**
   * Loads the current certificates.
   *
   * @param threads the number of worker threads that compute handshakes, so that handshakes do not
   *     block the event loops
   */
  public ClientPortTls(Vertx vertx, Certificates certificates, int threads) {
    this.vertx = vertx;
    this.certificates = certificates;
    this.handshakes = vertx.createSharedWorkerExecutor(THREAD_POOL, threads);
    TlsSource cluster = certificates.cluster();
    TlsSource clients = certificates.clients();
    this.loaded = load(cluster.current(), clients == null ? null : clients.current());
    cluster.onChange(next -> prepare(next, clients == null ? null : clients.current()));
    if (clients != null) {
      clients.onChange(next -> prepare(cluster.current(), next));
    }
  }

  /** Creates the TLS handler of a new connection. {@code steps} must call {@link #compute}. */
  public SslHandler newHandler(ByteBufAllocator allocator, Executor steps) {
    SslHandler handler = loaded.context().newHandler(allocator, steps);
    // The class Handshakes closes each connection whose handshake takes too long.
    handler.setHandshakeTimeoutMillis(0);
    return handler;
  }

  /** Runs a step of a handshake on a worker thread. */
  public void compute(Runnable step) {
    var _ =
        handshakes.executeBlocking(
            () -> {
              step.run();
              return step;
            },
            false);
  }

  public HandshakeCounts counts() {
    return counts;
  }

  /** Identifies the client of a connection by its certificate. */
  public ClientIdentity identify(SSLSession session) {
    ClientIdentity checked = CertificateRecorder.take(session);
    if (checked != null) {
      return checked;
    }
    try {
      X509Certificate[] chain =
          Arrays.stream(session.getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toArray(X509Certificate[]::new);
      return loaded.verifier().check(chain);
    } catch (SSLPeerUnverifiedException none) {
      return new ClientIdentity.Anonymous();
    }
  }

  private Runnable prepare(TlsIdentity cluster, @Nullable TlsIdentity clients) {
    Loaded next = load(cluster, clients);
    return () -> loaded = next;
  }

  private Loaded load(TlsIdentity cluster, @Nullable TlsIdentity clients) {
    TlsIdentity server = clients == null ? cluster : clients;
    X509Certificate[] authorities =
        Stream.concat(
                cluster.authorities().stream(),
                clients == null ? Stream.empty() : clients.authorities().stream())
            .distinct()
            .toArray(X509Certificate[]::new);
    try {
      ClientCertificateVerifier verifier =
          new ClientCertificateVerifier(
              cluster.name().cluster(),
              trustManagerOf(cluster),
              clients == null || clients.authorities().isEmpty() ? null : trustManagerOf(clients),
              Clock.systemUTC());
      // Without the cache, BoringSSL would get the key and the chain as PEM in each handshake.
      var keys =
          new OpenSslCachingX509KeyManagerFactory(server.keyCert().getKeyManagerFactory(vertx));
      SslContext context =
          SslContextBuilder.forServer(keys)
              .sslProvider(TlsProvider.of(server.engine(certificates.cluster().engine())))
              .protocols("TLSv1.3", "TLSv1.2")
              .clientAuth(ClientAuth.OPTIONAL)
              .trustManager(new CertificateRecorder(authorities, verifier))
              .applicationProtocolConfig(
                  new ApplicationProtocolConfig(
                      Protocol.ALPN,
                      SelectorFailureBehavior.NO_ADVERTISE,
                      SelectedListenerFailureBehavior.ACCEPT,
                      ApplicationProtocolNames.HTTP_2,
                      ApplicationProtocolNames.HTTP_1_1))
              .build();
      return new Loaded(context, verifier);
    } catch (Exception unusable) {
      throw new IllegalStateException("the client port cannot use it: " + unusable, unusable);
    }
  }

  private X509TrustManager trustManagerOf(TlsIdentity identity) throws Exception {
    for (TrustManager manager : identity.trust().getTrustManagerFactory(vertx).getTrustManagers()) {
      if (manager instanceof X509TrustManager trustManager) {
        return trustManager;
      }
    }
    throw new GeneralSecurityException("this JVM has no trust manager for X.509 certificates");
  }
}
