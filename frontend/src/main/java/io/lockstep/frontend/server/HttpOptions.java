package io.lockstep.frontend.server;

import io.lockstep.frontend.tls.ClientPortTls;
import io.lockstep.frontend.tls.ClientPortTls.Certificates;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.tls.TlsSource;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a node's HTTP server.
 *
 * @param host the address to listen on
 * @param port the port to listen on, 0 for any free one
 * @param loops the number of event loops; each has its own server on the shared port
 * @param originsAllowed other origins whose pages may use this API, such as {@code
 *     https://console.example}
 * @param tls the certificates of the port; null for plain HTTP
 */
public record HttpOptions(
    String host,
    int port,
    int loops,
    Sizes sizes,
    Times times,
    List<String> originsAllowed,
    @Nullable Certificates tls) {

  /**
   * Limits on sizes and counts.
   *
   * @param headerBytesMax the maximum size of a request's headers; larger ones get status 431
   * @param targetBytesMax the maximum size of a request line; a longer one gets status 414
   * @param bodyBytesMax the maximum size of a request body; a larger one gets status 413
   * @param bodiesBytesMax the heap for large requests that are open, and as much again for waits; a
   *     request that would exceed it gets status 503
   * @param pageBytesMax the approximate size of one page of a range
   * @param streamBytesMax a stream pauses when its client has this many unread bytes
   * @param unsentBytesMax the limit on the unread bytes of all clients together; above half of this
   *     limit, clients that do not read are disconnected
   * @param connectionsMax the maximum number of connections
   * @param connectionsPerAddressMax the maximum number of connections from one address
   */
  public record Sizes(
      int headerBytesMax,
      int targetBytesMax,
      int bodyBytesMax,
      long bodiesBytesMax,
      int pageBytesMax,
      int streamBytesMax,
      long unsentBytesMax,
      int connectionsMax,
      int connectionsPerAddressMax) {

    /** The documented defaults. */
    public static final Sizes DEFAULT =
        new Sizes(
            /* headerBytesMax= */ 16 << 10,
            // The longest prefix with each byte escaped, and a cursor.
            /* targetBytesMax= */ 40 << 10,
            /* bodyBytesMax= */ 1_536 << 10,
            /* bodiesBytesMax= */ Runtime.getRuntime().maxMemory() / 8,
            /* pageBytesMax= */ 1 << 20,
            /* streamBytesMax= */ 256 << 10,
            /* unsentBytesMax= */ 128 << 20,
            /* connectionsMax= */ 20_000,
            /* connectionsPerAddressMax= */ 2_000);

    public Sizes {
      Invariant.check(headerBytesMax > 0 && targetBytesMax > 0, "limits are positive");
      Invariant.check(bodyBytesMax > 0 && bodiesBytesMax >= bodyBytesMax, "limits are positive");
      Invariant.check(streamBytesMax > 0 && pageBytesMax > 0, "limits are positive");
      Invariant.check(connectionsMax > 0 && connectionsPerAddressMax > 0, "limits are positive");
    }
  }

  /**
   * Timeouts and intervals.
   *
   * @param bodyMillisMax how long a body may take to arrive; a slower one gets status 408
   * @param firstRequestMillisMax how long a new connection may take to send its first request
   * @param idleMillisMax how long a connection may stay idle between requests
   * @param streamStalledMillisMax the time after which a client that reads nothing is disconnected
   * @param progressMillis the time between the progress messages of a watch, accurate to about a
   *     quarter of a second
   * @param slowWriteMillis a write that takes longer is logged as slow. The time until its body has
   *     arrived does not count, nor does a wait that the client requested
   * @param etcdProgressMillis the time between the progress notifications of etcd's watches
   */
  public record Times(
      long bodyMillisMax,
      long firstRequestMillisMax,
      long idleMillisMax,
      long streamStalledMillisMax,
      long progressMillis,
      long slowWriteMillis,
      long etcdProgressMillis) {

    /** The documented defaults. */
    public static final Times DEFAULT =
        new Times(
            /* bodyMillisMax= */ 10_000,
            /* firstRequestMillisMax= */ 10_000,
            /* idleMillisMax= */ 75_000,
            /* streamStalledMillisMax= */ 60_000,
            /* progressMillis= */ 4_000,
            /* slowWriteMillis= */ 1_000);

    public Times {
      Invariant.check(bodyMillisMax > 0 && firstRequestMillisMax > 0, "limits are positive");
      Invariant.check(idleMillisMax > 0 && progressMillis > 0, "limits are positive");
      Invariant.check(streamStalledMillisMax > 0 && slowWriteMillis > 0, "limits are positive");
      Invariant.check(etcdProgressMillis > 0, "limits are positive");
    }

    /** Times with one interval of progress messages for both APIs. */
    public Times(
        long bodyMillisMax,
        long firstRequestMillisMax,
        long idleMillisMax,
        long streamStalledMillisMax,
        long progressMillis,
        long slowWriteMillis) {
      this(
          bodyMillisMax,
          firstRequestMillisMax,
          idleMillisMax,
          streamStalledMillisMax,
          progressMillis,
          slowWriteMillis,
          progressMillis);
    }
  }

  public HttpOptions {
    Invariant.check(port >= 0 && port <= 65_535, "a port is a 16-bit number");
    Invariant.check(loops > 0, "there is at least one event loop");
    originsAllowed = List.copyOf(originsAllowed);
  }

  /** Creates options without TLS. */
  public HttpOptions(
      String host, int port, int loops, Sizes sizes, Times times, List<String> originsAllowed) {
    this(host, port, loops, sizes, times, originsAllowed, null);
  }

  /** The default options, with one event loop. */
  public static HttpOptions listen(String host, int port) {
    return new HttpOptions(host, port, 1, Sizes.DEFAULT, Times.DEFAULT, List.of());
  }

  /** The address to listen on. The servers of all loops share it, even if {@code port} is 0. */
  public SocketAddress address() {
    return port == 0
        ? SocketAddress.sharedRandomPort(1, host)
        : SocketAddress.inetSocketAddress(port, host);
  }

  /**
   * Creates the TLS support for the port; null for plain HTTP. It has one handshake thread per
   * event loop.
   */
  public @Nullable ClientPortTls clientTls(Vertx vertx) {
    return tls == null ? null : new ClientPortTls(vertx, tls, loops);
  }

  /** Warnings for the operator about insecure options. */
  public List<String> warnings() {
    if (tls != null || isLoopback(host)) {
      return List.of();
    }
    String address = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    return List.of(
        "client port "
            + address
            + " has no TLS: anyone on this network can read data and auth tokens in transit. Set"
            + " --tls DIR");
  }

  /** Whether the port has no TLS and listens only on loopback. May look up a name. */
  public boolean isLocal() {
    return tls == null && isLoopback(host);
  }

  /** Whether only this machine can reach a port on this host. */
  public static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  /** The same options with another number of event loops. */
  public HttpOptions withLoops(int count) {
    return new HttpOptions(host, port, count, sizes, times, originsAllowed, tls);
  }

  /** The same options with other allowed origins. */
  public HttpOptions withOrigins(List<String> origins) {
    return new HttpOptions(host, port, loops, sizes, times, origins, tls);
  }

  /** The same options with one event loop and plain HTTP, for a Unix socket. */
  public HttpOptions forLocalSocket() {
    return new HttpOptions(host, port, 1, sizes, times, originsAllowed, null);
  }

  /** The same options with TLS. Clients need a certificate of the cluster's CA. */
  public HttpOptions withTls(TlsSource cluster) {
    return withTls(new Certificates(cluster, null));
  }

  /**
   * The same options with TLS and a separate certificate for the client port.
   *
   * @param cluster the node's certificate and the cluster's CA. Client certificates from this CA
   *     are accepted too
   * @param clients the certificate of the port, and a separate CA for clients, whose certificates
   *     may contain any name
   */
  public HttpOptions withTls(TlsSource cluster, TlsSource clients) {
    return withTls(new Certificates(cluster, clients));
  }

  private HttpOptions withTls(Certificates certificates) {
    return new HttpOptions(host, port, loops, sizes, times, originsAllowed, certificates);
  }

  /** The same options with another limit on the unread bytes of all clients. */
  public HttpOptions withUnsent(long bytesMax) {
    Sizes changed =
        new Sizes(
            sizes.headerBytesMax(),
            sizes.targetBytesMax(),
            sizes.bodyBytesMax(),
            sizes.bodiesBytesMax(),
            sizes.pageBytesMax(),
            sizes.streamBytesMax(),
            bytesMax,
            sizes.connectionsMax(),
            sizes.connectionsPerAddressMax());
    return new HttpOptions(host, port, loops, changed, times, originsAllowed, tls);
  }

  /** The same options with other limits on connections: in total, and from one address. */
  public HttpOptions withConnections(int max, int perAddressMax) {
    Sizes changed =
        new Sizes(
            sizes.headerBytesMax(),
            sizes.targetBytesMax(),
            sizes.bodyBytesMax(),
            sizes.bodiesBytesMax(),
            sizes.pageBytesMax(),
            sizes.streamBytesMax(),
            sizes.unsentBytesMax(),
            max,
            perAddressMax);
    return new HttpOptions(host, port, loops, changed, times, originsAllowed, tls);
  }

  /** The same options with another interval of progress notifications for etcd's watches. */
  public HttpOptions withEtcdProgress(long millis) {
    Times changed =
        new Times(
            times.bodyMillisMax(),
            times.firstRequestMillisMax(),
            times.idleMillisMax(),
            times.streamStalledMillisMax(),
            times.progressMillis(),
            times.slowWriteMillis(),
            millis);
    return new HttpOptions(host, port, loops, sizes, changed, originsAllowed, tls);
  }
}
